package raft.shell.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.shell.Verbs;
import raft.shell.live.Session;
import raft.shell.repl.Engine;
import raft.shell.watch.Snapshot.Event;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;

final class ReaderTest {
    /** The rows for events on a terminal of 24 rows, with three nodes. */
    private static final int ROWS = 12;

    @TempDir private Path folder;

    private static List<String> milestones(Reader reader) throws Exception {
        return LatestEvents.chosen(reader.read().events(), ROWS).stream()
                .filter(Event::isMilestone)
                .map(event -> event.words().replaceAll("n\\d ?| in term.*|, proven at .* s", ""))
                .toList();
    }

    @Test
    @Tag("slow")
    void faultsAndElectionsStayOnTheScreenUntilTheUserGoesBack() throws Exception {
        try (Session session = new Session(folder, _ -> {})) {
            PrintWriter nowhere = new PrintWriter(new StringWriter());
            Engine engine = Verbs.engine(session, nowhere, nowhere);
            String faults = "partition leader; wait 2s; heal; wait 1s; kill leader; wait 2s";
            assertThat(engine.line("up sim --nodes 3 --seed 7; " + faults)).isZero();
            assertThat(engine.line("workload register --rate 500; wait 2s")).isZero();
            Reader reader = new Reader(session.cluster());

            assertThat(milestones(reader))
                    .containsExactly(
                            "became leader",
                            "injected: partition leader (#1)",
                            "became leader",
                            "healed: partition leader (#1)",
                            "injected: kill (#2)",
                            "became leader");

            assertThat(engine.line("goto 0; wait leader")).isZero();
            assertThat(milestones(reader)).containsExactly("became leader");
        }
    }
}
