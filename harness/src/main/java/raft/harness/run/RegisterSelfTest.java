package raft.harness.run;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.run.SelfTestClients.WrongException;
import raft.harness.workload.Operation;

import java.util.List;

/** The part of a {@link ClientSelfTest} that reads, writes and replaces single values. */
final class RegisterSelfTest implements ClientSelfTest.Part {
    private static final Value KEY = Value.of(ClientSelfTest.FIRST_KEY);
    private static final int RACES = 10;

    /** A slow store gets fewer races. */
    private static final long RACES_NANOS = 5_000_000_000L;

    private final Cluster cluster;
    private final SelfTestClients clients;
    private final long lagNanos;
    private final boolean hasCas;
    private long lastValue;

    /**
     * @param lagNanos how long a read may lag behind a write
     */
    RegisterSelfTest(Cluster cluster, SelfTestClients clients, long lagNanos, boolean hasCas) {
        this.cluster = cluster;
        this.clients = clients;
        this.lagNanos = lagNanos;
        this.hasCas = hasCas;
    }

    @Override
    public void checkWithoutFaults() throws InterruptedException, WrongException {
        valuesComeBack();
        if (hasCas) {
            onlyOneReplacesAValue();
            replacedValueComesBack();
        }
    }

    @Override
    public String writeName() {
        return "write";
    }

    @Override
    public Operation newWrite(Value key) {
        return new Operation("write", key, next());
    }

    @Override
    public Value written(Operation write) {
        return write.value();
    }

    @Override
    public boolean hasHappened(Operation write) throws InterruptedException, WrongException {
        return read(write.key()).equals(write.value());
    }

    private void valuesComeBack() throws InterruptedException, WrongException {
        awaitRead("the client wrote ", write());
    }

    private void replacedValueComesBack() throws InterruptedException, WrongException {
        Value now = write();
        Completion.Operation cas = clients.untilDecided("cas", () -> replace(now));
        if (cas.type() == Type.OK) {
            awaitRead("the client's cas wrote ", newValue(cas.invocation().value()));
        }
    }

    private void awaitRead(String how, Value written) throws InterruptedException, WrongException {
        long deadlineNanos = cluster.nowNanos() + lagNanos;
        Value read = read(KEY);
        while (!read.equals(written) && !mayHaveBeenWritten(read)) {
            if (cluster.nowNanos() > deadlineNanos) {
                throw new WrongException(how + written + ", but then read " + Value.shown(read));
            }
            clients.pause();
            read = read(KEY);
        }
    }

    private boolean mayHaveBeenWritten(Value value) {
        return clients.events().stream()
                .anyMatch(event ->
                        event.type() == Type.INFO && newValue(event.value()).equals(value));
    }

    /** Returns the value that a write or a cas stores. */
    private static Value newValue(Value argument) {
        return argument instanceof Value.Seq(List<Value> pair) ? pair.getLast() : argument;
    }

    private void onlyOneReplacesAValue() throws InterruptedException, WrongException {
        Value now = write();
        Value other = next();
        Completion.Operation wrong = clients.all(List.of(replace(other)), 0).getFirst();
        if (wrong.type() == Type.OK) {
            throw new WrongException(
                    "a cas that expected "
                            + other
                            + " succeeded, but the value was "
                            + now
                            + "; such a cas must fail");
        }
        long endNanos = cluster.nowNanos() + RACES_NANOS;
        for (int race = 0; race < RACES && cluster.nowNanos() < endNanos; race++) {
            List<Completion.Operation> ended = clients.all(List.of(replace(now), replace(now)), 0);
            if (ended.stream().allMatch(one -> one.type() == Type.OK)) {
                throw new WrongException(
                        "two clients replaced the value "
                                + now
                                + " at the same time, without any fault; a cas must compare and"
                                + " write in one step");
            }
            if (clients.uncertain().isEmpty()
                    && ended.stream().allMatch(RegisterSelfTest::isUnequal)) {
                throw new WrongException(
                        "a cas did not find the value "
                                + now
                                + ", which had just been written; a cas must not compare with"
                                + " an old value");
            }
            now = write();
        }
    }

    private static boolean isUnequal(Completion.Operation ended) {
        return ended.type() == Type.FAIL && Ending.COMPARE_FAILED.isIn(ended.error());
    }

    private Value next() {
        return Value.of(++lastValue);
    }

    private Operation replace(Value old) {
        return new Operation("cas", KEY, Value.of(old, next()));
    }

    /** Writes new values until one succeeds, and returns it. */
    private Value write() throws InterruptedException, WrongException {
        return clients.untilDone(writeName(), () -> newWrite(KEY)).invocation().value();
    }

    private Value read(Value key) throws InterruptedException, WrongException {
        return clients.untilDone("read", () -> new Operation("read", key, Value.NIL)).value();
    }
}
