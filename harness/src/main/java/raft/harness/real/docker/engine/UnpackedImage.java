package raft.harness.real.docker.engine;

/**
 * An image whose files are in a volume of the engine; see {@link UnpackedImages}.
 *
 * @param name for the user
 * @param key the digest of its layers, shortened
 */
public record UnpackedImage(String name, ImageIdentity identity, String key) {}
