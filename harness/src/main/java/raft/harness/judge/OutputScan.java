package raft.harness.judge;

import raft.harness.judge.Traces.Reach;
import raft.harness.judge.Traces.Trace;
import raft.harness.support.files.OutputFile;
import raft.harness.support.files.OutputWatch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.ObjLongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Collects the exceptions and the forbidden lines while the nodes print them, for {@link NodeLogs}.
 * So a verdict does not depend on what the log files keep.
 */
public final class OutputScan implements OutputWatch.Reader {
    static final int LINES_MAX = 20;
    static final int TRACE_BYTES_MAX = 1 << 14;

    private static final int LINE_BYTES = 2 << 10;

    /** The scan remembers so many of the first and of the last exceptions of each reach. */
    private static final int TRACES_MAX = 1_000;

    /** The log file keeps the text of so many exceptions of each reach. */
    private static final int TEXTS_MAX = 4;

    private final List<Pattern> failures;
    private final Map<String, Node> nodes = new ConcurrentSkipListMap<>();
    private final Set<String> offenders = new ConcurrentSkipListSet<>();

    /**
     * @param failures regular expressions for lines that count as violations
     */
    public OutputScan(List<String> failures) {
        this.failures = failures.stream().map(Pattern::compile).toList();
    }

    @Override
    public ObjLongConsumer<String> linesOf(String name, OutputFile output) {
        var node = new Node(name, output);
        nodes.put(name, node);
        return node::see;
    }

    /** Returns the nodes that have printed a forbidden line so far. */
    public Set<String> offenders() {
        return Set.copyOf(offenders);
    }

    public boolean hasPatterns() {
        return !failures.isEmpty();
    }

    /** Returns what each node has printed. Call it when the watch has finished. */
    Collection<Node> finish() {
        nodes.values().forEach(node -> node.parser.close());
        return nodes.values();
    }

    /** What one node has printed. */
    final class Node {
        final String name;
        final OutputFile output;

        /** The lines that match a pattern, by their offsets. */
        final NavigableMap<Long, String> matching = new TreeMap<>();

        /** How many uncaught exceptions are missing in {@link #traces}. */
        long forgottenCount;

        private final Traces parser = new Traces(this::add);
        private final Map<Reach, List<Trace>> early = new EnumMap<>(Reach.class);
        private final Map<Reach, Deque<Trace>> late = new EnumMap<>(Reach.class);

        private Node(String name, OutputFile output) {
            this.name = name;
            this.output = output;
        }

        private void see(String printed, long offset) {
            String line = printed.stripTrailing();
            if (matching.size() < LINES_MAX && isForbidden(line)) {
                matching.put(offset, Traces.cut(line));
                offenders.add(name);
                output.keep(offset, LINE_BYTES);
            }
            parser.see(line, offset);
        }

        private boolean isForbidden(String line) {
            return hasPatterns() && failures.stream().anyMatch(one -> one.matcher(line).find());
        }

        private void add(Trace trace) {
            matching.computeIfPresent(trace.offset(), (_, line) -> withCause(line, trace));
            boolean isUncaught = trace.reach() != Reach.LOGGED;
            List<Trace> first = early.computeIfAbsent(trace.reach(), _ -> new ArrayList<>());
            if (first.size() < TEXTS_MAX && isUncaught) {
                output.keep(trace.offset(), TRACE_BYTES_MAX);
            }
            if (first.size() < TRACES_MAX) {
                first.add(trace);
                return;
            }

            Deque<Trace> last = late.computeIfAbsent(trace.reach(), _ -> new ArrayDeque<>());
            last.addLast(trace);
            if (last.size() > TRACES_MAX) {
                Trace oldest = last.removeFirst();
                // The file keeps the last words of a process, which name the cause of its end.
                if (isUncaught && output.keeps(oldest.offset())) {
                    first.add(oldest);
                } else if (isUncaught) {
                    forgottenCount++;
                }
            }
        }

        /** The first line of a traceback does not name the exception. */
        private static String withCause(String line, Trace trace) {
            if (line.contains(trace.words())) {
                return line;
            }
            return trace.words().contains(line) ? trace.words() : line + " … " + trace.words();
        }

        /** Returns the exceptions in the order of the output. */
        List<Trace> traces() {
            return Stream.concat(early.values().stream(), late.values().stream())
                    .flatMap(Collection::stream)
                    .sorted(Comparator.comparingLong(Trace::offset))
                    .toList();
        }
    }
}
