package raft.shell.drive;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.support.files.ShellWords;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.command.Verb;
import raft.shell.live.DataText;
import raft.shell.live.LiveCluster;
import raft.shell.live.UsageException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Shell commands that read or change the data in the store. They print which node answered, at
 * which term and index.
 */
public final class DataCommands {
    private DataCommands() {}

    /**
     * Sends one request. Exit status: 0 if it succeeded or its condition was false (as in a failed
     * cas), 2 if its outcome is unknown, otherwise 255.
     */
    abstract static class Data extends Verb {
        @Option(
                names = "--node",
                paramLabel = "NODE",
                description = "ask this node first (default: the leader)")
        @Nullable String node;

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                defaultValue = "2s",
                converter = DurationOption.class,
                description = "longest wait for an answer (default: 2s)")
        Duration timeout = Duration.ofSeconds(2);

        @Option(
                names = "--client",
                paramLabel = "N",
                description = "send as this client, 0 to 99 (default: the first idle one)")
        @Nullable Integer client;

        abstract String f();

        /** Returns the key; nil if the request has none. */
        abstract Value object();

        Value value() {
            return Value.NIL;
        }

        @Override
        public Integer call() throws InterruptedException {
            LiveCluster up = cluster();
            if (client != null && (client < 0 || client >= LiveCluster.TYPED_PROCESSES)) {
                throw new UsageException("--client must be 0 to 99, not " + client);
            }
            long startNanos = now(up);
            NodeStatus leader = up.leader();
            String asked = node != null ? node(node) : anyNode(up, leader);
            Completion.Operation ended = send(asked, timeout);
            while (node == null && lacksLeader(ended) && awaitOther(leader, up, startNanos)) {
                leader = up.leader();
                asked = anyNode(up, leader);
                ended = send(asked, left(up, startNanos));
            }
            long tookNanos = now(up) - startNanos;
            if (isJson()) {
                json(object(ended, asked, tookNanos));
            } else {
                say(words(ended, asked, tookNanos));
            }
            if (ended.type() == Type.FAIL && isCompareFailed(ended)) {
                return 0;
            }
            return switch (ended.type()) {
                case OK -> 0;
                case INFO -> 2;
                case FAIL, INVOKE -> ExitStatus.FAILURE;
            };
        }

        private Completion.Operation send(String asked, Duration wait) throws InterruptedException {
            return cluster()
                    .operate(command(asked, wait), client, asked, f(), object(), value(), wait);
        }

        /**
         * Returns a command line that sends this request to {@code asked}, without retries. 'save'
         * writes such lines to a script.
         */
        private String command(String asked, Duration wait) {
            List<String> words = new ArrayList<>(List.of(name(), "--node", asked));
            words.addAll(List.of("--timeout", ShellWords.seconds(wait)));
            for (OptionSpec option : given().matchedOptions()) {
                if (!Set.of("--node", "--timeout", "--output").contains(option.longestName())) {
                    words.add(option.longestName());
                    words.addAll(option.originalStringValues());
                }
            }
            List<String> parameters =
                    given().matchedPositionals().stream()
                            .flatMap(parameter -> parameter.originalStringValues().stream())
                            .toList();
            if (parameters.stream().anyMatch(parameter -> parameter.startsWith("-"))) {
                words.add("--");
            }
            words.addAll(parameters);
            return ShellWords.line(words);
        }

        private static long now(LiveCluster up) throws InterruptedException {
            return up.isSimulated() ? up.ask(cluster -> cluster.nowNanos()) : System.nanoTime();
        }

        private Duration left(LiveCluster up, long startNanos) throws InterruptedException {
            return timeout.minusNanos(now(up) - startNanos);
        }

        /** Returns whether the request reached no leader, so that it is safe to send again. */
        private static boolean lacksLeader(Completion.Operation ended) {
            return ended.type() == Type.FAIL
                    && ended.error() != null
                    && Set.of("refused: not-leader", "not-connected").contains(ended.error());
        }

        /** Waits until the leader or its term changes. Returns false after the timeout. */
        private boolean awaitOther(@Nullable NodeStatus former, LiveCluster up, long startNanos)
                throws InterruptedException {
            Duration left = left(up, startNanos);
            return left.isPositive()
                    && up.await(seen -> isOther(LiveCluster.leaderOf(seen), former), left)
                    && left(up, startNanos).isPositive();
        }

        private static boolean isOther(@Nullable NodeStatus leader, @Nullable NodeStatus former) {
            return leader != null
                    && (former == null
                            || leader.term() != former.term()
                            || !leader.node().equals(former.node()));
        }

        private static String anyNode(LiveCluster up, @Nullable NodeStatus leader) {
            if (leader != null) {
                return leader.node();
            }
            return up.latest().stream()
                    .filter(NodeStatus::reachable)
                    .map(NodeStatus::node)
                    .findFirst()
                    .orElse(up.nodes().getFirst());
        }

