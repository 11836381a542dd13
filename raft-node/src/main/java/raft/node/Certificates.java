package raft.node;

import raft.client.Credentials;
import raft.core.NodeId;

import java.io.IOException;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/**
 * A node's {@link Credentials}. The certificate of each node names its id. A client's certificate
 * only has to be signed by a known authority.
 */
final class Certificates {
    static final NodeId ANY_NODE = new NodeId(Credentials.ANY_NODE);

    private final Credentials credentials;

    private Certificates(Credentials credentials) {
        this.credentials = credentials;
    }

    /**
     * Reads and validates the certificate, key and authorities. The certificate must name {@code
     * self}.
     *
     * @throws IOException if {@link Credentials#load} fails, or the certificate does not name
     *     {@code self}
     */
    static Certificates load(NodeConfig.Tls settings, NodeId self) throws IOException {
        Credentials credentials =
                Credentials.load(settings.certificate(), settings.key(), settings.authorities());
        if (!credentials.ownNames().contains(self.name())) {
            throw new IOException(
                    settings.certificate()
                            + " does not name "
                            + self
                            + " as a DNS name, only "
                            + credentials.ownNames());
        }
        return new Certificates(credentials);
    }

    /**
     * Returns whether this node's certificate contains {@link #ANY_NODE}, which lets this node
     * connect to nodes that do not know it as a member yet.
     */
    boolean isForAnyNode() {
        return credentials.ownNames().contains(ANY_NODE.name());
    }

    /**
     * Like {@link #load}, but does not validate the certificate. The other side rejects an invalid
     * certificate in the handshake.
     */
    static Certificates unchecked(NodeConfig.Tls settings) throws IOException {
        return new Certificates(
                Credentials.unchecked(
                        settings.certificate(), settings.key(), settings.authorities()));
    }

    /** Creates an engine for a client's connection to this node. */
    SSLEngine serverEngine() {
        return credentials.serverEngine();
    }

    /** Returns the TLS context for HTTP. */
    SSLContext context() {
        return credentials.context();
    }

    /**
     * Adds TLS to an open connection between nodes. Blocks during the handshake.
     *
     * @throws SSLException if one side does not trust the other
     */
    SSLSocket wrap(java.net.Socket socket, boolean asClient) throws IOException {
        String host = socket.getInetAddress().getHostAddress();
        SSLSocket wrapped =
                (SSLSocket)
                        context()
                                .getSocketFactory()
                                .createSocket(socket, host, socket.getPort(), true);
        wrapped.setUseClientMode(asClient);
        wrapped.setNeedClientAuth(true);
        wrapped.setEnabledProtocols(Credentials.protocols());
        wrapped.startHandshake();
        return wrapped;
    }

    /** Returns whether the other side's certificate contains {@code node}. */
    static boolean isFor(SSLSession session, NodeId node) {
        return Credentials.isFor(session, node.name());
    }

    /** Returns why TLS with the other side failed, for example "its certificate has expired". */
    static String explain(SSLException e) {
        return Credentials.explain(e);
    }
}
