package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.ClientSide;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.MessageView;
import raft.harness.cluster.NodeCrash;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Offer;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/**
 * A correct store of registers and lists in virtual time. Tests can change its answers and how it
 * reacts to faults.
 */
final class FakeCluster implements Cluster {
    static final FaultOutcome PROVEN =
            new FaultOutcome(FaultOutcome.Status.INSTALLED, List.of("fake evidence"));

    final List<ActiveFault> injected = new ArrayList<>();
    final List<ActiveFault> healed = new ArrayList<>();
    final List<Invocation> asked = new ArrayList<>();
    Function<ActiveFault, FaultOutcome> onInject = fault -> PROVEN;

    /** Executes an operation. */
    Function<Invocation, Completion.Operation> executor = this::apply;

    /** Maps the correct answer to the one that the client receives. */
    BiFunction<Invocation, Completion.Operation, Completion.Operation> answer =
            (invocation, right) -> right;

    /** Returns the error with which an operation is refused, or null to apply the operation. */
    Function<Invocation, @Nullable String> refusal = invocation -> null;

    /** If false, the leader never changes, whatever faults are injected. */
    boolean leaderYields = true;

    /** Whether there is no leader at the given time, in nanoseconds since the start. */
    LongPredicate leaderless = nanos -> false;

    /** How long it takes until a fault is active and proven. */
    long injectNanos = 50_000_000;

    /** How long an answer takes at least. */
    long answerNanos = 1_000_000;

    /** How long it takes until a fault is gone. */
    long healNanos = 50_000_000;

    final Map<FaultKind, String> impossible = new EnumMap<>(FaultKind.class);

    String whyNoLeader = "";

    boolean infersStatuses;

    /** Returns the JSON document in a node's status. */
    Function<String, String> statusJson = node -> "{}";

    ToLongFunction<String> commitIndex = node -> 1;

    long longestRestartMillis;

    List<NodeCrash> crashes = List.of();
    List<NodeCrash> failedRestarts = List.of();
    Function<ActiveFault, FaultOutcome> onHeal = fault -> PROVEN;

    /** Until this time, all nodes but the leader report that they are candidates. */
    long candidatesUntilNanos;

    ClientSide clientSide = ClientSide.NONE;
    List<String> down = List.of();
    boolean mustRecover;
    boolean healedAll;
    boolean closed;
    long term = 1;
    String leader = "n1";

    private final Map<Value, Value> store = new HashMap<>();
    private final Map<Value, List<Value>> lists = new HashMap<>();
    private final PriorityQueue<Due> due =
            new PriorityQueue<>(Comparator.comparingLong(Due::atNanos));
    private final Random random = new Random(1);
    private long nowNanos;
    private long logIndex;

    @Override
    public ClusterTraits traits() {
        return new ClusterTraits(
                ClusterKind.UNKNOWN,
                mustRecover
                        ? Set.of(ClusterTraits.Flag.STARTS_SLOWLY, ClusterTraits.Flag.MUST_RECOVER)
                        : Set.of(ClusterTraits.Flag.STARTS_SLOWLY),
                "",
                List.of(),
                -1,
                longestRestartMillis,
                "");
    }

    @Override
    public ClientSide clientSide() {
        return clientSide;
    }