        private static boolean isCompareFailed(Completion.Operation ended) {
            String error = ended.error();
            return error != null && error.startsWith("compare-failed");
        }

        String answer(Completion.Operation ended) {
            return ended.value() instanceof Value.Nil ? "no value" : DataText.of(ended.value());
        }

        /** Says why the comparison failed. */
        String refusal() {
            return "not equal: the key has another value;";
        }

        private String words(Completion.Operation ended, String asked, long tookNanos) {
            String took = millis(tookNanos);
            String where =
                    ended.node() == null
                            ? "asked " + asked
                            : ended.node()
                                    + (ended.logIndex() > 0
                                            ? ", term "
                                                    + ended.term()
                                                    + ", index "
                                                    + ended.logIndex()
                                            : "");
            String facts = paint().dim("  (" + where + ", " + took + ")");
            return switch (ended.type()) {
                case OK -> paint().good("ok") + "  " + answer(ended) + facts;
                case INFO ->
                        paint().unsure("unknown")
                                + "  it may have happened, or may still happen: "
                                + ended.error()
                                + facts;
                case FAIL, INVOKE ->
                        isCompareFailed(ended)
                                ? paint().unsure(refusal()) + " nothing was changed" + facts
                                : paint().bad("failed")
                                        + "  "
                                        + (f().endsWith("read")
                                                ? "nothing was read: "
                                                : "it certainly did not happen: ")
                                        + ended.error()
                                        + facts;
            };
        }

