package raft.harness.run;

import raft.checker.history.Value;
import raft.harness.run.SelfTestClients.WrongException;
import raft.harness.workload.Operation;
import raft.harness.workload.Workload;

import java.util.List;
import java.util.Set;

/**
 * The {@link ClientSelfTest} for workloads that have neither plain writes nor transactions. Each
 * kind of operation must succeed once.
 */
final class OperationsSelfTest {
    /** In this order, each operation finds what the ones before it have left. */
    private static final List<String> ORDER =
            List.of(
                    "write",
                    "cas",
                    "append",
                    "add",
                    "increment",
                    "enqueue",
                    "dequeue",
                    "acquire",
                    "release",
                    "read");

    private static final Value ONE = Value.of(1);

    private final SelfTestClients clients;
    private final Set<String> needed;

    /** An attempt with an unknown outcome spoils its key, for example by holding its lock. */
    private long key = ClientSelfTest.FIRST_KEY;

    /** What the last operation returned: a lock's token, or a value with its version. */
    private Value last = Value.NIL;

    /**
     * @param needed see {@link Workload#needs}
     */
    OperationsSelfTest(SelfTestClients clients, Set<String> needed) {
        this.clients = clients;
        this.needed = needed;
    }

    void check() throws InterruptedException, WrongException {
        for (String f : ORDER) {
            if (needed.contains(f)) {
                last = clients.untilDecided(f, () -> attempt(f)).value();
                if (f.equals("write") && needed.contains(Workload.VERSIONS)) {
                    requireVersion();
                }
            }
        }
    }

    private void requireVersion() throws WrongException {
        if (!(last instanceof Value.Seq(List<Value> pair)
                && pair.size() == 2
                && pair.getFirst() instanceof Value.Int)) {
            throw new WrongException(
                    "a write returned "
                            + last
                            + " instead of a version and the value; use --workload register if the"
                            + " store has no versions");
        }
    }

    private Operation attempt(String f) {
        boolean hasVersions = needed.contains(Workload.VERSIONS);
        Value value =
                switch (f) {
                    case "write" -> hasVersions ? Value.of(Value.NIL, ONE) : ONE;
                    case "cas" ->
                            hasVersions && last instanceof Value.Seq(List<Value> pair)
                                    ? Value.of(pair.getFirst(), Value.of(ONE, Value.of(2)))
                                    : Value.of(Value.NIL, ONE);
                    case "read" -> hasVersions ? Value.of(Value.NIL, Value.NIL) : Value.NIL;
                    case "dequeue", "acquire" -> Value.NIL;
                    case "release" -> last;
                    default -> ONE;
                };
        return new Operation(f, Value.of(f.equals("acquire") ? ++key : key), value);
    }
}
