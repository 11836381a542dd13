package raft.shell.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.harness.cluster.HistoryEventFactory;
import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

final class HostFaultsTest {
    @TempDir private Path folder;

    @Test
    void aFaultIsActiveFromItsRequestUntilAWholeLineHealsIt() throws IOException {
        Path file = folder.resolve("history.jsonl");
        List<String> warnings = new ArrayList<>();
        HostFaults faults = new HostFaults(folder, warnings::add);
        assertThat(faults.read()).isEmpty();
        var header = new HistoryHeader(HistoryHeader.SCHEMA, "r1", "register", "", List.of(), 1);
        var kill = new ActiveFault(4, "kill-leader", new FaultAction.Kill(List.of("n1")));
        var events = new HistoryEventFactory();
        try (HistoryWriter writer = new HistoryWriter(file, header)) {
            writer.append(events.faultAsked(kill, true, 1_100_900_000));
        }
        String healed = HistoryWriter.line(events.faultAsked(kill, false, 1_200_000_000));
        Files.writeString(file, healed.substring(0, 30), StandardOpenOption.APPEND);

        FaultSpan asked = faults.read().getFirst();

        assertThat(asked.isActiveAt(Long.MAX_VALUE)).isTrue();
        assertThat(asked.effect().holds("n1")).isEqualTo("killed");
        assertThat(new RecordedFault(asked, null, null).line())
                .isEqualTo("fault 4: kill-leader, since 1.100 s, not proven yet");

        Files.writeString(file, healed.substring(30) + "\n", StandardOpenOption.APPEND);

        assertThat(faults.read().getFirst().isActiveAt(Long.MAX_VALUE)).isFalse();
        assertThat(warnings).isEmpty();
    }
}
