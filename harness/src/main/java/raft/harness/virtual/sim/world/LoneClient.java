package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.ClientCodec;
import raft.client.Consistency;
import raft.client.ProtocolException;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.core.Effect.RoleName;
import raft.core.Entry;
import raft.harness.judge.Rules;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A client whose keys no other client uses, so it knows the right answer to each of its requests.
 *
 * <p>It sends what no workload sends: it lists keys page by page, acquires a lock that it already
 * holds, writes to keys that hold the wrong type, and uses a session that it has closed. All its
 * writes are in a session, so it can repeat a request until it gets an answer.
 */
final class LoneClient {
    private static final long PATIENCE_NANOS = 1_000_000_000;

    /** Share of answered requests that are sent again as delayed duplicates, in percent. */
    private static final int LATE_PERCENT = 10;

    private static final int PAGE = 2;
    private static final Bytes ME = Bytes.ofText("me");
    private static final Bytes OTHER = Bytes.ofText("other");
    private static final Result DONE = new Result.Done();
    private static final Result ABSENT = new Result.Absent();
    private static final Result FAILED = new Result.CompareFailed();

    /**
     * @param request creates the request, which may depend on earlier answers
     * @param right tests whether the answer is right; an answer is a {@link Result} or a {@link
     *     Refusal}
     */
    private record Step(Supplier<Request> request, Predicate<Object> right) {}

    private final SimCluster world;
    private final Deque<Step> steps = new ArrayDeque<>();
    private long tickCount;
    private long roundCount;

    private long session;
    private long sequence;
    private long token;

    /** Log index of the last successful request that was not a read. */
    private long usedIndex;

    /** The request that has no answer yet. */
    private @Nullable Request open;

    private long sentCount;

    /** Number of the attempt whose answer counts; 0 if the request must be sent again. */
    private long awaited;

    private long awaitedSinceNanos;

    /** An answered request that will be sent again as a delayed duplicate. */
    private @Nullable Request last;

    LoneClient(SimCluster world) {
        this.world = world;
    }

    void begin() {
        if (world.options.upkeep().loneNanos() > 0) {
            plan();
        }
    }

    private long draw() {
        return Keyed.key(world.options.seed(), Purpose.UPKEEP, 2, 0, tickCount);
    }

    private void plan() {
        tickCount++;
        long pause = Keyed.between(draw(), 0, 2 * world.options.upkeep().loneNanos());
        world.time.plan(world.nowNanos() + pause, Happening.Kind.LONE_CLIENT, null);
    }

    /** Sends the next request, or repeats the open request if its answer does not come. */
    void act() {
        if (world.quiet()) {
            return;
        }
        if (last != null) {
            send(last);
            last = null;
        }
        if (open == null) {
            if (steps.isEmpty()) {
                newRound();
            }
            open = steps.getFirst().request.get();
            awaited = 0;
        }
        if (awaited == 0 || world.nowNanos() - awaitedSinceNanos > PATIENCE_NANOS) {
            awaitedSinceNanos = world.nowNanos();
            awaited = sentCount + 1; // Set first, because the answer can come during send.
            send(open);
        }
        plan();
    }

    private void send(Request request) {
        List<SimNode> up = world.nodeList().stream().filter(SimNode::isUp).toList();
        if (up.isEmpty()) {
            return;
        }
        SimNode node =
                up.stream()
                        .filter(one -> one.life != null && one.life.raft.role() == RoleName.LEADER)
                        .findFirst()
                        .orElse(up.get(Keyed.below(Keyed.part(draw(), 1), up.size())));
        long attempt = ++sentCount;
        Bytes command = request.isRead() ? Bytes.EMPTY : ClientCodec.encodeCommand(request);
        if (!request.isRead()) {
            world.watch.asked(command);
        }
        node.ask(
                request,
                command,
                reply -> {
                    if (reply instanceof Reply.Refused refused
                            && !request.isRead()
                            && !SimClients.isOfTheStore(refused.reason())) {
                        world.watch.refusedForGood(command);
                    }
                    if (attempt == awaited) {
                        answered(node, request, reply);
                    }
                });
    }

