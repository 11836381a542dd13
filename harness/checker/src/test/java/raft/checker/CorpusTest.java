package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryReader;
import raft.checker.model.Model;
import raft.checker.model.Models;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks each history in histories/corpus twice: as a whole and event by event. Also tests the
 * explanations of the violations.
 */
class CorpusTest {
    private static final Path FOLDER = Path.of("../../histories/corpus");

    @TestFactory
    Stream<DynamicTest> good() throws IOException {
        return files("good").map(f -> DynamicTest.dynamicTest(f.toString(), () -> fits(f)));
    }

    @TestFactory
    Stream<DynamicTest> bad() throws IOException {
        return files("bad").map(f -> DynamicTest.dynamicTest(f.toString(), () -> fails(f)));
    }

    /**
     * A violation from a test run has a description in a .md file. The description must still match
     * the history.
     */
    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> explanation() throws IOException {
        List<Path> found = files("bad").filter(file -> Files.exists(beside(file, ".md"))).toList();
        assertThat(found.stream().filter(f -> f.getFileName().toString().startsWith("docker-")))
                .as("violations that were found in Docker runs")
                .hasSizeGreaterThanOrEqualTo(3);
        return found.stream().map(f -> DynamicTest.dynamicTest(f.toString(), () -> isStillTrue(f)));
    }

    private static void isStillTrue(Path file) throws IOException {
        History history = HistoryReader.read(file);
        String words = Files.readString(beside(file, ".md"));
        Verdict verdict =
                Checker.check(history, Models.named(history.header().model()), Budget.DEFAULT);
        assertThat(verdict).isInstanceOf(Verdict.Violation.class);
        Verdict.Explanation why = ((Verdict.Violation) verdict).explanation();
        HistoryEvent last = why.events().getLast();
        // Process numbers in the corpus may differ from those in the description.
        assertThat(words)
                .as("the operation that nothing can explain")
                .containsPattern(
                        last.f()
                                + " "
                                + last.index()
                                + "|"
                                + last.f()
                                + " by process \\d+ \\(event \\d+\\) returned "
                                + Pattern.quote(last.value().toString()));
        assertThat(words)
                .contains("* seed: ", "* to run it again: `./raft test")
                .containsPattern("\\* (planted bug|mutant): ");
        boolean docker = file.getFileName().toString().startsWith("docker-");
        assertThat(words).contains("* cluster: " + (docker ? "docker" : "sim"));
    }

    /** ORIGIN.md must say where each history comes from. */
    @Test
    void everyFileIsNamed() throws IOException {
        String origin = Files.readString(FOLDER.resolve("ORIGIN.md"));
        for (String verdict : List.of("good", "bad")) {
            try (Stream<Path> files = Files.list(FOLDER.resolve(verdict))) {
                for (Path file : files.toList()) {
                    String name = file.getFileName().toString().replaceFirst("\\..*", "");
                    assertThat(origin).contains("| " + verdict + "/" + name + " |");
                }
            }
        }
    }

    private static Path beside(Path file, String ending) {
        String name = file.getFileName().toString();
        return file.resolveSibling(name.replace(".jsonl", ending));
    }

    private static Stream<Path> files(String verdict) throws IOException {
        try (Stream<Path> found = Files.list(FOLDER.resolve(verdict))) {
            List<Path> files = found.filter(f -> f.toString().endsWith(".jsonl")).sorted().toList();
            assertThat(files).isNotEmpty();
            return files.stream();
        }
    }

    private static void fits(Path file) throws IOException {
        History history = HistoryReader.read(file);
        Model model = Models.named(history.header().model());
        Checker.Linearization found = Checker.linearize(history, model, Budget.DEFAULT);
        assertThat(found.verdict()).isInstanceOf(Verdict.Valid.class);
        assertThat(live(history, model)).isInstanceOf(Verdict.Valid.class);
    }

    private static void fails(Path file) throws IOException {
        History history = HistoryReader.read(file);
        Model model = Models.named(history.header().model());
        Verdict verdict = Checker.check(history, model, Budget.DEFAULT);
        assertThat(verdict).isInstanceOf(Verdict.Violation.class);
        Verdict.Explanation why = ((Verdict.Violation) verdict).explanation();
        assertThat(why.summary()).containsPattern("process|Key");
        assertThat(why.events()).isNotEmpty();
        Verdict live = live(history, model);
        if (Files.exists(beside(file, ".md"))) {
            // A history with a description is from a real run. It may have so many open operations
            // that the live checker gives up.
            assertThat(live).isNotInstanceOf(Verdict.Valid.class);
        } else {
            assertThat(live).isInstanceOf(Verdict.Violation.class);
        }
    }

    private static Verdict live(History history, Model model) {
        var live = new LiveChecker(model, Budget.DEFAULT.memoryBytes());
        for (HistoryEvent event : history.events()) {
            live.add(event);
        }
        return live.finish();
    }
}
