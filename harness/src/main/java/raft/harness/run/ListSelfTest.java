package raft.harness.run;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.run.SelfTestClients.WrongException;
import raft.harness.workload.Operation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The part of a {@link ClientSelfTest} that appends to lists and reads them in transactions. Only
 * transactions with one step must succeed, because a store may allow no more.
 */
final class ListSelfTest implements ClientSelfTest.Part {
    private static final Value KEY = Value.of(ClientSelfTest.FIRST_KEY);
    private static final Value UNUSED_KEY = Value.of(ClientSelfTest.FIRST_KEY + 1_000);

    private final Cluster cluster;
    private final SelfTestClients clients;
    private final long lagNanos;

    /** Elements count down, so that a client that sorts its lists is noticed. */
    private long lastElement = 100_000;

    /**
     * @param lagNanos how long a read may lag behind an append
     */
    ListSelfTest(Cluster cluster, SelfTestClients clients, long lagNanos) {
        this.cluster = cluster;
        this.clients = clients;
        this.lagNanos = lagNanos;
    }

    @Override
    public void checkWithoutFaults() throws InterruptedException, WrongException {
        listsComeBackInOrder();
        eachReadGetsItsOwnList();
    }

    @Override
    public String writeName() {
        return "append";
    }

    @Override
    public Operation newWrite(Value key) {
        return Operation.transaction(List.of(TxnStep.append(key, Value.of(--lastElement))));
    }

    @Override
    public Value written(Operation append) {
        return step(append.value()).value();
    }

    @Override
    public boolean hasHappened(Operation append) throws InterruptedException, WrongException {
        return read(step(append.value()).key()).contains(written(append));
    }

    private void listsComeBackInOrder() throws InterruptedException, WrongException {
        List<Value> appended = List.of(append(), append());
        long deadlineNanos = cluster.nowNanos() + lagNanos;
        for (List<Value> read = read(KEY); !certain(read).equals(appended); read = read(KEY)) {
            if (cluster.nowNanos() > deadlineNanos) {
                throw new WrongException(
                        "the client appended %s and then %s, but read the list %s"
                                .formatted(
                                        appended.get(0),
                                        appended.get(1),
                                        Value.shown(new Value.Seq(read))));
            }
            clients.pause();
        }
    }

    /** Returns a list without the elements of appends whose outcome is unknown. */
    private List<Value> certain(List<Value> list) {
        List<Value> rest = new ArrayList<>(list);
        clients.uncertain().forEach(transaction -> rest.remove(step(transaction).value()));
        return rest;
    }

    private void eachReadGetsItsOwnList() throws InterruptedException, WrongException {
        Operation both =
                Operation.transaction(List.of(TxnStep.read(KEY), TxnStep.read(UNUSED_KEY)));
        for (Completion.Operation ended :
                clients.all(Collections.nCopies(cluster.nodes().size(), both), 0)) {
            if (ended.type() == Type.OK
                    && !TxnStep.of(ended.value()).getLast().elements().isEmpty()) {
                throw new WrongException(
                        "nothing was appended to key %s, but the client answered: %s; each read must get the list of its own key"
                                .formatted(UNUSED_KEY, TxnStep.shown(ended.value())));
            }
        }
    }

    /** Appends new elements until one succeeds, and returns it. */
    private Value append() throws InterruptedException, WrongException {
        return step(clients.untilDone(writeName(), () -> newWrite(KEY)).invocation().value())
                .value();
    }

    private List<Value> read(Value key) throws InterruptedException, WrongException {
        Operation read = Operation.transaction(List.of(TxnStep.read(key)));
        return step(clients.untilDone("read", () -> read).value()).elements();
    }

    private static TxnStep step(Value transaction) {
        return TxnStep.of(transaction).getFirst();
    }
}