    @Override
    public List<String> nodes() {
        return List.of("n1", "n2", "n3");
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public void invoke(Invocation invocation) {
        asked.add(invocation);
        String refused = refusal.apply(invocation);
        if (refused != null) {
            later(1_000_000, operation(invocation, Type.FAIL, invocation.value(), refused));
            return;
        }
        Completion.Operation applied = executor.apply(invocation);
        Completion.Operation right =
                new Completion.Operation(
                        invocation,
                        applied.type(),
                        applied.value(),
                        applied.node(),
                        applied.error(),
                        term,
                        ++logIndex);
        if (answerNanos > invocation.timeoutNanos()) {
            later(
                    invocation.timeoutNanos(),
                    operation(invocation, Type.INFO, invocation.value(), "timeout"));
            return;
        }
        later(answerNanos + random.nextInt(9_000_000), answer.apply(invocation, right));
    }

    private Completion.Operation apply(Invocation invocation) {
        Value now = store.getOrDefault(invocation.key(), Value.NIL);
        return switch (invocation.f()) {
            case "read", Offer.LOCAL_READ -> operation(invocation, Type.OK, now, null);
            case "write" -> {
                store.put(invocation.key(), invocation.value());
                yield operation(invocation, Type.OK, invocation.value(), null);
            }
            case TxnStep.FUNCTION ->
                    operation(
                            invocation,
                            Type.OK,
                            TxnStep.value(
                                    TxnStep.of(invocation.value()).stream()
                                            .map(this::apply)
                                            .toList()),
                            null);
            default -> {
                List<Value> cas = ((Value.Seq) invocation.value()).values();
                if (!cas.get(0).equals(now)) {
                    yield operation(invocation, Type.FAIL, invocation.value(), "compare-failed");
                }
                store.put(invocation.key(), cas.get(1));
                yield operation(invocation, Type.OK, invocation.value(), null);
            }
        };
    }

    private TxnStep apply(TxnStep step) {
        List<Value> list = lists.computeIfAbsent(step.key(), key -> new ArrayList<>());
        if (step.isRead()) {
            return step.answered(List.copyOf(list));
        }
        list.add(step.value());
        return step;
    }

    static Completion.Operation operation(
            Invocation asked, Type type, Value value, @Nullable String error) {
        return new Completion.Operation(asked, type, value, asked.node(), error, 1, 1);
    }

    @Override
    public Map<FaultKind, String> impossible() {
        return impossible;
    }

    @Override
    public MessageView messages() {
        return new MessageView() {
            @Override
            public boolean showsRoles() {
                return infersStatuses;
            }
        };
    }

    @Override
    public String whyNoLeader() {
        return whyNoLeader;
    }

    @Override
    public void inject(ActiveFault fault) {
        injected.add(fault);
        if (leaderYields && fault.action().keepsAway(nodes()).contains(leader)) {
            leader = leader.equals("n1") ? "n2" : "n1";
            term++;
        }
        later(injectNanos, new Completion.FaultChange(fault.id(), true, onInject.apply(fault)));
    }

    @Override
    public void heal(ActiveFault fault) {
        healed.add(fault);
        later(healNanos, new Completion.FaultChange(fault.id(), false, onHeal.apply(fault)));
    }

    @Override
    public void observe() {
        List<NodeStatus> seen = new ArrayList<>();
        String leads = leaderless.test(nowNanos) ? null : leader;
        for (String node : nodes()) {
            seen.add(
                    new NodeStatus(
                            node,
                            !down.contains(node),
                            node.equals(leads)
                                    ? "leader"
                                    : nowNanos < candidatesUntilNanos ? "candidate" : "follower",
                            term,
                            leads,
                            commitIndex.applyAsLong(node),
                            1,
                            1,
                            statusJson.apply(node)));
        }
        later(5_000_000, new Completion.Observation(seen));
    }

    private void later(long nanos, Completion completion) {
        due.add(new Due(nowNanos + nanos, completion));
    }

    @Override
    public @Nullable Completion poll(long deadlineNanos) {
        Due next = due.peek();
        if (next == null || next.atNanos > deadlineNanos) {
            nowNanos = Math.max(nowNanos, deadlineNanos);
            return null;
        }
        due.poll();
        nowNanos = Math.max(nowNanos, next.atNanos);
        return next.completion;
    }

    @Override
    public void healAll() {
        healedAll = true;
    }

    @Override
    public ClusterReport report() {
        return new ClusterReport(crashes, failedRestarts, List.of(), List.of(), List.of());
    }

    @Override
    public void close() {
        closed = true;
    }

    private record Due(long atNanos, Completion completion) {}
}
