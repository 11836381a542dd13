package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

import raft.harness.sim.SimOptions;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Options of Maelstrom's test command, so that its command lines work unchanged. */
final class MaelstromOptions {
    /** Arguments for the program. */
    @Parameters(arity = "0..*", hidden = true, paramLabel = "TEXT")
    List<String> arguments = new ArrayList<>();

    @Option(names = "--node-count", hidden = true)
    @Nullable Integer nodeCount;

    @Option(names = "--nemesis", hidden = true)
    @Nullable String nemesis;

    /** Delay of each message between nodes, in milliseconds. Ignored in virtual time. */
    @Option(names = "--latency", hidden = true)
    int latencyMillis;

    /** Ignored: the fault plan decides when faults happen. */
    @Option(names = "--nemesis-interval", hidden = true)
    @Nullable String nemesisInterval;

    /** Ignored: logs and messages are always saved in the run's folder. */
    @Option(
            names = {"--log-stderr", "--log-net-send", "--log-net-recv"},
            hidden = true)
    boolean logs;

    /** Returns whether any of these options was given; they need {@code --bin}. */
    boolean isGiven() {
        return !arguments.isEmpty()
                || nodeCount != null
                || nemesis != null
                || latencyMillis != 0
                || nemesisInterval != null
                || logs;
    }

    /** Returns this lab's name for a workload. */
    static String workload(String name) {
        return name.equals("lin-kv") ? "register" : name;
    }

    /**
     * Returns the names of the nodes. With {@code --node-count}, they start at n0, as in Maelstrom.
     */
    List<String> nodes(int count) {
        int first = nodeCount == null ? 1 : 0;
        return IntStream.range(first, first + count).mapToObj(i -> "n" + i).toList();
    }

    SimOptions.Network network() {
        long nanos = latencyMillis * 1_000_000L;
        return new SimOptions.Network(nanos, nanos, 0, nanos, 0, 0);
    }

    /** Reads a number of nodes, or a list of node names such as n1,n2,n3. */
    static final class NodeCount implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            String[] names = text.split(",", -1);
            boolean usual = true;
            for (int i = 0; i < names.length; i++) {
                usual &= names[i].equals("n" + (i + 1));
            }
            if (usual) {
                return names.length;
            }
            try {
                return Integer.valueOf(text);
            } catch (NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is not a number of nodes");
            }
        }
    }

    /**
     * Number of clients.
     *
     * @param perNode whether {@code count} is per node: "2n" means two clients per node
     */
    record Concurrency(int count, boolean perNode) {
        int of(int nodes) {
            return perNode ? count * nodes : count;
        }

        static final class Reader implements ITypeConverter<Concurrency> {
            @Override
            public Concurrency convert(String text) {
                boolean perNode = text.endsWith("n");
                String digits = perNode ? text.substring(0, text.length() - 1) : text;
                try {
                    return new Concurrency(Integer.parseInt(digits), perNode);
                } catch (NumberFormatException e) {
                    throw new TypeConversionException(
                            "'"
                                    + text
                                    + "' is not a number of clients; write 10, or 2n for two per"
                                    + " node");
                }
            }
        }
    }
}
