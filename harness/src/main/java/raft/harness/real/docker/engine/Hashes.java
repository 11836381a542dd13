package raft.harness.real.docker.engine;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Hashes for image tags: the same content gets the same tag, so nothing is built twice. */
final class Hashes {
    private static final int SHORT_BYTES = 8;

    private Hashes() {}

    static String shortHash(String content) {
        return shortHash(content.getBytes(StandardCharsets.UTF_8));
    }

    static String shortHash(byte[] content) {
        return sha256(content).substring(0, 2 * SHORT_BYTES);
    }

    static String sha256(String content) {
        return sha256(content.getBytes(StandardCharsets.UTF_8));
    }

    private static String sha256(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM lacks SHA-256", e);
        }
    }
}