    private void answered(SimNode node, Request request, Reply reply) {
        Object answer =
                switch (reply) {
                    case Reply.Ok ok -> ok.result();
                    case Reply.Refused refused -> refused.reason();
                    case Reply.Unknown ignored -> ignored;
                };
        if (answer instanceof Reply.Unknown || isForNow(answer)) {
            awaited = 0;
            return;
        }
        if (reply instanceof Reply.Ok ok && !request.isRead()) {
            usedIndex = ok.logIndex();
        }
        if (!steps.removeFirst().right.test(answer)) {
            steps.clear(); // Begins again with new keys.
            if (answer != Refusal.SESSION_EXPIRED || !mayBeEvicted()) {
                world.watch.brokenBy(
                        Rules.ANSWERS,
                        node.id.name(),
                        String.format(
                                "%s answers %s with %s, which is wrong (no other client"
                                        + " uses these keys)",
                                node.id, request, answer));
            }
        }
        open = null;
        last = Keyed.below(Keyed.part(draw(), 2), 100) < LATE_PERCENT ? request : null;
    }

    /**
     * Returns whether the store may have evicted this session. The check is lenient: it returns
     * true if the sessions used after this one would fill half of the store's session table.
     */
    private boolean mayBeEvicted() {
        List<Entry> log = world.watch.committed();
        long otherCount =
                log.subList((int) Math.min(usedIndex, log.size()), log.size()).stream()
                        .filter(entry -> entry.kind() == Entry.Kind.COMMAND)
                        .mapToLong(LoneClient::sessionOf)
                        .filter(id -> id != 0 && id != session)
                        .distinct()
                        .count();
        return otherCount >= world.options.upkeep().sessionCountMax() / 2;
    }

    /** Returns the session that a command opens or uses, or 0. */
    private static long sessionOf(Entry entry) {
        try {
            return switch (ClientCodec.decodeCommand(entry.payload())) {
                case Request.Session.Register() -> entry.index();
                case Request.Session.KeepAlive(long id) -> id;
                case Request.InSession write -> write.session();
                default -> 0;
            };
        } catch (ProtocolException e) {
            return 0;
        }
    }

    /** Returns whether the same request may succeed later. */
    private static boolean isForNow(Object answer) {
        return answer instanceof Refusal refusal
                && switch (refusal) {
                    case NOT_LEADER, BUSY, STOPPING, NO_QUORUM, NO_SPACE -> true;
                    default -> false;
                };
    }

    // ---- Requests ----

    private void read(Request.Read read, Object right) {
        steps.add(new Step(() -> read, right::equals));
    }

    private void write(Request.Write write, Object right) {
        write(() -> write, right::equals);
    }

    private void write(Supplier<Request.Write> write, Predicate<Object> right) {
        steps.add(
                new Step(
                        () -> {
                            sequence++;
                            return new Request.InSession(session, sequence, sequence, write.get());
                        },
                        right));
    }

    /** Plans the next round of requests, with new keys and a new session. */
    private void newRound() {
        String name = "alone-" + ++roundCount + "-";
        steps.add(
                new Step(
                        Request.Session.Register::new,
                        answer -> {
                            sequence = 0;
                            session = answer instanceof Result.Number(long id) ? id : 0;
                            return session != 0;
                        }));
        List<Runnable> parts =
                new ArrayList<>(
                        List.of(
                                () -> values(name + "value"),
                                () -> listing(name + "list-"),
                                () -> lock(Bytes.ofText(name + "lock")),
                                () -> collections(name + "many"),
                                () -> counter(Bytes.ofText(name + "counter"))));
        Collections.rotate(parts, Keyed.below(Keyed.part(draw(), 3), parts.size()));
        parts.forEach(Runnable::run);
        closing(Bytes.ofText(name + "closed"));
    }

    private void values(String name) {
        Bytes key = Bytes.ofText(name);
        Bytes one = Bytes.ofText("1");
        Bytes two = Bytes.ofText("2");
        write(new Request.Cas(key, one, two), FAILED);
        write(new Request.Cas(key, null, one), DONE);
        write(new Request.Cas(key, null, two), FAILED);
        write(new Request.Cas(key, one, two), DONE);
        read(new Request.GetVersioned(key, Consistency.LINEARIZABLE), new Result.Versioned(2, two));
        write(new Request.PutIfVersion(key, 1, one), FAILED);
        write(new Request.PutIfVersion(key, 2, one), new Result.Number(3));
        write(
                new Request.PutIfVersion(key, Request.PutIfVersion.ANY_VERSION, two),
                new Result.Number(4));
        write(new Request.Append(key, one), Refusal.WRONG_TYPE);
        write(new Request.Delete(key), DONE);
        write(new Request.Delete(key), ABSENT);
        read(new Request.Get(key), ABSENT);
        write(new Request.PutIfVersion(key, 1, one), FAILED);
        write(new Request.PutIfVersion(key, 0, one), new Result.Number(1));
    }

