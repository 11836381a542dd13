package raft.harness.real.docker.engine;

/**
 * An image whose files are in a volume of the engine; see {@link UnpackedImages}.
 *
 * @param name for the user
 * @param digest the image's ID; for an image that is built in each run, the digest of its layers
 * @param key the digest of its layers, shortened
 */
public record UnpackedImage(String name, String digest, String key) {}
