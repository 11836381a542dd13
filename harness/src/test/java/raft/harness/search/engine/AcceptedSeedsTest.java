package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.explain.why.StaleReader;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchResult;
import raft.harness.search.TestSubjects;
import raft.harness.search.Transcript;
import raft.harness.search.kept.Acceptance;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.kept.Cause;
import raft.harness.search.kept.FaultNeed;
import raft.harness.search.kept.KeptFinding;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.kept.Violation;
import raft.harness.subject.Subject;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Accepts a planted bug of our own node, and searches again in the simulation. */
@Tag("slow")
final class AcceptedSeedsTest {
    private static final String NAME = "early-answer";

    private static Path failedRun;
    private static KeptFinding found;

    @TempDir private Path root;
    @TempDir private Path project;

    /** The node answers a write before it is committed, which every seed shows. */
    @BeforeAll
    static void findABug(@TempDir Path root, @TempDir Path project) throws Exception {
        SearchResult result = search(root, project, "C6", Duration.ofHours(1));
        failedRun = result.folder().distinctFindings().getFirst().evidence();
        found = KeptFinding.of(failedRun, project);
    }

    private KeptFindings kept() throws IOException {
        return kept(root, project);
    }

    private static KeptFindings kept(Path root, Path project) throws IOException {
        return KeptFindings.read(project.resolve(KeptFindings.FOLDER), root);
    }

    private void accept(KeptFinding finding, @Nullable String log) throws IOException {
        kept().write(NAME, finding.with(new Acceptance("open", log)));
    }

    private SearchResult search(String bug) throws Exception {
        return search(root, project, bug, Duration.ZERO);
    }

    private static SearchResult search(Path root, Path project, String bug, Duration shrinking)
            throws Exception {
        Subject subject =
                TestSubjects.ownNode(TestSubjects.plant(bug, project.resolve("bug.json")));
        var options = new SearchOptions.Builder(root);
        options.kept = kept(root, project);
        options.count = 2;
        options.time = Duration.ofSeconds(3);
        options.shrinking = shrinking;
        return Search.run(subject, options.build(subject), new Transcript(), new CommandRecord());
    }

    @Test
    void itPassesUntilItsFixAndThenComesBack() throws Exception {
        accept(found, null);
        SearchResult open = search("C6");
        assertThat(open.outcome()).isEqualTo(Outcome.VALID);
        assertThat(open.accepted()).extracting(AcceptedFinding::name).containsExactly(NAME);
        assertThat(open.totals().seedCount()).isGreaterThanOrEqualTo(2);

        assertThat(search("B1").unusedAcceptances()).isEqualTo(open.accepted());

        kept().noteFix(NAME);
        assertThat(search("C6").outcome()).isEqualTo(Outcome.VIOLATION);
    }

    @Test
    void itDoesNotCoverARunWithAnotherLogOrCause() throws Exception {
        accept(found, null);
        assertThat(kept().covering(failedRun)).isNotNull();

        accept(found, "words that no node logs");
        assertThat(kept().covering(failedRun)).isNull();

        accept(foundWith(new Cause("another rule", "", "", true), found.needs()), null);
        assertThat(kept().covering(failedRun)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"LEADER, true", "FOLLOWER, false"})
    void aReadAtAFollowerIsNotOneAtALeader(StaleReader reader, boolean isSame) {
        var atLeader =
                new KeptFinding(
                        "",
                        "",
                        null,
                        found.nodes(),
                        found.symptoms(),
                        found.cause(),
                        Set.of(StaleReader.LEADER),
                        found.needs(),
                        null,
                        found.scenario());
        var violation =
                new Violation(
                        failedRun,
                        found.nodes(),
                        found.symptoms(),
                        found.cause(),
                        Set.of(reader),
                        List.of());

        assertThat(atLeader.isDiagnosedIn(violation)).isEqualTo(isSame);
    }

    @ParameterizedTest
    @CsvSource({"leader, LEADER", "not-leader, FOLLOWER"})
    void anOlderFileGetsTheRoleAtWhichItsFaultsAim(String target, StaleReader expected)
            throws Exception {
        accept(found, null);
        var file = (ObjectNode) JsonMapper.shared().readTree(kept().file(NAME));
        file.put("schema", 1).remove(List.of("readers", "scenario"));
        ((ObjectNode) file.path("symptoms").path(0)).put("kind", "stale-read");
        file.putObject("plan")
                .putArray("faults")
                .addObject()
                .put("kind", "partition-one")
                .put("target", target);
        Files.writeString(kept().file(NAME), file.toString());

        assertThat(kept().named(NAME).readers()).containsExactly(expected);
    }

    @Test
    void itFailsIfTheFaultsDiffer() throws Exception {
        accept(foundWith(found.cause(), Set.of(FaultNeed.MAINTENANCE)), null);
        assertThat(search("C6").outcome()).isEqualTo(Outcome.VIOLATION);
    }

    @Test
    void itDoesNotCoverARunThatARegressionTestFitsAsWell() throws Exception {
        accept(found, null);
        kept().write("fixed-before", found);

        assertThat(kept().covering(failedRun)).isNull();
    }

    private KeptFinding foundWith(Cause cause, Set<FaultNeed> needs) {
        return new KeptFinding(
                found.title(),
                found.words(),
                null,
                found.nodes(),
                found.symptoms(),
                cause,
                found.readers(),
                new TreeSet<>(needs),
                found.plan(),
                found.scenario());
    }

    @Test
    void aDamagedFileIsNamed() throws Exception {
        accept(found, null);
        Path file = kept().file(NAME);
        Files.writeString(file, "<<<<<<< HEAD\n" + Files.readString(file));

        assertThatThrownBy(this::kept)
                .isInstanceOf(IOException.class)
                .hasMessageContaining(NAME + ".json");
    }
}
