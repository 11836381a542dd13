package raft.harness.run;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads the nodes' logs, {@code nodes/ID/node.log}, while the nodes still write them. */
final class NodeLogTail {
    /** If a node logs more than this between two reads, its oldest lines are left out. */
    private static final int BYTES_MAX = 16 << 20;

    private final Path nodes;
    private final Map<Path, Long> readBytes = new HashMap<>();

    NodeLogTail(Path runFolder) {
        this.nodes = runFolder.resolve("nodes");
    }

    /** Returns the complete lines that were written since the last call. */
    List<String> newLines() throws IOException {
        List<String> lines = new ArrayList<>();
        readNew((_, line) -> lines.add(line));
        return lines;
    }

    /** Passes on each such line, after the name of its node. */
    void readNew(BiConsumer<String, String> lines) throws IOException {
        if (Files.isDirectory(nodes)) {
            try (Stream<Path> folders = Files.list(nodes)) {
                for (Path folder : folders.sorted().toList()) {
                    Path log = folder.resolve("node.log");
                    if (Files.exists(log)) {
                        read(log, line -> lines.accept(String.valueOf(folder.getFileName()), line));
                    }
                }
            }
        }
    }

    private void read(Path log, Consumer<String> lines) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            long from = Math.max(readBytes.getOrDefault(log, 0L), file.length() - BYTES_MAX);
            byte[] bytes = new byte[(int) (file.length() - from)];
            file.seek(from);
            file.readFully(bytes);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] != '\n') {
                end--;
            }
            readBytes.put(log, from + end);
            new String(bytes, 0, end, StandardCharsets.UTF_8).lines().forEach(lines);
        }
    }
}
