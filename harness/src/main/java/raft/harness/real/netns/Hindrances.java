package raft.harness.real.netns;

import raft.harness.cluster.Exit;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Finds out whether one node has met a limit that the lab set for its files. */
final class Hindrances {
    /** Enough for a long stack trace below the line with the cause. */
    private static final int TAIL_BYTES = 8_192;

    private final String node;
    private final LocalDisk disk;
    private final Path log;
    private volatile boolean wasFull;

    Hindrances(String node, LocalDisk disk, Path log) {
        this.node = node;
        this.disk = disk;
        this.log = log;
    }

    /** Call this often, because a disk may be full for only a moment. */
    void lookAtDisk() {
        if (disk.isFull()) {
            wasFull = true;
        }
    }

    /** Returns a sentence if the node has filled its disk, or has ended at a limit. */
    Stream<String> fatal(List<Exit> exits) {
        lookAtDisk();
        return sentence(
                wasFull
                        ? Stream.of(full())
                        : exits.stream()
                                .filter(exit -> exit.node().equals(node) && !exit.provoked())
                                .map(exit -> inLastWords(exit)));
    }

    /**
     * Returns a sentence if the node has only complained. That is no excuse, because many start
     * scripts try to write in /sys and do not need to.
     */
    Stream<String> warning(List<Exit> exits) {
        return fatal(exits).findAny().isPresent() ? Stream.empty() : sentence(Stream.of(inLog()));
    }

    private Stream<String> sentence(Stream<String> reasons) {
        return reasons.filter(reason -> !reason.isEmpty())
                .limit(1)
                .map(reason -> node + " met a limit of the lab, because " + reason);
    }

    private String full() {
        return "it has no room for more files: each node may write "
                + (disk.limitBytes() >> 20)
                + " MB; raise that with --disk-size";
    }

    /** Returns the first limit that the node's output names, and the remedy; or "". */
    String inLog() {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.map(this::inText)
                    .filter(reason -> !reason.isEmpty())
                    .findFirst()
                    .orElse("");
        } catch (IOException | UncheckedIOException e) {
            return "";
        }
    }

    private String inLastWords(Exit exit) {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            long start = Math.max(exit.logFrom(), exit.logTo() - TAIL_BYTES);
            byte[] bytes = new byte[(int) Math.max(0, exit.logTo() - start)];
            file.seek(start);
            file.readFully(bytes);
            return inText(new String(bytes, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return "";
        }
    }

    private String inText(String output) {
        String text = output.toLowerCase(Locale.ROOT);
        // These are the C library's words for ENOSPC, EOVERFLOW and EROFS. Most languages use them.
        if (text.contains("no space left on device")) {
            return full();
        }
        if (text.contains("value too large for defined data type")) {
            return "without root, a node cannot change a file or folder of another user or group;"
                    + " change its owner, or use sudo";
        }
        return text.contains("read-only file system")
                ? "it tried to write in a folder that is read-only for nodes; name that folder"
                        + " with --data"
                : "";
    }
}
