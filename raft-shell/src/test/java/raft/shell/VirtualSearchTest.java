package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tests the search in virtual time, and the faults that it brings. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class VirtualSearchTest extends ThreadsProject {
    private static final String SYNC = "            os.fsync(self.file.fileno())";
    private static final String NO_SYNC = "            pass  # No sync.";

    private String play(int status, String time, String faults) throws Exception {
        Files.writeString(
                project.resolve("plan.json"),
                "{\"schema\": 9, \"storm\": true, \"electionMillis\": 500, \"faults\": [%s]}"
                        .formatted(faults));
        return run(status, "test --seed 1 --plan plan.json " + time);
    }

    @Test
    @Tag("nightly")
    void aPassWithoutAKnownChangeIsInconclusive(@TempDir Path elsewhere) throws Exception {
        Path luck = elsewhere.resolve("luck");
        edit(SYNC, "            if os.path.exists('%s'): os.fsync(self.file)".formatted(luck));
        run(1, "search --virtual-time --fail-fast --no-shrink --faults disk-lost-writes-all");
        Files.createFile(luck);
        assertThat(run(2, "replay --budget 8s"))
                .contains("DIVERGED", "This replay is not the original run");
    }

    @Test
    @Tag("nightly")
    void aShrunkPlanIsComparedWithTheRunsBeforeTheFix() throws Exception {
        edit(SYNC, NO_SYNC);
        assertThat(run(1, "search --virtual-time --fail-fast"))
                .contains("With other seeds, it failed in");
        run(1, "replay");
        edit(NO_SYNC, SYNC);
        assertThat(run(0, "replay"))
                .containsPattern(
                        "failed in [1-9]\\d* of \\d+ runs before, and on 0 of \\d+ occasions now");
    }

    /** The replay has another date at first. */
    @ParameterizedTest
    @Tag("nightly")
    @CsvSource({
        "2.8e9, Only virtual time has shown this: the same schedule passed",
        "0, also fails in real time"
    })
    void aCrashIsAlsoPlayedInRealTime(String lastSecond, String words) throws Exception {
        edit(
                MAIN,
                MAIN
                        + "    assert time.time() < %s or not os.path.exists('ran')\n"
                                .formatted(lastSecond)
                        + "    open('ran', 'w').close()\n");
        variables = List.of("RAFT_DATE=2060-01-01");
        assertThat(run(1, "search --virtual-time --fail-fast --faults kill")).contains(words);
        assertThat(run(1, "why")).contains(words);
        variables = List.of();
        assertThat(run(1, "replay")).contains("CAME BACK", SAME);
    }

    @Test
    void aProgramThatTheSchedulerRefusesIsSearchedInRealTime() throws Exception {
        edit(MAIN, MAIN + "    import ctypes; ctypes.CDLL(None).signalfd(-1, bytes(128), 0)\n");
        assertThat(run(0, "search --count 1 --time-limit 1s"))
                .contains("the search uses real time", "No violation");
    }

    /** With a small budget, a slow machine would not make the trial a second time. */
    @Test
    @Tag("nightly")
    void aProgramThatDoesNotRepeatIsSearchedInRealTime() throws Exception {
        edit(MAIN, MAIN + "    random.seed(open('/proc/interrupts').read() + sys.argv[1])\n");
        assertThat(run(0, "search --count 1 --time-limit 1s --budget 1h"))
                .contains("the search uses real time", "The first different");
    }

    /** Only a crash between these two syncs leaves the folder behind. */
    @ParameterizedTest
    @CsvSource({"--virtual-time, 3", "--no-virtual-time, 2"})
    void aCrashPointLiesBetweenTwoSyncs(String time, int step) throws Exception {
        String method = "def save_state(self, term: int, voted_for: int | None) -> None:\n";
        edit(
                method,
                method
                        + "        os.fsync(self.file); os.mkdir('a'); os.fsync(self.file);"
                        + " os.rmdir('a')\n");
        edit(MAIN, MAIN + "    assert not os.path.exists('a'), 'half saved'\n");
        String faults =
"""
{"id": 1, "kind": "partition-leader-alone", "startMillis": 1000, "endMillis": 1001, "until": "fault 3 started"},
{"id": 2, "kind": "partition-one", "unlike": [1], "startMillis": 1000, "endMillis": 1001, "trigger": "fault 1 started", "until": "fault 4 started"},
{"id": 3, "kind": "disk-hang", "like": [2], "startMillis": 1000, "endMillis": 1001, "trigger": "100 ms after fault 2 started", "until": "fault 4 started", "parameters": {"step": %d}},
{"id": 4, "kind": "kill-one", "like": [2], "startMillis": 1000, "endMillis": 1001, "trigger": "fault 3 started", "until": "fault 3 ended"}
"""
                        .formatted(step);
        assertThat(play(1, time, faults)).contains("half saved");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--virtual-time", "--no-virtual-time"})
    void aResetLosesTheMessageThatHasTriggeredIt(String time) throws Exception {
        String call = "        reply = peer.rpc.call(request)\n";
        edit(
                call,
                "        began = time.monotonic()\n"
                        + call
                        + "        if reply is None and request['entries'] and time.monotonic() <"
                        + " began + RPC_TIMEOUT: print('lost entries', flush=True)\n");
        play(
                0,
                time,
"""
{"id": 1, "kind": "partition-reset", "target": "receiver", "startMillis": 2000, "endMillis": 2001, "trigger": "entries"}
""");
        try (Stream<Path> nodes = Files.list(project.resolve("histories/latest/nodes"))) {
            assertThat(nodes)
                    .anySatisfy(node ->
                            assertThat(node.resolve("node.log"))
                                    .content()
                                    .contains("lost entries"));
        }
    }

    @Test
    void aCrashAfterAFloodOfOutputHasItsCauseAndItsTime() throws Exception {
        edit(
                MAIN,
                MAIN
                        + "    threading.Timer(2, lambda: (os.write(1, bytes(3_000_000)),"
                        + " os.write(1, b'\\npanic: flooded\\n'), os._exit(2))).start()\n");
        String lateFault =
                """
                {"id": 1, "kind": "partition-one", "order": ["n3", "n2", "n1"], "startMillis": 3000, "endMillis": 3001}
                """;

        assertThat(play(1, "--virtual-time", lateFault))
                .contains("panic: flooded", "the limit of output is 2 MB, but n1 printed")
                .doesNotContain("at -");
        assertThat(Files.size(project.resolve("histories/latest/nodes/n1/node.log")))
                .isLessThanOrEqualTo(2 << 20);
    }

    @Test
    void aCrashPointWaitsForBackgroundWorkAndAFailedWriteMayEndANode() throws Exception {
        edit(
                MAIN,
                MAIN
                        + "    assert not os.path.exists('a'), 'half saved'\n"
                        + "    threading.Timer(2, lambda: (os.mkdir('a'),"
                        + " os.rmdir('a'))).start()\n");
        String faults =
                """
                {"id": 1, "kind": "disk-writes-fail", "order": ["n3", "n2", "n1"], "startMillis": 100, "endMillis": 101},
                {"id": 2, "kind": "disk-hang-background", "like": [1], "startMillis": 100, "endMillis": 101,
                 "trigger": "fault 1 ended", "until": "fault 3 started", "parameters": {"step": 2}},
                {"id": 3, "kind": "kill-one", "like": [1], "startMillis": 100, "endMillis": 101,
                 "trigger": "fault 2 started", "until": "fault 2 ended"}
                """;
        assertThat(play(1, "--virtual-time", faults)).contains("half saved");
        assertThat(project.resolve("histories/latest/nodes/n3/node.log"))
                .content()
                .contains("cannot write");
    }

    @Test
    @Tag("nightly")
    void aSeedAndACountRepeatTheSearch() throws Exception {
        String search = "search --virtual-time --seed 3 --count 4 --output json";
        List<String> situations = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            CommandRun searched = start(search);
            assertThat(searched.awaitEnd()).as(searched.said()).isZero();
            // The fields before it and the progress lines have wall-clock times.
            situations.add(searched.out().replaceAll(".*\"provenFaults\"", ""));
        }
        assertThat(situations.getFirst()).contains("situations").isEqualTo(situations.getLast());
    }

    /** The lock is free for a moment, and no call lies in between. */
    @Test
    void heldThreadsGetBetweenTwoLocks() throws Exception {
        String append = "            self.append(command)\n";
        edit(
                append,
                "        with self.lock:\n"
                        + "            assert index == self.last_index() + 1, 'overtaken'\n"
                        + append);
        String test = "test --virtual-time --seed 1 --time-limit 20s --fault-length 4s --faults ";
        Commands.Ended calm = ended(test + "none");
        assertThat(calm.status()).as(calm.said()).isIn(0, 2);
        assertThat(run(1, test + "pause-threads --test-count 5")).contains("overtaken");
    }

    @Test
    @Tag("nightly")
    void aBareMajorityMustServeReads() throws Exception {
        edit("confirmed >= self.majority", "confirmed > len(self.peers)");
        assertThat(
                        play(
                                1,
                                "--virtual-time",
"""
{"id": 1, "kind": "partition-bare-majority", "target": "not-leader", "startMillis": 1000, "endMillis": 1001, "clients": "probe"}
"""))
                .contains("accepted a write, but served no read");
    }
}
