package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.NodeStatus;
import raft.harness.plan.Simulation;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.travel.Decision.Act;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Repeats a session that another version of the simulation saved.
 *
 * <p>Event numbers mean nothing in another simulation. So each decision is made at its time, and
 * each typed request gets its answer before the next decision, as it did in the shell.
 */
public final class Reenactment {
    private static final long RETRY_NANOS = 200_000_000;
    private static final int TRIES_MAX = 25;

    /**
     * @param journey the same session for this simulation
     * @param lost what could not be repeated, in a few words each
     */
    public record Result(Journey journey, boolean reenacted, List<String> lost) {
        /** Says how the session was repeated; "" if it needed no change. */
        public String note() {
            if (!reenacted) {
                return "";
            }
            return "Another version of the simulator saved this session, so its commands were"
                    + " repeated, and the events differ."
                    + (lost.isEmpty() ? "" : " Not repeated: " + String.join("; ", lost) + ".");
        }
    }

    private final Journey saved;
    private final Travel travel;
    private final Answers answers;
    private final List<Decision> made = new ArrayList<>();
    private final List<String> lost = new ArrayList<>();

    private Reenactment(Journey saved, NodeCode code) {
        this.saved = saved;
        this.answers = new Answers();
        this.travel = new Travel(code, saved.options(), List.of(), answers);
    }

    /** Returns the session unchanged if this simulation saved it, or gives the same events. */
    public static Result of(Journey saved, NodeCode code) {
        if (saved.simulation().equals(Simulation.name()) || hasSameEvents(saved, code)) {
            return new Result(saved, false, List.of());
        }
        Reenactment again = new Reenactment(saved, code);
        try {
            return again.run();
        } finally {
            again.travel.close();
        }
    }

    private static boolean hasSameEvents(Journey saved, NodeCode code) {
        try (Travel travel =
                new Travel(code, saved.options(), saved.decisions(), Travel.Listener.NONE)) {
            return travel.goTo(saved.eventCount()) && travel.digest() == saved.digest();
        }
    }

    private Result run() {
        List<Decision> all = saved.decisions();
        int past = (int) all.stream().filter(one -> one.afterEvent() <= saved.eventCount()).count();
        for (int i = 0; i < past; i++) {
            repeat(i);
        }
        long events = saved.eventCount() - (past == 0 ? 0 : all.get(past - 1).afterEvent());
        long target = (made.isEmpty() ? 0 : made.getLast().afterEvent()) + events;
        travel.run(
                () -> travel.eventCount() >= target,
                past == all.size() ? Long.MAX_VALUE : all.get(past).timeNanos());
        long position = travel.eventCount();
        long digest = travel.digest();
        for (int i = past; i < all.size(); i++) {
            repeat(i);
        }
        return new Result(
                new Journey(
                        saved.plant(),
                        saved.options(),
                        made,
                        position,
                        digest,
                        Simulation.name(),
                        Map.of()),
                true,
                lost);
    }

    private void repeat(int index) {
        Decision decision = saved.decisions().get(index);
        if (decision.timeNanos() > travel.nowNanos()) {
            travel.goToTime(decision.timeNanos());
        }
        if (!travel.brokenRules().isEmpty()) {
            return;
        }
        switch (decision.act()) {
            case Act.Invoke(Invocation request) when decision.isTyped() ->
                    typed(decision, request, answerTo(index, request));
            case Act.Invoke(Invocation request) -> {
                if (!answers.isWaiting(request.process())) {
                    make(decision, decision.act());
                }
            }
            case Act.Inject _, Act.Heal _, Act.HealAll _, Act.Observe _ ->
                    make(decision, decision.act());
            // These name one pending event of the other simulation.
            case Act.Hasten _, Act.Drop _, Act.Duplicate _, Act.Delay _, Act.FailSync _ ->
                    lost.add("'" + decision.words() + "'");
        }
    }

    /** Returns how a typed request ended in the saved session, or null if that is unknown. */
    private @Nullable Type answerTo(int index, Invocation request) {
        Type recorded = saved.answers().get(index);
        if (recorded != null) {
            return recorded;
        }
        // After a refusal, the shell sends the same request again, with the time that is left.
        boolean retried =
                saved.decisions().stream()
                        .skip(index + 1L)
                        .filter(Decision::isTyped)
                        .limit(1)
                        .anyMatch(next ->
                                next.act() instanceof Act.Invoke(Invocation again)
                                        && again.timeoutNanos() < request.timeoutNanos()
                                        && again.timeoutNanos() % 1_000_000_000 != 0
                                        && again.f().equals(request.f())
                                        && again.key().equals(request.key())
                                        && again.value().equals(request.value()));
        return retried ? Type.FAIL : null;
    }

    private void typed(Decision decision, Invocation request, @Nullable Type before) {
        if (before == Type.FAIL) {
            return; // It had no effect, so it must not have one now.
        }
        Type now = send(decision, request);
        for (int tries = 1; before == Type.OK && now == Type.FAIL && tries < TRIES_MAX; tries++) {
            travel.goToTime(travel.nowNanos() + RETRY_NANOS);
            now = send(decision, toLeader(request));
        }
        if (now != Type.OK && before != Type.INFO) {
            lost.add(request.f() + " " + Value.plain(request.key()) + " was not acknowledged");
        }
    }

    private Type send(Decision decision, Invocation request) {
        make(decision, new Act.Invoke(request));
        travel.run(() -> !answers.isWaiting(request.process()), Long.MAX_VALUE);
        return answers.last(request.process());
    }

    private Invocation toLeader(Invocation request) {
        String leader =
                travel.statuses(1).join().stream()
                        .filter(status -> status.role().equals("leader"))
                        .max(Comparator.comparingLong(NodeStatus::term))
                        .map(NodeStatus::node)
                        .orElse(request.node());
        return new Invocation(
                request.process(),
                leader,
                request.f(),
                request.key(),
                request.value(),
                request.timeoutNanos(),
                request.retry());
    }

    private void make(Decision decision, Act act) {
        made.add(
                new Decision(
                        travel.eventCount(),
                        travel.nowNanos(),
                        decision.byHand(),
                        decision.words(),
                        act));
        travel.decide(decision.words(), act);
    }

    /** Follows which clients wait, and how the last request of each ended. */
    private static final class Answers implements Travel.Listener {
        private final Map<Long, Type> last = new HashMap<>();

        boolean isWaiting(long process) {
            return last.get(process) == Type.INVOKE;
        }

        Type last(long process) {
            return last.getOrDefault(process, Type.INFO);
        }

        @Override
        public void restarted() {
            throw new IllegalStateException("a reenactment never goes back in time");
        }

        @Override
        public void decided(Decision decision) {
            if (decision.act() instanceof Act.Invoke(Invocation request)) {
                last.put(request.process(), Type.INVOKE);
            }
        }

        @Override
        public void completed(Completion completion, long nowNanos) {
            if (completion instanceof Completion.Operation ended) {
                last.put(ended.invocation().process(), ended.type());
            }
        }

        @Override
        public void changed(Moment moment) {}
    }
}
