package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Checks that the self-test finds typical mistakes in clients with transactions. */
final class ListSelfTestTest {
    private final FakeCluster cluster = new FakeCluster();

    private String wrong() throws InterruptedException {
        return ClientSelfTest.run(cluster, Set.of("txn"), 500_000_000, 15_000_000_000L).wrong();
    }

    private void changeAnswers(UnaryOperator<List<TxnStep>> change) {
        cluster.answer =
                (asked, right) ->
                        FakeCluster.operation(
                                asked,
                                Type.OK,
                                TxnStep.value(change.apply(TxnStep.of(right.value()))),
                                null);
    }

    private void changeLists(UnaryOperator<List<Value>> change) {
        changeAnswers(steps ->
                steps.stream()
                        .map(step ->
                                step.isRead() ? step.answered(change.apply(step.elements())) : step)
                        .toList());
    }

    @Test
    void correctClientPasses() throws Exception {
        assertThat(wrong()).isEmpty();
        assertThat(cluster.healed).hasSize(1);
    }

    @Test
    void oldReadsPass() throws Exception {
        changeLists(list -> cluster.nowNanos() < 10_000_000_000L ? List.of() : list);
        assertThat(wrong()).isEmpty();
    }

    @Test
    void appendsWithAnUnknownOutcomeMayBeInTheList() throws Exception {
        cluster.answer =
                (asked, right) ->
                        List.of(1, 3).contains(cluster.asked.size())
                                ? FakeCluster.operation(asked, Type.INFO, asked.value(), "timeout")
                                : right;
        assertThat(wrong()).isEmpty();
    }

    @Test
    void storeThatAllowsOnlyOneStepPasses() throws Exception {
        cluster.refusal = asked -> TxnStep.of(asked.value()).size() > 1 ? "aborted" : null;
        assertThat(wrong()).isEmpty();
    }

    @Test
    void listsMustComeBackAsTheyWereAppended() throws Exception {
        List<UnaryOperator<List<Value>>> mistakes =
                List.of(
                        List::reversed,
                        list ->
                                list.stream()
                                        .sorted(Comparator.comparing(Value::toString))
                                        .toList(),
                        list -> list.stream().skip(1).toList(),
                        list -> list.stream().map(one -> Value.of(one.toString())).toList(),
                        list -> Stream.concat(list.stream(), Stream.of(Value.of(""))).toList());
        for (UnaryOperator<List<Value>> mistake : mistakes) {
            var test = new ListSelfTestTest();
            test.changeLists(mistake);
            assertThat(test.wrong())
                    .startsWith("the client appended 99999 and then 99998, but read the list [");
        }
    }

    @Test
    void listsInTheWrongStepsAreNoticed() throws Exception {
        changeAnswers(steps ->
                steps.size() == 1
                        ? steps
                        : List.of(
                                steps.get(0).answered(steps.get(1).elements()),
                                steps.get(1).answered(steps.get(0).elements())));
        assertThat(wrong()).endsWith("each read must get the list of its own key");
    }

    @Test
    void timeoutMustNotBeReportedAsARollback() throws Exception {
        cluster.answer =
                (asked, right) ->
                        cluster.injected.size() > cluster.healed.size()
                                ? FakeCluster.operation(asked, Type.FAIL, asked.value(), "aborted")
                                : right;
        assertThat(wrong())
                .startsWith(
                        "the append of 99997 at n1 was reported as failed (aborted), but it"
                                + " happened");
    }
}
