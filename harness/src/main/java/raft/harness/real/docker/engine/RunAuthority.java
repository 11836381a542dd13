package raft.harness.real.docker.engine;

import raft.checker.history.TemporaryFiles;
import raft.client.Credentials;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A certificate authority for one run. It issues a certificate for each node and one for the
 * harness's clients. The JDK's keytool creates them in a folder that only this user can read.
 * {@link #close} deletes the folder. No other run trusts these certificates.
 */
public final class RunAuthority implements AutoCloseable {
    private static final String AUTHORITY = "authority";
    private static final String HARNESS = "harness";

    /**
     * The key store exists only during the run, in a private folder. So it needs no secret
     * password, and can use the format JKS, which is weaker but faster than PKCS12.
     */
    private static final String PASSWORD = "raftlab";

    private static final int VALID_DAYS = 30;
    private static final long KEYTOOL_SECONDS_MAX = 60;

    private final Path folder;
    private final Credentials credentials;

    /**
     * The TLS files of a node, in PEM format.
     *
     * @param key private key, PKCS #8
     * @param authority certificate of the authority that the node trusts
     */
    record Identity(String certificate, String key, String authority) {}

    private RunAuthority(Path folder) throws IOException {
        this.folder = folder;
        keytool(AUTHORITY, "-ext", "bc:critical=ca:true");
        Identity harness = issue(HARNESS, List.of("dns:" + HARNESS));
        this.credentials =
                Credentials.load(
                        Files.writeString(folder.resolve("harness.crt"), harness.certificate),
                        Files.writeString(folder.resolve("harness.key"), harness.key),
                        Files.writeString(folder.resolve("authority.crt"), harness.authority));
    }

    /**
     * Creates an authority.
     *
     * @throws IOException if keytool is missing or fails
     */
    public static RunAuthority make() throws IOException {
        Path folder = TemporaryFiles.folder("raftlab-tls-");
        try {
            return new RunAuthority(folder);
        } catch (IOException e) {
            delete(folder);
            throw e;
        }
    }

    /** TLS credentials of the harness's clients and probes. */
    public Credentials credentials() {
        return credentials;
    }

    /**
     * Issues a key and a certificate for a node. The certificate contains the node's ID and its
     * addresses, because the HTTP client that reads the status also checks the address.
     *
     * @param addresses numeric IP addresses
     */
    Identity issueToNode(String node, List<String> addresses) throws IOException {
        List<String> names = new ArrayList<>(List.of("dns:" + node, "dns:" + Credentials.ANY_NODE));
        addresses.forEach(address -> names.add("ip:" + address));
        return issue(node, names);
    }

    /** Creates a key and its certificate. The {@code names} have keytool's syntax. */
    private synchronized Identity issue(String alias, List<String> names) throws IOException {
        keytool(alias, "-signer", AUTHORITY, "-ext", "san=" + String.join(",", names));
        try (InputStream in = Files.newInputStream(store())) {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(in, PASSWORD.toCharArray());
            return new Identity(
                    pem("CERTIFICATE", store.getCertificate(alias).getEncoded()),
                    pem("PRIVATE KEY", store.getKey(alias, PASSWORD.toCharArray()).getEncoded()),
                    pem("CERTIFICATE", store.getCertificate(AUTHORITY).getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificate of " + alias + " cannot be read: " + e, e);
        }
    }

    private Path store() {
        return folder.resolve("keys.jks");
    }

    /** Creates a key and its certificate, which is self-signed unless {@code more} has -signer. */
    private void keytool(String name, String... more) throws IOException {
        Path tool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        List<String> command = new ArrayList<>(List.of(tool.toString(), "-genkeypair"));
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
        command.addAll(List.of("-alias", name, "-dname", "CN=" + name));
        command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
        command.addAll(List.of("-validity", Integer.toString(VALID_DAYS)));
        command.addAll(List.of("-storetype", "JKS", "-keystore", store().toString()));
        command.addAll(List.of("-storepass", PASSWORD, "-keypass", PASSWORD));
        command.addAll(List.of(more));
        Path said = folder.resolve("keytool.log");
        Process process;
        try {
            process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(said.toFile())
                            .start();
        } catch (IOException e) {
            throw new IOException(
                    "creating certificates needs the JDK's " + tool + ", which cannot be started",
                    e);
        }
        try {
            boolean ended = process.waitFor(KEYTOOL_SECONDS_MAX, TimeUnit.SECONDS);
            if (!ended || process.exitValue() != 0) {
                process.destroy();
                throw new IOException(
                        "keytool could not create a certificate for "
                                + name
                                + ": "
                                + Files.readString(said, StandardCharsets.UTF_8).strip());
            }
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while creating certificates", e);
        }
    }

    private static String pem(String what, byte[] encoded) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
        return "-----BEGIN " + what + "-----\n" + base64 + "\n-----END " + what + "-----\n";
    }

    /** Deletes the files. Certificates that were issued remain valid. */
    @Override
    public void close() throws IOException {
        delete(folder);
    }

    private static void delete(Path folder) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }
}
