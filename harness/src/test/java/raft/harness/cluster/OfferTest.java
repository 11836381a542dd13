package raft.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;

import java.util.Set;

final class OfferTest {
    private static Workload workload(String name) {
        return Workloads.parse(name).make(1, 10, 100);
    }

    @ParameterizedTest
    @CsvSource({
        "read write,         register",
        "read write cas,     register cas-register",
        "txn,                txn-list-append",
        "read write cas txn, register cas-register txn-list-append"
    })
    void clientServesOnlyTheWorkloadsWhoseOperationsItHas(String operations, String served) {
        var offer = new Offer(Set.of(operations.split(" ")));
        assertThat(Workloads.offered().stream().filter(name -> offer.fit(workload(name)).isEmpty()))
                .containsExactly(served.split(" "));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 64, 65, 70, 99})
    void aClientWithoutCasServesRegistersWithAnyShareOfReads(int reads) {
        Workload workload = workload("register:reads=" + reads);
        assertThat(new Offer(Set.of("read", "write")).fit(workload)).isEmpty();
        assertThat(workload.functions()).containsExactly("read", "write");
    }

    @Test
    void refusalNamesAWorkloadThatTheClientServes() {
        assertThat(new Offer(Set.of("txn")).fit(workload("register")))
                .startsWith(
                        "the client has no operation 'read', which the workload register needs; use"
                                + " --workload txn-list-append");
    }
}
