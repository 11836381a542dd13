package raft.harness.support.files;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Overwrites the secrets in a run's folder. Nodes and clients write their files themselves, and a
 * node may show a secret before the lab has learned it. The files keep their length, because other
 * files have offsets into them.
 */
public final class Scrubber {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int OVERLAP_BYTES = 64 << 10;

    private Scrubber() {}

    /**
     * Call it when the nodes have ended, and before a report is made from the files.
     *
     * @param spared the names of the files that stay as they are
     */
    public static void scrub(
            Path runFolder, Set<String> spared, Secrets secrets, Consumer<String> warnings) {
        if (!secrets.isEmpty()) {
            List<Path> exact = spared.stream().map(runFolder::resolve).toList();
            scrubTree(runFolder, exact, secrets, warnings);
        }
    }

    private static void scrubTree(
            Path path, List<Path> exact, Secrets secrets, Consumer<String> warnings) {
        if (Files.isSymbolicLink(path) || exact.contains(path)) {
            return;
        }
        try {
            if (Files.isDirectory(path)) {
                try (Stream<Path> children = Files.list(path)) {
                    children.forEach(child -> scrubTree(child, exact, secrets, warnings));
                }
            } else if (Files.isRegularFile(path)) {
                scrubFile(path, secrets);
                OutputFile output = OutputFile.find(path);
                if (output != null) {
                    output.maskCuts(secrets);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            warnings.accept(path + " may still contain a secret (" + e + "); do not share it");
        }
    }

    private static void scrubFile(Path path, Secrets secrets) throws IOException {
        var _ = path.toFile().setWritable(true);
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            byte[] chunk = read(file, 0);
            for (long from = 0; chunk.length > 0; from += CHUNK_BYTES) {
                // Read ahead, because a secret whose start is masked cannot be found any more.
                byte[] next = read(file, from + CHUNK_BYTES);
                writeChanges(file, from, chunk, secrets.mask(chunk));
                chunk = next;
            }
        }
    }

    private static byte[] read(RandomAccessFile file, long from) throws IOException {
        byte[] bytes = new byte[Math.clamp(file.length() - from, 0, CHUNK_BYTES + OVERLAP_BYTES)];
        file.seek(from);
        file.readFully(bytes);
        return bytes;
    }

    private static void writeChanges(RandomAccessFile file, long from, byte[] clear, byte[] masked)
            throws IOException {
        if (Arrays.equals(clear, masked)) {
            return;
        }
        byte[] present = read(file, from);
        for (int i = 0; i < clear.length; i++) {
            present[i] = masked[i] == clear[i] ? present[i] : masked[i];
        }
        file.seek(from);
        file.write(present);
    }
}
