package raft.harness.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.checker.model.Isolation;
import raft.checker.model.Models;
import raft.harness.subject.Programs;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Each workload states its judge, its needs and its final operations, and they fit together. */
final class ProfileTest {
    private static final Value KEY = Value.of(1);

    static List<String> all() {
        return Workloads.servedBy(_ -> true);
    }

    private static Workload made(String text) {
        return Workloads.parse(text).make(1, 1, 1);
    }

    @ParameterizedTest
    @MethodSource("all")
    void judgeKnowsEveryOperation(String name) {
        Workload workload = made(name);
        assertThat(workload.name()).isEqualTo(name);
        assertThat(workload.functions()).allMatch(f -> Models.knows(workload.profile().judge(), f));
    }

    @ParameterizedTest
    @MethodSource("raft.harness.workload.Workloads#offered")
    void finalOperationsNeedNothingElseFromAClient(String name) {
        Workload workload = made(name);
        DataType data = workload.profile().data();
        List<Operation> finals = new ArrayList<>(data.reads(List.of(KEY)));
        finals.add(data.writes(KEY, Value.of(2), Value.of(3)).getFirst());
        assertThat(finals).extracting(Operation::f).isSubsetOf(workload.needs());
    }

    @Test
    void isolationChoosesTheJudgeOfTransactions() {
        Profile profile = made("txn-list-append:isolation=serializable").profile();
        assertThat(Isolation.of(profile.judge())).isEqualTo(Isolation.SERIALIZABLE);
        assertThat(profile.isJudgedLive()).isFalse();
        assertThat(made("register:burst=100").profile().isJudgedLive()).isTrue();
    }

    @Test
    void needsFollowTheOptions() {
        assertThat(made("register:cas=off").needs()).containsExactly("read", "write");
        assertThat(made("versioned-register:reads=100").needs())
                .containsExactly("read", Workload.VERSIONS);
    }

    @Test
    void needsDecideWhichWorkloadsAClientServes() {
        assertThat(Workloads.servedBy(Set.of("read", "append")::contains))
                .containsExactly("list-append", "retries");
        assertThat(Programs.refusal("cas-register:keys=1")).isEmpty();
        assertThat(Programs.refusal("versioned-register"))
                .isEqualTo(
                        "--bin does not support the workload 'versioned-register'; use register,"
                                + " cas-register, txn-list-append or echo");
    }

    @Test
    void shrunkRunReadsEachKeyThatItUsed() {
        Operation both =
                Operation.transaction(
                        List.of(TxnStep.read(Value.of(2)), TxnStep.append(KEY, Value.of(7))));
        assertThat(DataType.LISTS_IN_TRANSACTIONS.readsAfter(List.of(both, both)))
                .containsExactly(
                        Operation.transaction(List.of(TxnStep.read(Value.of(2)))),
                        Operation.transaction(List.of(TxnStep.read(KEY))));
        assertThat(DataType.QUEUE.readsAfter(List.of(new Operation("enqueue", KEY, KEY))))
                .containsExactly(new Operation("dequeue", KEY, Value.NIL));
        assertThat(DataType.LOCK.readsAfter(List.of(new Operation("acquire", KEY, Value.NIL))))
                .isEmpty();
    }
}