        private Map<String, Object> object(
                Completion.Operation ended, String asked, long tookNanos) {
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("outcome", ended.type().name().toLowerCase(Locale.ROOT));
            object.put("f", ended.invocation().f());
            object.put("key", plain(ended.invocation().key()));
            object.put("value", plain(ended.value()));
            object.put("asked", asked);
            object.put("node", ended.node());
            object.put("term", ended.term());
            object.put("index", ended.logIndex());
            object.put("error", ended.error());
            object.put("millis", tookNanos / 1e6);
            return object;
        }
    }

    /** A request for one key. */
    abstract static class OfKey extends Data {
        @Parameters(index = "0", paramLabel = "KEY", description = "the key")
        String key = "";

        @Override
        Value object() {
            return DataText.parse(key);
        }
    }

    /** A request that writes a value to one key. */
    abstract static class OfKeyAndValue extends OfKey {
        @Parameters(index = "1", paramLabel = "VALUE", description = "the value")
        String written = "";

        @Override
        Value value() {
            return DataText.parse(written);
        }
    }

    static @Nullable Object plain(Value value) {
        return switch (value) {
            case Value.Nil() -> null;
            case Value.Int(long number) -> number;
            case Value.Text(String text) -> text;
            case Value.Bool(boolean truth) -> truth;
            case Value.Seq(List<Value> values) -> values.stream().map(DataCommands::plain).toList();
        };
    }

    @Command(
            name = "get",
            description = "Read a key of any type, or list the keys.",
            footer = {
                "",
                "By default, a majority must confirm the leader. With '--read lease', the leader"
                    + " answers alone as long as its lease lasts (see 'up --lease'). With '--read"
                    + " stale', any node answers from its own state, which may be old.",
                "",
                "Examples:",
                "  get",
                "  get x",
                "  get x --read stale --node n2"
            })
    public static final class Get extends Data {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "KEY",
                description = "the key (default: list the keys)")
        @Nullable String key;

        @Option(
                names = "--read",
                paramLabel = "linearizable|lease|stale",
                defaultValue = "linearizable",
                description = "how fresh the answer must be (default: linearizable)")
        String read = "linearizable";

        @Option(
                names = "--count",
                paramLabel = "N",
                defaultValue = "100",
                description = "number of keys to list, 1 to 1000 (default: 100)")
        int count;

        @Option(
                names = "--prefix",
                paramLabel = "TEXT",
                description = "list only the keys that begin with TEXT")
        @Nullable String prefix;

        @Override
        String f() {
            if (key == null) {
                return "keys";
            }
            return switch (read) {
                case "linearizable" -> "read";
                case "lease" -> "lease-read";
                case "stale" -> "stale-read";
                default ->
                        throw new UsageException(
                                "--read must be linearizable, lease or stale, not '" + read + "'");
            };
        }

        @Override
        Value object() {
            if (key != null && prefix != null) {
                throw new UsageException("--prefix lists keys; leave the key out");
            }
            return key != null
                    ? DataText.parse(key)
                    : prefix != null ? Value.of(prefix) : Value.NIL;
        }

        @Override
        Value value() {
            if (key != null) {
                return Value.NIL;
            }
            if (count < 1 || count > 1_000) {
                throw new UsageException("--count must be 1 to 1000, not " + count);
            }
            return Value.of(count);
        }

        @Override
        String answer(Completion.Operation ended) {
            if (key == null && ended.value() instanceof Value.Seq(List<Value> keys)) {
                return keys.isEmpty()
                        ? "no keys"
                        : String.join(" ", keys.stream().map(DataText::of).toList());
            }
            return super.answer(ended);
        }
    }

    @Command(
            name = "put",
            description = "Write a key.",
            footer = {"", "Examples:", "  put x 1", "  put x 'two words' --node n3"})
    public static final class Put extends OfKeyAndValue {
        @Override
        String f() {
            return "write";
        }

        @Override
        String answer(Completion.Operation ended) {
            return key + " = " + written;
        }
    }

    @Command(
            name = "cas",
            description = "Write a key if it has the expected value.",
            footer = {
                "",
                "Examples:",
                "  cas x 1 2          replace 1 by 2",
                "  cas x nil 1        write 1 if the key has no value"
            })
    public static final class Cas extends OfKey {
        @Parameters(
                index = "1",
                paramLabel = "EXPECTED",
                description = "the expected value, or nil")
        String expected = "";

        @Parameters(index = "2", paramLabel = "VALUE", description = "the new value")
        String written = "";

        @Override
        String f() {
            return "cas";
        }

        @Override
        Value value() {
            return Value.of(
                    expected.equals("nil") ? Value.NIL : DataText.parse(expected),
                    DataText.parse(written));
        }

        @Override
        String answer(Completion.Operation ended) {
            return key + " = " + written + ", was " + expected;
        }
    }

    @Command(
            name = "delete",
            description = "Delete a key of any type.",
            footer = {"", "Example:  delete x"})
    public static final class Delete extends OfKey {
        @Override
        String f() {
            return "delete";
        }

        @Override
        String answer(Completion.Operation ended) {
            return key + " is deleted";
        }
    }

    @Command(
            name = "append",
            description = "Append a value to a list.",
            footer = {"", "Example:  append names alice"})
    public static final class Append extends OfKeyAndValue {
        @Override
        String f() {
            return "append";
        }

        @Override
        String answer(Completion.Operation ended) {
            return written + " is appended to " + key;
        }
    }

    @Command(
            name = "incr",
            description = "Add to a counter, which starts at 0.",
            footer = {
                "",
                "Examples:",
                "  incr hits",
                "  incr hits 10",
                "  incr hits -- -1      subtract 1"
            })
    public static final class Increment extends OfKey {
        @Parameters(
                index = "1",
                arity = "0..1",
                defaultValue = "1",
                paramLabel = "N",
                description = "amount (default: 1)")
        long amount;

        @Override
        String f() {
            return "increment";
        }

        @Override
        Value value() {
            return Value.of(amount);
        }

        @Override
        String answer(Completion.Operation ended) {
            return ended.value() instanceof Value.Seq(List<Value> both)
                    ? key + " = " + DataText.of(both.getLast())
                    : DataText.of(ended.value());
        }
    }

    @Command(
            name = "add",
            description = "Add an element to a set.",
            footer = {"", "Example:  add colours red"})
    public static final class Add extends OfKeyAndValue {
        @Override
        String f() {
            return "add";
        }

        @Override
        String answer(Completion.Operation ended) {
            return written + " is in " + key;
        }
    }

    @Command(
            name = "enqueue",
            description = "Add a value to the end of a queue.",
            footer = {"", "Example:  enqueue jobs first"})
    public static final class Enqueue extends OfKeyAndValue {
        @Override
        String f() {
            return "enqueue";
        }

        @Override
        String answer(Completion.Operation ended) {
            return written + " is in " + key;
        }
    }

    @Command(
            name = "dequeue",
            description = "Remove and print the oldest value of a queue.",
            footer = {"", "Example:  dequeue jobs"})
    public static final class Dequeue extends OfKey {
        @Override
        String f() {
            return "dequeue";
        }

        @Override
        String answer(Completion.Operation ended) {
            return ended.value() instanceof Value.Nil
                    ? key + " is empty"
                    : DataText.of(ended.value());
        }
    }

    @Command(
            name = "acquire",
            description = "Acquire a lock and print its fencing token.",
            footer = {
                "",
                "A lock belongs to one client. Without --client, the idle client with the lowest"
                        + " number sends the request.",
                "",
                "Examples:",
                "  acquire door",
                "  acquire door --client 2     is refused, because client 0 has the lock"
            })
    public static final class Acquire extends OfKey {
        @Override
        String f() {
            return "acquire";
        }

        @Override
        String answer(Completion.Operation ended) {
            return key + " is held, token " + DataText.of(ended.value());
        }

        @Override
        String refusal() {
            return "another client has the lock;";
        }
    }

    @Command(
            name = "release",
            description = "Release a lock.",
            footer = {"", "Examples:", "  release door", "  release door --client 2"})
    public static final class Release extends OfKey {
        @Override
        String f() {
            return "release";
        }

        @Override
        String answer(Completion.Operation ended) {
            return key + " is free";
        }

        @Override
        String refusal() {
            return "this client does not have the lock;";
        }
    }
}
