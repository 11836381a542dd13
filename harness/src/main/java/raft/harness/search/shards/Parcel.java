package raft.harness.search.shards;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Packs a folder as text at the end of a job's log, and unpacks it again.
 *
 * <p>A job is one part of a search, which a scheduler such as Kubernetes runs on another machine.
 * Every scheduler can fetch the log of a finished job. So results need no shared disk, no open port
 * and no account. The text is a ZIP file in Base64 between a BEGIN line and an END line.
 */
public final class Parcel {
    private static final String BEGIN = "-----BEGIN RAFT RESULTS-----";
    private static final Pattern END = Pattern.compile("-----END RAFT RESULTS, STATUS (\\d+)-----");

    /**
     * Length of a Base64 line. Long lines keep the log small, but Docker's log drivers split lines
     * of more than 16 KiB.
     */
    private static final int LINE_LENGTH = 8_000;

    private Parcel() {}

    /**
     * Writes a folder and everything in it.
     *
     * @param exitStatus the command's real exit status. The process itself exits with 0, because
     *     schedulers repeat a job that fails.
     */
    public static void write(Path folder, int exitStatus, Writer log) throws IOException {
        log.write(BEGIN + "\n");
        OutputStream text =
                Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).wrap(new Ascii(log));
        try (ZipOutputStream zip = new ZipOutputStream(text);
                Stream<Path> all = Files.walk(folder)) {
            Path name = folder.toAbsolutePath().normalize().getFileName();
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                zip.putNextEntry(new ZipEntry(name + "/" + folder.relativize(file)));
                Files.copy(file, zip);
                zip.closeEntry();
            }
        }
        log.write("\n-----END RAFT RESULTS, STATUS " + exitStatus + "-----\n");
        log.flush();
    }

    /**
     * Returns the exit status of the command that wrote a log, or nothing if results are missing.
     */
    static OptionalInt exitStatus(Path log) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(log, StandardCharsets.ISO_8859_1)) {
            return lines.lines()
                    .dropWhile(line -> !line.equals(BEGIN))
                    .map(END::matcher)
                    .filter(Matcher::matches)
                    .mapToInt(end -> Integer.parseInt(end.group(1)))
                    .findFirst();
        }
    }

    /**
     * Unpacks the folder at the end of a log.
     *
     * @param into receives the folder
     * @throws IllegalArgumentException with a sentence for the user if the log has no results
     */
    static void read(Path log, Path into) throws IOException {
        if (exitStatus(log).isEmpty()) {
            throw new IllegalArgumentException(
                    "'"
                            + log
                            + "' does not end with results: the shard did not finish, or its log"
                            + " was cut");
        }
        Path home = into.toAbsolutePath().normalize();
        try (BufferedReader lines = Files.newBufferedReader(log, StandardCharsets.ISO_8859_1);
                ZipInputStream zip = new ZipInputStream(decoded(lines))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = home.resolve(entry.getName()).normalize();
                if (!file.startsWith(home)) {
                    throw new IOException(
                            log + " would unpack a file outside the target folder: " + file);
                }
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    private static InputStream decoded(BufferedReader lines) {
        List<String> encoded =
                lines.lines()
                        .dropWhile(line -> !line.equals(BEGIN))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("-"))
                        .toList();
        byte[] text = String.join("", encoded).getBytes(StandardCharsets.ISO_8859_1);
        return new ByteArrayInputStream(Base64.getDecoder().decode(text));
    }

    /** Writes bytes as characters. */
    private static final class Ascii extends OutputStream {
        private final Writer out;

        Ascii(Writer out) {
            this.out = out;
        }

        @Override
        public void write(int one) throws IOException {
            out.write(one);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
        }
    }
}
