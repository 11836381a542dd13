package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

import raft.checker.model.Isolation;
import raft.harness.faults.FaultChoice;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.support.files.ShellWords;
import raft.harness.support.files.UserText;
import raft.harness.workload.Workloads;
import raft.shell.command.DurationOption;
import raft.shell.live.UsageException;
import raft.shell.subject.ProgramOptions;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Options of Maelstrom's test command, so that its command lines work unchanged. */
final class MaelstromOptions {
    /** A shorter fault could not be proven. */
    private static final long INTERVAL_MILLIS_MIN = 50;

    /** Arguments for the program. */
    @Parameters(arity = "0..*", hidden = true, paramLabel = "TEXT")
    List<String> arguments = new ArrayList<>();

    @Option(names = "--node-count", hidden = true)
    @Nullable Integer nodeCount;

    @Option(
            names = {"-n", "--node"},
            hidden = true)
    List<String> givenNames = new ArrayList<>();

    @Option(names = "--nodes-file", hidden = true)
    @Nullable Path namesFile;

    @Option(names = "--nemesis", hidden = true)
    @Nullable String nemesis;

    /** Time from the start of a fault to its end, and from there to the next fault. */
    @Option(names = "--nemesis-interval", hidden = true, converter = DurationOption.class)
    @Nullable Duration nemesisInterval;

    /** Mean delay of the messages between nodes, in milliseconds. */
    @Option(names = "--latency", hidden = true)
    int latencyMillis;

    @Option(names = "--latency-dist", hidden = true)
    @Nullable Distribution distribution;

    @Option(names = "--key-count", hidden = true)
    @Nullable Integer keyCount;

    @Option(names = "--max-writes-per-key", hidden = true)
    @Nullable Integer writesPerKey;

    @Option(names = "--availability", hidden = true, converter = Share.class)
    @Nullable Double availability;

    /** Ignored: the lab always saves logs and messages, and uses neither SSH nor a database. */
    @Option(
            names = {
                "--log-stderr",
                "--log-net-send",
                "--log-net-recv",
                "--logging-json",
                "--no-ssh",
                "--strict-host-key-checking",
                "--leave-db-running"
            },
            hidden = true)
    boolean[] ignoredFlags = {};

    /** Only for transactions. As in Maelstrom, other workloads ignore it. */
    @Option(names = "--consistency-models", hidden = true)
    @Nullable String isolation;

    /** Only for transactions. */
    @Option(names = "--max-txn-length", hidden = true)
    @Nullable Integer transactionLength;

    /** Ignored, as Maelstrom does for the workloads that the lab has. */
    @Option(
            names = {"--topology", "--username", "--password", "--ssh-private-key"},
            hidden = true)
    List<String> ignoredValues = new ArrayList<>();

    /** Names of the nodes, if the user chose them. */
    private List<String> names = List.of();

    enum Distribution {
        CONSTANT,
        UNIFORM,
        EXPONENTIAL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns whether any of these options was given; they need {@code --bin}. */
    boolean isGiven() {
        return !arguments.isEmpty()
                || !names.isEmpty()
                || latencyMillis != 0
                || ignoredFlags.length + ignoredValues.size() > 0
                || Stream.of(
                                nodeCount,
                                nemesis,
                                nemesisInterval,
                                distribution,
                                keyCount,
                                writesPerKey,
                                isolation,
                                transactionLength,
                                availability)
                        .anyMatch(Objects::nonNull);
    }

    /** Returns what is wrong with the options, or "". */
    String problem() {
        if (latencyMillis < 0) {
            return "--latency must not be negative";
        }
        if (nemesisInterval != null && nemesisInterval.isZero()) {
            return "--nemesis-interval must be more than 0";
        }
        for (String name : names) {
            if (!name.matches("\\w[\\w.-]*")
                    || name.matches("c\\d+|lab")
                    || Collections.frequency(names, name) > 1) {
                return "'"
                        + name
                        + "' cannot name a node; give each node its own name of letters and digits,"
                        + " but not lab or a client's (c1, c2, …)";
            }
        }
        return "";
    }

    /** Returns the workload with the options about keys, or null if the user has fixed neither. */
    @Nullable String workloadOf(@Nullable String given) {
        String workload =
                withKeys(given == null ? Scenario.REGISTER : ProgramOptions.ownName(given));
        return given == null && workload.equals(Scenario.REGISTER) ? null : workload;
    }

    /** Returns the faults of {@code --nemesis}, or else the given ones. */
    @Nullable String faultsOr(@Nullable String given) {
        if (nemesis == null) {
            return given;
        }
        return nemesis.isBlank() ? FaultChoice.NO_FAULTS : nemesis;
    }

