package raft.harness.support.text;

import com.google.common.io.Resources;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Reads a text file from the lab's own jars. */
public final class PackagedText {
    private PackagedText() {}

    /**
     * @param name relative to the package of {@code owner}
     * @throws IllegalArgumentException if the file does not exist
     */
    public static String of(Class<?> owner, String name) {
        try {
            return Resources.toString(Resources.getResource(owner, name), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("the lab's file " + name + " cannot be read", e);
        }
    }
}
