package raft.harness.real.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultOutcome;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.FakeEngine;
import raft.harness.real.docker.engine.Pod;

import tools.jackson.databind.json.JsonMapper;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Limits a node on an engine whose control groups this machine cannot see. */
@Tag("slow")
final class QuotasTest {
    @Test
    void memoryLimitRestsOnTheEnginesStatistics() throws Exception {
        AtomicLong limit = new AtomicLong();
        // The engine's process ID happens to be that of a process on this machine.
        String container =
                "{\"Id\":\"c0ffee5eed\",\"State\":{\"Pid\":"
                        + ProcessHandle.current().pid()
                        + "},\"HostConfig\":{\"Memory\":%d}}";
        try (FakeEngine fake = new FakeEngine();
                Engine engine = fake.connect(Map.of())) {
            fake.answer("/containers/node/stats", 200, "{\"memory_stats\":{\"usage\":52428800}}\n");
            fake.on(
                    "/containers/node/json",
                    call -> FakeEngine.send(call, 200, container.formatted(limit.get())));
            fake.on(
                    "/containers/node/update",
                    call -> {
                        limit.set(
                                JsonMapper.shared()
                                        .readTree(call.getRequestBody())
                                        .path("Memory")
                                        .asLong());
                        FakeEngine.send(call, 200, "{}");
                    });
            Pod pod =
                    new Pod("n1", "net", "node", "data", "", "", 0, false, null, null, null, null);

            FaultOutcome outcome = new Quotas(engine, pod, 400L << 20).limitMemory(1, 10L << 20);

            assertThat(outcome.status()).as("%s", outcome).isEqualTo(FaultOutcome.Status.INSTALLED);
            assertThat(limit).hasValue(60L << 20);
        }
    }
}
