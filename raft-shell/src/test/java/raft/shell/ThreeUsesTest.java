package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;

/** Tries the shell, a search, a night and a check once each, as a user starts them. */
@Tag("packaged")
final class ThreeUsesTest extends InAClone {
    @Test
    void aScriptBreaksAClusterThatThenRecovers() throws Exception {
        Files.writeString(
                clone.resolve("script.raft"),
                """
                up sim --nodes 3 --seed 11
                put x before
                partition leader
                wait term>=2
                wait 1s
                put x after
                heal
                wait 1s
                get x
                check
                """);

        assertThat(run("./raft shell -f script.raft", 0))
                .containsPattern("ok +\"?after")
                .contains("valid");
    }

    @Test
    @Tag("slow")
    void aSearchInTheSimulatorFindsNothing() throws Exception {
        assertThat(run("./raft search --cluster sim --count 3", 0))
                .contains("no violation in 3 runs");
    }

    @Test
    @Tag("slow")
    void aShortNightLeavesItsPageAndItsResultForCi() throws Exception {
        String night =
                "./raft nightly --cluster sim --rounds 1 --canary none --workload register"
                        + " --faults partition --nodes 3 --time-limit 10s --seed 1";

        assertThat(run(night, 0)).contains("1 of 1 combinations tested; 0 new failures");
        assertThat(run("cat histories/nightly/2*/junit.xml", 0))
                .contains("<testcase", "failures=\"0\"", "errors=\"0\"");
        assertThat(run("cat histories/nightly/2*/index.html", 0)).contains("register", "partition");
    }

    @Test
    void aRecordedStaleReadIsAViolation() throws Exception {
        Files.copy(
                CommandRun.HOME.resolve("histories/corpus/bad/stale-read.jsonl"),
                clone.resolve("history.jsonl"));

        assertThat(run("./raft check history.jsonl", 1))
                .contains("history.jsonl: violation", "Stale read: process 1 returned 1");
    }
}
