package raft.harness.support.files;

import org.apache.commons.lang3.Strings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Locale;
import java.util.Set;

/**
 * Reads a text file that a person wrote, in UTF-8, or in UTF-16 or UTF-32 with a byte order mark.
 */
public final class UserText {
    /**
     * Size of any file that is read whole, in bytes. Saved searches and sessions are the largest.
     */
    private static final int SIZE_MAX = 64_000_000;

    /** The bits of a file's mode that tell its type, and their value for a pipe. */
    private static final int TYPE = 0xF000;

    private static final int PIPE = 0x1000;

    private UserText() {}

    /**
     * Returns the text without a byte order mark, and with "\n" for every kind of line end.
     *
     * @throws IOException if the file cannot be read, is too large, or is in another encoding
     */
    public static String read(Path file) throws IOException {
        return read(file, SIZE_MAX);
    }

    /**
     * As {@link #read(Path)}, for a file that must be smaller.
     *
     * @param sizeMax in bytes, a multiple of 1000
     */
    public static String read(Path file, int sizeMax) throws IOException {
        String text;
        try (Reader in = new YamlUnicodeReader(new ByteArrayInputStream(bytes(file, sizeMax)))) {
            text = in.readAllAsString();
        } catch (CharacterCodingException e) {
            throw new IOException(
                    file + " has damaged bytes or another encoding; save it as UTF-8", e);
        }
        if (text.indexOf(0) >= 0) {
            throw new IOException(file + " has zero bytes in it; save it as plain text in UTF-8");
        }
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /**
     * Decodes a source or a document of which only the ASCII matters, so other bytes may be
     * damaged.
     */
    public static String leniently(byte[] bytes) throws IOException {
        try (var in = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
            // The reader learns its encoding at the first read.
            var _ = in.read(new char[0]);
            return Strings.CS.removeStart(new String(bytes, in.getEncoding()), "\ufeff");
        }
    }

    public static boolean isPipe(Path file) throws IOException {
        return ((int) Files.getAttribute(file, "unix:mode") & TYPE) == PIPE;
    }

    private static byte[] bytes(Path file, int sizeMax) throws IOException {
        BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
        if (found.isDirectory()) {
            throw new IOException(file + " is a folder; name a file");
        }
        if (found.size() > sizeMax) {
            throw tooLarge(file, sizeMax);
        }
        boolean isPipe = found.isOther() && isPipe(file);
        if (found.isOther()
                && !isPipe
                && !Set.of("/dev/null", "/dev/stdin").contains(file.toString())) {
            throw new IOException(file + " is a device or a socket; name a file");
        }
        // A shell passes its own pipes as /dev/fd/N or /proc/self/fd/N. Opening those never waits.
        boolean isNamedPipe =
                isPipe && !file.toString().matches("/dev/stdin|/(dev|proc/self)/fd/[0-9]+");
        try (InputStream in = isNamedPipe ? openAtOnce(file) : Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(sizeMax + 1);
            if (bytes.length > sizeMax) {
                throw tooLarge(file, sizeMax);
            }
            if (isNamedPipe && bytes.length == 0) {
                throw new IOException(
                        file
                                + " is a pipe to which no program writes; start that program first,"
                                + " or name a file");
            }
            return bytes;
        }
    }

    /**
     * Opening a named pipe waits for a writer, perhaps for ever. So the lab is one for a moment.
     */
    private static InputStream openAtOnce(Path pipe) throws IOException {
        try (var _ = FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return Files.newInputStream(pipe);
        } catch (AccessDeniedException e) {
            throw new IOException(
                    pipe + " is a pipe that you may not both read and write; name a file", e);
        }
    }

    private static IOException tooLarge(Path file, int sizeMax) {
        String limit = sizeMax < 1_000_000 ? sizeMax / 1000 + " KB" : sizeMax / 1_000_000 + " MB";
        return new IOException(file + " is larger than the limit of " + limit + "; shorten it");
    }

    /** Returns whether a file's name ends in {@code extension}, in upper or lower case. */
    public static boolean hasExtension(String name, String extension) {
        return name.toLowerCase(Locale.ROOT).endsWith(extension);
    }
}
