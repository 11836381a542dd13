package raft.harness.real.netns;

import raft.harness.clients.program.NodeProcess;
import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.Exit;
import raft.harness.judge.Traces;
import raft.harness.support.files.OutputFile;
import raft.harness.support.files.OutputLines;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Detects whether a node has run into a limit that the lab set for its files, such as a full or
 * read-only disk.
 */
public final class DiskLimits {
    /** With less free space than this, a write has probably failed. */
    public static final long FULL_BYTES = 64L << 10;

    /** Enough for a long stack trace below the line with the cause. */
    private static final int TAIL_BYTES = 8_192;

    private final String node;
    private final BooleanSupplier isFull;
    private final Function<Limit, String> reasons;
    private final Path log;
    private volatile boolean wasFull;
    private long examinedExitCount;
    private boolean hasEndedAtLimit;

    /** The C library's words for ENOSPC, EOVERFLOW and EROFS. Most languages use them. */
    public enum Limit {
        FULL("no space left on device"),
        FOREIGN_OWNER("value too large for defined data type"),
        READ_ONLY("read-only file system");

        private final String words;

        Limit(String words) {
            this.words = words;
        }
    }

    /**
     * @param reasons says why the node has a limit, and the remedy; "" if that limit is not the
     *     lab's
     */
    public DiskLimits(
            String node, BooleanSupplier isFull, Function<Limit, String> reasons, Path log) {
        this.node = node;
        this.isFull = isFull;
        this.reasons = reasons;
        this.log = log;
    }

    /** Adds the limits of the lab that nodes have met. */
    public static ClusterReport addTo(
            ClusterReport report, List<DiskLimits> nodes, List<Exit> exits) {
        return report.plus(
                nodes.stream().flatMap(node -> node.fatal(exits)),
                nodes.stream().flatMap(node -> node.warning(exits)));
    }

    /** See {@link raft.harness.real.host.Hosts#whatItSaid}. */
    public String lastWords() {
        List<String> lines = OutputFile.of(log).lastLines();
        String last = lines.isEmpty() ? "" : Traces.cut(NodeProcess.cause(lines).strip());
        String hindrance = inLog();
        return (last.isEmpty() ? "; it printed nothing" : "; its last log line: " + last)
                + " (log: "
                + log
                + ")"
                + (hindrance.isEmpty() ? "" : "; " + hindrance);
    }

    /** Call this often, because a disk may be full for only a moment. */
    void lookAtDisk() {
        if (isFull.getAsBoolean()) {
            wasFull = true;
        }
    }

    /**
     * Returns whether the node is known to have met a limit. It looks again only if the node has
     * ended since.
     */
    public boolean isMet(List<Exit> exits) {
        long count = exits.stream().filter(exit -> exit.node().equals(node)).count();
        if (count > examinedExitCount) {
            examinedExitCount = count;
            hasEndedAtLimit = fatal(exits).findAny().isPresent();
        }
        return hasEndedAtLimit || (wasFull && !reasons.apply(Limit.FULL).isEmpty());
    }

    /** Returns a sentence if the node has filled its disk, or has ended at a limit. */
    private Stream<String> fatal(List<Exit> exits) {
        lookAtDisk();
        return sentence(
                wasFull
                        ? Stream.of(reasons.apply(Limit.FULL))
                        : exits.stream()
                                .filter(exit -> exit.node().equals(node) && !exit.provoked())
                                .map(exit -> inLastWords(exit)));
    }

    /**
     * Returns a sentence if the node has only complained. That is no excuse, because many start
     * scripts try to write in /sys and do not need to.
     */
    private Stream<String> warning(List<Exit> exits) {
        return fatal(exits).findAny().isPresent() ? Stream.empty() : sentence(Stream.of(inLog()));
    }

    private Stream<String> sentence(Stream<String> found) {
        return found.filter(reason -> !reason.isEmpty())
                .limit(1)
                .map(reason -> node + " met a limit of the lab, because " + reason);
    }

    /** Returns the first limit that the node's output names, and the remedy; or "". */
    private String inLog() {
        List<String> found = new ArrayList<>();
        var _ = OutputFile.of(log).size(); // The pipe may hold the newest lines.
        try {
            OutputLines.read(
                    log,
                    (line, _) -> {
                        String reason = found.isEmpty() ? inText(line) : "";
                        if (!reason.isEmpty()) {
                            found.add(reason);
                        }
                    });
        } catch (IOException e) {
            return "";
        }
        return found.isEmpty() ? "" : found.getFirst();
    }

    private String inLastWords(Exit exit) {
        long start = Math.max(exit.logFrom(), exit.logTo() - TAIL_BYTES);
        return inText(OutputFile.of(log).text(start, exit.logTo()));
    }

    private String inText(String output) {
        String text = output.toLowerCase(Locale.ROOT);
        return Stream.of(Limit.values())
                .filter(limit -> text.contains(limit.words))
                .map(reasons)
                .findFirst()
                .orElse("");
    }
}
