package raft.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;

/**
 * What a program needs for mutual TLS: its own certificate and key, and the authorities it trusts.
 * Uses TLS 1.3 or 1.2; both sides must show a certificate.
 *
 * <p>A node's certificate contains the node's id as a DNS name (subject alternative name), not its
 * host name. So a node may move to another host, and no member can impersonate another.
 */
public final class Credentials {
    /**
     * An additional DNS name in the certificates of nodes, never in those of clients. With this
     * name, a node may connect to peers that do not yet know that it is a member.
     */
    public static final String ANY_NODE = "raft-node";

    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
    private static final int SAN_DNS = 2;
    private static final char[] NO_PASSWORD = {};

    private final SSLContext context;
    private final List<String> ownNames;

    private Credentials(SSLContext context, List<String> ownNames) {
        this.context = context;
        this.ownNames = ownNames;
    }

    /**
     * Reads the files. Checks that the key matches the certificate, and that the certificate is
     * valid today.
     *
     * @param certificate own certificate chain, PEM
     * @param key own private key, PEM, PKCS #8
     * @param authorities certificates of the trusted authorities, PEM
     * @throws IOException if a file is missing or unreadable, the key does not match the
     *     certificate, or the certificate is not valid today
     */
    public static Credentials load(Path certificate, Path key, Path authorities)
            throws IOException {
        X509Certificate own = certificates(certificate).getFirst();
        if (!belongTogether(own, key(key))) {
            throw new IOException("the key " + key + " does not match " + certificate);
        }
        try {
            own.checkValidity();
        } catch (CertificateExpiredException e) {
            throw new IOException(certificate + " expired at " + own.getNotAfter().toInstant(), e);
        } catch (CertificateNotYetValidException e) {
            throw new IOException(
                    certificate + " is not valid before " + own.getNotBefore().toInstant(), e);
        }
        return unchecked(certificate, key, authorities);
    }

    /**
     * Like {@link #load}, but checks neither the key nor the certificate's dates. If they are
     * wrong, the TLS handshake fails.
     */
    public static Credentials unchecked(Path certificate, Path key, Path authorities)
            throws IOException {
        List<X509Certificate> chain = certificates(certificate);
        try {
            // Use JKS: PKCS12 would waste time encrypting a key that never leaves memory.
            KeyStore mine = KeyStore.getInstance("JKS");
            mine.load(null, null);
            mine.setKeyEntry("own", key(key), NO_PASSWORD, chain.toArray(Certificate[]::new));
            KeyManagerFactory keys =
                    KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(mine, NO_PASSWORD);
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            for (X509Certificate authority : certificates(authorities)) {
                trusted.setCertificateEntry("ca" + trusted.size(), authority);
            }
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return new Credentials(context, List.copyOf(names(chain.getFirst())));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the certificates: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the context for connections that do not use {@link #serverEngine} or {@link
     * #clientEngine}. The context does not demand client certificates, so a server must turn that
     * on.
     */
    public SSLContext context() {
        return context;
    }

    /** Returns the allowed TLS versions, newest first. */
    public static String[] protocols() {
        return PROTOCOLS.clone();
    }

    /** Returns the DNS names in this program's certificate. */
    public List<String> ownNames() {
        return ownNames;
    }

    /** Creates an engine for the side that accepts a connection. */
    public SSLEngine serverEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        engine.setEnabledProtocols(PROTOCOLS);
        return engine;
    }

    /** Creates an engine for the side that connects. */
    public SSLEngine clientEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(PROTOCOLS);
        return engine;
    }

    /** Returns whether the other side's certificate contains {@code nodeId}. */
    public static boolean isFor(SSLSession session, String nodeId) {
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate theirs
                    && names(theirs).contains(nodeId);
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    /** Explains a TLS error in a few words. In the result, "it" means the other side. */
    public static String explain(SSLException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return "its certificate has expired";
            }
            if (cause instanceof CertPathBuilderException
                    || (cause instanceof CertPathValidatorException invalid
                            && isOfANamesake(invalid))) {
                return "its certificate is not signed by an authority in tls-ca";
            }
        }
        String text = String.valueOf(e.getMessage());
        if (text.contains("nrecognized SSL message") || text.contains("Not an SSL/TLS record")) {
            return "it does not speak TLS, which is required here";
        }
        if (text.contains("Empty client certificate chain")) {
            return "it shows no certificate that an authority in tls-ca has signed";
        }
        if (text.contains("Received fatal alert")) {
            String alert = text.substring(text.lastIndexOf(':'));
            return alert.contains("protocol_version")
                    ? "it refuses our versions of TLS"
                    : "it refuses our certificate" + alert;
        }
        return "TLS failed: " + text;
    }

    /**
     * Returns whether the certificate's issuer has the same name as a trusted authority, but
     * another key.
     */
    private static boolean isOfANamesake(CertPathValidatorException invalid) {
        return invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                || invalid.getReason() == BasicReason.INVALID_SIGNATURE;
    }

    private static List<String> names(X509Certificate certificate) {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            if (all != null) {
                for (List<?> name : all) {
                    if (Integer.valueOf(SAN_DNS).equals(name.get(0))) {
                        names.add(String.valueOf(name.get(1)));
                    }
                }
            }
        } catch (CertificateException e) {
            // An unreadable certificate has no names, so it identifies no node.
        }
        return names;
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Certificate one :
                    factory.generateCertificates(new ByteArrayInputStream(read(file)))) {
                found.add((X509Certificate) one);
            }
        } catch (CertificateException e) {
            throw new IOException(file + " is not a PEM certificate: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new IOException(file + " holds no certificate");
        }
        return found;
    }

    private static PrivateKey key(Path file) throws IOException {
        String text = new String(read(file), StandardCharsets.US_ASCII);
        String begin = "-----BEGIN PRIVATE KEY-----";
        int from = text.indexOf(begin);
        int to = text.indexOf("-----END PRIVATE KEY-----");
        if (from < 0 || to < from) {
            throw new IOException(
                    file
                            + " is not an unencrypted PKCS #8 key in PEM; convert it with"
                            + " 'openssl pkcs8 -topk8 -nocrypt'");
        }
        byte[] encoded;
        try {
            encoded = Base64.getMimeDecoder().decode(text.substring(from + begin.length(), to));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged: " + e.getMessage(), e);
        }
        for (String algorithm : List.of("EC", "RSA", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm)
                        .generatePrivate(new PKCS8EncodedKeySpec(encoded));
            } catch (InvalidKeySpecException e) {
                // The key is of another type; try the next.
            } catch (GeneralSecurityException e) {
                throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
            }
        }
        throw new IOException(file + " holds no EC, RSA or EdDSA key");
    }

    private static boolean belongTogether(X509Certificate certificate, PrivateKey key) {
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> key.getAlgorithm();
                };
        try {
            byte[] sample = {1, 2, 3};
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(key);
            signer.update(sample);
            byte[] signature = signer.sign();
            signer.initVerify(certificate.getPublicKey());
            signer.update(sample);
            return signer.verify(signature);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new IOException("there is no file " + file, e);
        } catch (AccessDeniedException e) {
            throw new IOException("this user may not read " + file, e);
        }
    }
}
