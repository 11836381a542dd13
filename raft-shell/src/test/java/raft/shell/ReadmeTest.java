package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.real.netns.Namespaces;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the commands of the README and the examples of docs/programs.md as they are printed, on a
 * machine without Docker.
 */
@Tag("packaged")
final class ReadmeTest extends InAClone {
    private static final String FIRST = "./raft test";
    private static final String DOCTOR = "./raft doctor";

    private static final String STORE =
            "./raft test --bin examples/store.py --nodes 3 --time-limit 5s";
    private static final String RAFT = "./raft test --bin examples/raft.py --time-limit 10s";
    private static final String SEARCH = "./raft search --bin examples/raft.py --count 100";
    private static final String SOCKETS = "(cd examples/sockets && ../../raft test)";
    private static final String COPY = "cp -r examples/sockets my-raft && cd my-raft";
    private static final String BREAK = "sed -i.bak '/self.vote = sender/{n;d;}' node.py";
    private static final String FIND = "../raft search --fail-fast";
    private static final String DEBUG = "../raft replay --debug";
    private static final String KEEP = "../raft findings keep";
    private static final String GATE = "../raft replay raft-findings";
    private static final String FIX = "mv node.py.bak node.py && ../raft replay";

    /** It would run this test again. */
    private static final List<String> ONLY_PARSED = List.of("./raft dev verify");

    @Test
    void everyCommandOfTheReadmeIsInThisTest() throws IOException {
        Stream<String> printed =
                Pattern.compile("(?ms)^```\\w*$(.*?)^```$")
                        .matcher(Files.readString(CommandRun.HOME.resolve("README.md")))
                        .results()
                        .flatMap(block -> block.group(1).lines())
                        .filter(line -> line.contains("./raft"))
                        .map(line -> line.replaceAll("^\\$ | +# .*", ""));
        assertThat(printed.filter(line -> !ONLY_PARSED.contains(line)))
                .containsExactlyInAnyOrder(FIRST, FIND, DEBUG, KEEP, FIX, GATE);
        assertThat(CommandRun.HOME.resolve("README.md")).content().contains(COPY, BREAK);
        assertThat(CommandRun.HOME.resolve("docs/programs.md"))
                .content()
                .contains(STORE, RAFT, SEARCH);
    }

    @Test
    void theReadmeIsShort() throws IOException {
        assertThat(Files.readString(CommandRun.HOME.resolve("README.md")).split("\\s+", -1))
                .hasSizeLessThan(1_000);
    }

    @Test
    @Tag("slow")
    void theFirstTestIsValid() throws Exception {
        assertThat(run(FIRST, 0)).contains("5 simulated nodes", "VALID");
    }

    @Test
    @NeedsPrograms("python3")
    @Tag("slow")
    void nodesThatNeverTalkGiveAViolation() throws Exception {
        assertThat(run(STORE, 1)).contains("VIOLATION: the history is not linearizable");
    }

    @Test
    @NeedsPrograms("python3")
    @Tag("nightly")
    void theRaftInPythonIsValid() throws Exception {
        assertThat(run(RAFT, 0)).contains("VALID");
        assertThat(run(SEARCH, 0)).contains("100");
    }

    @Test
    @NeedsPrograms({"python3", "gcc"})
    @Tag("nightly") // RunCommandTest has shorter runs of this example.
    void theRaftWithSocketsIsValid() throws Exception {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        assertThat(run(SOCKETS, 0)).contains("VALID");
    }

    @Test
    @NeedsPrograms({"python3", "gcc"})
    @Tag("nightly") // DebuggerTest and ReplayTest have shorter runs of these steps.
    void theStoryEndsWithAConfirmedFix() throws Exception {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        assertThat(run(String.join(" && ", COPY, BREAK, FIND), 1))
                .contains("voted for", "datagram_received()");
        assertThat(run("cd my-raft && echo quit | script -qec '" + DEBUG + "' /dev/null", 0))
                .contains("datagram_received()", "(Pdb)");
        assertThat(run("cd my-raft && " + KEEP, 0)).contains("raft-findings/");
        assertThat(run("cd my-raft && " + GATE, 1)).contains("CAME BACK");
        assertThat(run("cd my-raft && " + FIX, 0)).contains("FIXED: node.py has changed");
        assertThat(run("cd my-raft && " + GATE, 0)).contains("FIXED");
    }

    @Test
    @Tag("slow")
    void doctorSaysThatDockerIsMissing() throws Exception {
        assertThat(run(DOCTOR, 255)).contains("no Docker daemon", "to fix: ");
    }
}
