package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.checker.EventLine;
import raft.checker.history.HistoryEvent;
import raft.harness.explain.report.Counterexample;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.Markdown;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.Diagnosis;
import raft.harness.search.kept.Anonymizer;
import raft.harness.search.kept.KeptFinding;
import raft.harness.support.files.ShellWords;
import raft.harness.support.text.Plural;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A finding as Markdown, for a reader who lacks the lab. All that nodes and users wrote stays text.
 */
final class FindingMarkdown {
    private static final int EVENTS_MAX = 30;

    private final SavedRun run;
    private final DiagnosedRun diagnosed;
    private final Diagnosis diagnosis;
    private final Anonymizer anonymizer;
    private final List<String> paragraphs = new ArrayList<>();

    FindingMarkdown(SavedRun run, DiagnosedRun diagnosed, Anonymizer anonymizer) {
        this.run = run;
        this.diagnosed = diagnosed;
        this.diagnosis = diagnosed.diagnosis();
        this.anonymizer = anonymizer;
    }

    /**
     * @param kept its file in the project, or null. Only that is in every clone
     */
    String text(@Nullable Path kept) throws IOException {
        paragraphs.add("# " + plain("Raft finding: " + KeptFinding.title(run, diagnosed)));
        whatHappened();
        versions();
        steps();
        operations();
        block(
                "Messages between the nodes",
                diagnosis.messages().stream()
                        .filter(Diagnosis.Message::isProof)
                        .map(one ->
                                "%s %s → %s %s%s"
                                        .formatted(
                                                Diagnosis.time(one.seconds()),
                                                one.from(),
                                                one.to(),
                                                one.content().isEmpty()
                                                        ? one.words()
                                                        : one.words() + "\n    " + one.content(),
                                                one.fate())));
        block(
                "What the nodes printed",
                Stream.concat(
                        diagnosis.exceptions().stream()
                                .filter(Diagnosis.Trace::isSuspicious)
                                .map(one -> one.origin() + ": " + one.words()),
                        diagnosis.output().stream()
                                .map(line ->
                                        Diagnosis.time(line.seconds())
                                                + " "
                                                + line.node()
                                                + " | "
                                                + line.words())));
        block(
                "Where to look (a guess, not a proof)",
                diagnosis.pointers().stream()
                        .limit(3)
                        .map(one -> one.place() + " " + one.reason()));
        if (kept == null) {
            block(
                    "The command, in the Raft lab (it needs the run's folder)",
                    Stream.of(run.parameters().repeat(), RepeatCommand.of(run))
                            .filter(command -> !command.isEmpty())
                            .distinct());
        } else {
            block("The command, in the Raft lab", Stream.of(RepeatCommand.of(kept)));
        }
        return String.join("\n\n", paragraphs);
    }

    private void whatHappened() {
        Diagnosis.WrongStep step = diagnosis.step();
        Stream.of(
                        diagnosis.words(),
                        step == null ? diagnosis.withoutStep() : step.title() + ". " + step.words(),
                        diagnosis.situation(),
                        step == null ? "" : step.requirement())
                .filter(words -> !words.isBlank())
                .map(words -> plain(words.strip()))
                .forEach(paragraphs::add);
    }

    private void versions() {
        RunParameters parameters = run.parameters();
        RunParameters.Source source = parameters.source();
        List<String> lines = new ArrayList<>();
        if (source != null) {
            lines.add("nodes: " + ShellWords.line(source.arguments()));
            if (!source.commit().isEmpty()) {
                lines.add("commit: " + source.commit());
            }
        }
        lines.addAll(parameters.versions());
        block("Versions", lines.stream());
    }

    private void steps() throws IOException {
        RunParameters parameters = run.parameters();
        List<String> steps =
                new ArrayList<>(
                        List.of(
                                "Start %s, and let clients read and write. Times count from their first request."
                                        .formatted(Plural.of(parameters.nodes(), "node"))));
        steps.addAll(FaultSteps.of(run));
        paragraphs.add("## Steps");
        paragraphs.add(
                IntStream.range(0, steps.size())
                        .mapToObj(index -> (index + 1) + ". " + plain(steps.get(index)))
                        .collect(Collectors.joining("\n")));
    }

    private void operations() {
        Counterexample example = diagnosed.example();
        List<HistoryEvent> events = example == null ? List.of() : example.events();
        block(
                "The operations that contradict each other",
                events.stream()
                        .skip(Math.max(0, events.size() - EVENTS_MAX))
                        .map(event -> EventLine.of(event, HistoryEvent.haveTimes(events))));
    }

    /** An indented block cannot be closed by its content, as a fence can. */
    private void block(String title, Stream<String> lines) {
        String text =
                lines.map(anonymizer::text)
                        .flatMap(String::lines)
                        .map(line -> "    " + line.replaceAll("\\p{Cntrl}", " "))
                        .collect(Collectors.joining("\n"));
        if (!text.isEmpty()) {
            paragraphs.add("## " + title);
            paragraphs.add(text);
        }
    }

    private String plain(String text) {
        return Markdown.plain(anonymizer.text(text));
    }
}
