package raft.harness.support.files;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.json.JsonMapper;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Records when an {@link OutputFile} grew, in a file beside it.
 *
 * <p>Each line has the size of the log ("bytes") and the time at which it had that size ("utc"), in
 * microseconds on the clock of the cluster. If the log lacks some output, the first line has the
 * size of its whole beginning ("cutAt").
 */
public final class OutputTimes {
    public static final String FILE = "output.jsonl";

    /** Without a limit, the times of short lines would need far more room than the lines. */
    private static final int STAMPS_MAX = 16_000;

    private record Stamp(long offset, long utcMicros) {}

    private final Path file;
    private final List<Stamp> stamps = new ArrayList<>();
    private @Nullable OutputStream out;

    OutputTimes(Path log) {
        this.file = log.resolveSibling(FILE);
    }

    /** Returns whether the log of a saved run lacks nothing up to this position. */
    public static boolean isBeforeCuts(Path log, long position) throws IOException {
        Path file = log.resolveSibling(FILE);
        if (!Files.exists(file)) {
            return true;
        }
        try (Stream<String> lines = Files.lines(file)) {
            return lines.limit(1)
                    .map(JsonMapper.shared()::readTree)
                    .allMatch(first -> position < first.path("cutAt").asLong(Long.MAX_VALUE));
        }
    }

    /** Notes that the output had this size at this time. */
    void note(long size, long utcNanos, OutputParts parts) throws IOException {
        stamps.add(new Stamp(size, utcNanos / 1_000));
        if (stamps.size() > STAMPS_MAX) {
            thinOut();
            rewrite(parts);
            return;
        }
        if (out == null) {
            out = new FileOutputStream(file.toFile(), true);
        }
        out.write(line(stamps.size() - 1, parts).getBytes(StandardCharsets.UTF_8));
    }

    /** Drops the quarter of the stamps that their successors replace with the least error. */
    private void thinOut() {
        Set<Stamp> dropped = new HashSet<>();
        IntStream.range(0, stamps.size() - 1)
                .boxed()
                .sorted(
                        Comparator.comparingLong(
                                at -> stamps.get(at + 1).utcMicros - stamps.get(at).utcMicros))
                .limit(STAMPS_MAX / 4)
                .forEach(at -> dropped.add(stamps.get(at)));
        stamps.removeIf(dropped::contains);
    }

    /** Brings the file up to date after a cut. */
    void rewrite(OutputParts parts) throws IOException {
        if (stamps.isEmpty()) {
            return;
        }
        // The first stamp in a gap still tells the time of the lines before the gap.
        List<Stamp> all = List.copyOf(stamps);
        stamps.clear();
        long previous = -1;
        for (Stamp stamp : all) {
            long position = parts.position(stamp.offset);
            if (position > previous) {
                stamps.add(stamp);
            }
            previous = position;
        }

        var text = new StringBuilder();
        for (int at = 0; at < stamps.size(); at++) {
            text.append(line(at, parts));
        }
        close();
        out = new FileOutputStream(file.toFile());
        out.write(text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private String line(int at, OutputParts parts) {
        Stamp stamp = stamps.get(at);
        String fields = "\"bytes\":" + parts.position(stamp.offset) + ",\"utc\":" + stamp.utcMicros;
        if (at > 0) {
            return "{" + fields + "}\n";
        }
        String cut = parts.isCut() ? ",\"cutAt\":" + parts.firstCut() : "";
        return FileFormat.OUTPUT_LINES.stampedLine("{" + fields + cut + "}\n");
    }

    void close() throws IOException {
        OutputStream open = out;
        out = null;
        if (open != null) {
            open.close();
        }
    }
}
