package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * The results of a replay in each execution mode, for an unchanged, a harmlessly changed and a
 * fixed program.
 */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class ReplayResultsTest extends ThreadsProject {

    private static final String MAJORITY = "len(nodes) // 2 + 1";
    private static final String CONFIRMED = "confirmed >= self.majority";
    private static final String TEST =
            "test --seed 1 --faults partition-leader-alone --rate 40 --concurrency 14 --timeout"
                    + " 200ms --time-limit 3s --no-self-test";

    /** The command that finds a bug, for each mode. */
    enum Origin {
        SIMULATED_TEST(
                "test --bin ./node.py --nodes 3 --seed 1 --faults partition-leader-alone"
                        + " --time-limit 3s --rate 40"),
        SCHEDULED_TEST(TEST + " --virtual-time"),
        REAL_TEST(TEST + " --test-count 5"),
        SIMULATED_SEARCH("search --bin ./node.py --fail-fast"),
        SCHEDULED_SEARCH("search --fail-fast --faults partition --virtual-time"),
        REAL_SEARCH("search --fail-fast --faults partition --no-virtual-time");

        final String command;

        Origin(String command) {
            this.command = command;
        }
    }

    @Test
    @Tag("nightly")
    void theFailureOfATestInVirtualTimeComesBackUntilItIsFixed() throws Exception {
        check(Origin.SCHEDULED_TEST);
    }

    @ParameterizedTest
    @Tag("nightly")
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SCHEDULED_TEST")
    void anyOtherFindingComesBackUntilItIsFixed(Origin origin) throws Exception {
        check(origin);
    }

    private void check(Origin origin) throws Exception {
        boolean isBin = origin.command.contains("--bin");
        if (isBin) {
            Files.copy(
                    CommandRun.HOME.resolve("examples/raft.py"),
                    project.resolve("node.py"),
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        String right = isBin ? MAJORITY : CONFIRMED;
        String wrong = isBin ? "(1 + 0)" : "confirmed >= 0";
        edit(right, wrong);
        run(1, origin.command);
        Path found = project.resolve("histories/latest").toRealPath();

        JsonNode unchanged = replay(1, found);
        assertThat(unchanged.get("result").asString()).isEqualTo("came-back");
        assertThat(unchanged.at("/replay/program").asString()).isEqualTo("unchanged");
        assertThat(unchanged.at("/replay/sameRun").asBoolean(false))
                .isEqualTo(!origin.name().startsWith("REAL"));

        Files.writeString(
                project.resolve("node.py"), "# A harmless change.\n", StandardOpenOption.APPEND);
        JsonNode harmless = replay(1, found);
        assertThat(harmless.get("result").asString()).isEqualTo("came-back");
        assertThat(harmless.at("/replay/changed")).hasToString("[\"node.py\"]");

        edit(wrong, right);
        countAsFrequent(found);
        CommandRun fixed = start("replay", found.toString());
        assertThat(fixed.awaitEnd(CommandRun.SEARCH_MINUTES)).as(fixed.said()).isZero();
        assertThat(fixed.out().lines().toList().getLast())
                .as(fixed.said())
                .startsWith("FIXED: node.py has changed");
        assertThat(fixed.out()).doesNotContainPattern("storm|fault schedule|schedule \\d|VALID");
    }

    private JsonNode replay(int status, Path run) throws Exception {
        CommandRun command = start("replay --output json", run.toString());
        assertThat(command.awaitEnd(CommandRun.SEARCH_MINUTES))
                .as(command.said())
                .isEqualTo(status);
        return JsonMapper.shared().readTree(command.out());
    }
}
