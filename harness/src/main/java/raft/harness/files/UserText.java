package raft.harness.files;

import raft.checker.history.Encodings;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Reads a text file that a person wrote, in whichever way their editor saved it. */
public final class UserText {
    private UserText() {}

    /**
     * Returns the text without a byte order mark, and with "\n" for every kind of line end.
     *
     * @throws IOException if the file cannot be read, or is in none of the {@link Encodings}
     */
    public static String read(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a folder; name a file");
        }
        try (var in = new BufferedInputStream(Files.newInputStream(file))) {
            Charset charset = Encodings.of(in);
            ByteBuffer bytes = ByteBuffer.wrap(in.readAllBytes());
            CharBuffer text = CharBuffer.allocate(bytes.remaining());
            boolean damaged = charset.newDecoder().decode(bytes, text, true).isError();
            String read = text.flip().toString().replace("\r\n", "\n").replace('\r', '\n');
            if (damaged) {
                throw new IOException(
                        "%s, line %d: these bytes are not %s; save the file as UTF-8"
                                .formatted(
                                        file,
                                        read.chars().filter(c -> c == '\n').count() + 1,
                                        charset));
            }
            return read;
        }
    }

    /** Returns whether a file's name ends in {@code extension}, in upper or lower case. */
    public static boolean hasExtension(String name, String extension) {
        return name.toLowerCase(Locale.ROOT).endsWith(extension);
    }
}