    private void listing(String prefix) {
        List<Bytes> keys = new ArrayList<>();
        for (char letter = 'a'; letter < 'f'; letter++) {
            keys.add(Bytes.ofText(prefix + letter));
        }
        keys.forEach(key -> write(new Request.Put(key, ME), DONE));
        for (int from = 0; from < keys.size(); from += PAGE) {
            int to = Math.min(keys.size(), from + PAGE);
            read(
                    new Request.ListKeys(
                            Bytes.ofText(prefix),
                            from == 0 ? Bytes.EMPTY : keys.get(from - 1),
                            PAGE,
                            Consistency.LINEARIZABLE),
                    new Result.Keys(keys.subList(from, to), to < keys.size()));
        }
    }

    private void lock(Bytes key) {
        read(new Request.Get(key), ABSENT);
        write(() -> new Request.Acquire(key, ME), this::isNewToken);
        write(
                () -> new Request.Acquire(key, ME),
                answer -> new Result.Number(token).equals(answer));
        write(new Request.Acquire(key, OTHER), FAILED);
        steps.add(
                new Step(
                        () -> new Request.Get(key),
                        answer -> new Result.Held(token, ME).equals(answer)));
        write(new Request.Release(key, OTHER, 0), FAILED);
        write(() -> new Request.Release(key, ME, token + 1), FAILED::equals);
        write(() -> new Request.Release(key, ME, token), DONE::equals);
        write(new Request.Release(key, ME, 0), FAILED);
        write(() -> new Request.Acquire(key, OTHER), this::isNewToken);
    }

    private boolean isNewToken(Object answer) {
        long before = token;
        token = answer instanceof Result.Number(long number) ? number : 0;
        return token > before;
    }

    private void collections(String name) {
        Bytes queue = Bytes.ofText(name + "-queue");
        write(new Request.Enqueue(queue, OTHER), new Result.Number(1));
        write(new Request.Enqueue(queue, ME), new Result.Number(2));
        read(new Request.Get(queue), new Result.Elements(List.of(OTHER, ME)));
        write(new Request.Dequeue(queue), new Result.Found(OTHER));
        write(new Request.Dequeue(queue), new Result.Found(ME));
        write(new Request.Dequeue(queue), ABSENT);
        Bytes set = Bytes.ofText(name + "-set");
        write(new Request.AddToSet(set, OTHER), new Result.Number(1));
        write(new Request.AddToSet(set, OTHER), new Result.Number(1));
        write(new Request.AddToSet(set, ME), new Result.Number(2));
        read(new Request.Get(set), new Result.Elements(List.of(ME, OTHER)));
        Bytes list = Bytes.ofText(name + "-list");
        write(new Request.Append(list, OTHER), new Result.Number(1));
        write(new Request.Append(list, ME), new Result.Number(2));
        write(new Request.Put(list, ME), Refusal.WRONG_TYPE);
        read(new Request.Get(list), new Result.Elements(List.of(OTHER, ME)));
    }

    private void counter(Bytes key) {
        write(new Request.Increment(key, -7), new Result.Number(-7));
        write(new Request.Increment(key, 12), new Result.Number(5));
        write(new Request.Increment(key, Long.MAX_VALUE), Refusal.TOO_LARGE);
        read(new Request.Get(key), new Result.Number(5));
        write(new Request.Acquire(key, ME), Refusal.WRONG_TYPE);
    }

    private void closing(Bytes key) {
        steps.add(new Step(() -> new Request.Session.KeepAlive(session), DONE::equals));
        // If the answer to Close is lost, the retry finds the session already closed.
        steps.add(
                new Step(
                        () -> new Request.Session.Close(session),
                        answer -> answer.equals(DONE) || answer == Refusal.SESSION_EXPIRED));
        write(new Request.Put(key, ME), Refusal.SESSION_EXPIRED);
        steps.add(
                new Step(
                        () -> new Request.Session.KeepAlive(session),
                        answer -> answer == Refusal.SESSION_EXPIRED));
        read(new Request.Get(key), ABSENT);
    }
}