    /** Adds the options about keys and transactions to a workload. */
    private String withKeys(String workload) {
        if (workload.startsWith(Workloads.ECHO)) {
            return workload;
        }
        String more =
                (keyCount == null ? "" : ",keys=" + keyCount)
                        + (writesPerKey == null ? "" : ",writes=" + writesPerKey);
        if (workload.startsWith(Workloads.TRANSACTIONS)) {
            more += transactionLength == null ? "" : ",length=" + transactionLength;
            try {
                more += isolation == null ? "" : ",isolation=" + Isolation.parse(isolation).label();
            } catch (IllegalArgumentException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
        }
        return workload + (workload.contains(":") ? more : more.replaceFirst(",", ":"));
    }

    /**
     * Combines all options about the nodes, and returns their number.
     *
     * @param given the value of {@code --nodes}
     */
    int settleNodes(Nodes given) {
        if (nodeCount != null) {
            return nodeCount;
        }
        List<String> all = new ArrayList<>(given.names());
        if (namesFile != null) {
            try {
                UserText.read(namesFile)
                        .lines()
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .forEach(all::add);
            } catch (IOException e) {
                throw new UsageException(
                        "cannot read "
                                + namesFile
                                + "; --nodes-file takes a file with one name per line");
            }
        }
        all.addAll(givenNames);
        names = all.equals(numbered(1, all.size())) ? List.of() : all;
        return all.isEmpty() && namesFile == null ? given.count() : all.size();
    }

    /**
     * Returns the names of the nodes. With {@code --node-count}, they start at n0, as in Maelstrom.
     */
    List<String> nodes(int count) {
        return names.isEmpty() ? numbered(nodeCount == null ? 1 : 0, count) : names;
    }

    private static List<String> numbered(int first, int count) {
        return IntStream.range(first, first + count).mapToObj(i -> "n" + i).toList();
    }

    SimOptions.Network network() {
        long mean = latencyMillis * 1_000_000L;
        return switch (Objects.requireNonNullElse(distribution, Distribution.CONSTANT)) {
            case CONSTANT -> new SimOptions.Network(mean, mean, 0, mean, 0, 0);
            case UNIFORM -> new SimOptions.Network(0, 2 * mean, 0, 2 * mean, 0, 0);
            case EXPONENTIAL -> new SimOptions.Network(0, 0, 0, 0, 0, 0, mean);
        };
    }

    @Nullable Duration interval() {
        return nemesisInterval == null
                ? null
                : Duration.ofMillis(Math.max(INTERVAL_MILLIS_MIN, nemesisInterval.toMillis()));
    }

    /** Returns these options for the command that repeats a run. The keys are in its workload. */
    List<String> words(int nodes) {
        List<String> words = new ArrayList<>();
        ShellWords.add(
                words,
                nodeCount == null ? "--nodes" : "--node-count",
                names.isEmpty() ? nodes : String.join(",", names));
        ShellWords.add(words, "--latency", latencyMillis == 0 ? null : latencyMillis);
        ShellWords.add(words, "--latency-dist", distribution);
        ShellWords.add(
                words,
                "--nemesis-interval",
                nemesisInterval == null ? null : ShellWords.seconds(nemesisInterval));
        ShellWords.add(words, "--availability", availability);
        return words;
    }

    /** A number of nodes, or their names. */
    record Nodes(int count, List<String> names) {
        /** Reads a number, or names such as n1,n2,n3. */
        static final class Reader implements ITypeConverter<Nodes> {
            @Override
            public Nodes convert(String text) {
                if (text.matches("\\p{Alpha}.*,.*|n\\d+")) {
                    List<String> names = List.of(text.split(",\\s*"));
                    return new Nodes(names.size(), names);
                }
                try {
                    return new Nodes(Integer.parseInt(text), List.of());
                } catch (NumberFormatException e) {
                    throw new TypeConversionException("'" + text + "' is not a number of nodes");
                }
            }
        }
    }

    /** Reads "total" or a number from 0 to 1. */
    static final class Share implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            try {
                double share = text.equals("total") ? 1 : Double.parseDouble(text);
                if (share >= 0 && share <= 1) {
                    return share;
                }
            } catch (NumberFormatException e) {
                // Reported below, like a number that is out of range.
            }
            throw new TypeConversionException(
                    "'"
                            + text
                            + "' is not a share of the requests; write total, or a number from 0 to"
                            + " 1");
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
