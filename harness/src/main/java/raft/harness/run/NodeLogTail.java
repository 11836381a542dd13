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
import java.util.stream.Stream;

/** Reads the nodes' logs, {@code nodes/ID/node.log}, while the nodes still write them. */
final class NodeLogTail {
    /** If a node logs more than this between two reads, its oldest lines are left out. */
    private static final int BYTES_MAX = 4 << 20;

    private final Path nodes;
    private final Map<Path, Long> readBytes = new HashMap<>();

    NodeLogTail(Path runFolder) {
        this.nodes = runFolder.resolve("nodes");
    }

    /** Returns the complete lines that were written since the last call. */
    List<String> newLines() throws IOException {
        List<String> lines = new ArrayList<>();
        if (Files.isDirectory(nodes)) {
            try (Stream<Path> folders = Files.list(nodes)) {
                for (Path folder : folders.sorted().toList()) {
                    Path log = folder.resolve("node.log");
                    if (Files.exists(log)) {
                        read(log, lines);
                    }
                }
            }
        }
        return lines;
    }

    private void read(Path log, List<String> lines) throws IOException {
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
            new String(bytes, 0, end, StandardCharsets.UTF_8).lines().forEach(lines::add);
        }
    }
}
