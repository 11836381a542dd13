package raft.shell;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchOptions;
import raft.harness.search.SeedScenarios;
import raft.harness.search.replay.RepeatedTestCase;
import raft.harness.subject.Subject;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.RecordedReplay;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;
import raft.shell.command.Consent;
import raft.shell.command.ExitStatus;
import raft.shell.history.Histories;
import raft.shell.live.UsageException;
import raft.shell.subject.SavedSubject;
import raft.shell.view.ExplanationView;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The part of {@code ./raft why} for a failure in the simulator that has saved no history. It
 * repeats the run, and explains it only if that has the events of the original.
 */
final class TestCaseExplainer {
    private final Histories histories;
    private final Consent consent;

    /**
     * What to repeat.
     *
     * @param words what the search has found, or "" for a file
     * @param repeat the command for the user
     */
    private record Failure(Showed original, String words, String repeat, Source source) {}

    /** Finds the run and its nodes. That may ask the user, and start a program. */
    @FunctionalInterface
    private interface Source {
        Played play() throws IOException, InterruptedException;
    }

    /**
     * @param difference how it differs from the original, or ""
     * @param diagnosed null if it has passed, or is another run
     */
    private record Played(
            SimRun.Result result, String difference, @Nullable DiagnosedRun diagnosed) {}

    TestCaseExplainer(Histories histories, Consent consent) {
        this.histories = histories;
        this.consent = consent;
    }

    /**
     * @param given replaces the nodes that the file names, unless it is null
     */
    int ofFile(Path file, @Nullable NodeImplementation given)
            throws IOException, InterruptedException {
        SavedFailure saved = SavedFailure.ofScenario(file);
        return explain(
                new Failure(
                        saved.showed(),
                        "",
                        RepeatCommand.of(file) + (given == null ? "" : given.words()),
                        () ->
                                play(
                                        saved,
                                        SavedSubject.inSimulator(
                                                SavedSubject.of(saved, given, consent)))));
    }

    int ofSearch(CampaignFolder.Found found) throws IOException, InterruptedException {
        CampaignFolder.Failure failure = found.failure();
        if (!histories.json()) {
            say("The newest violation is from 'raft search', seed " + failure.seed() + ".");
        }
        Path file = found.testCase();
        if (file == null) {
            return explain(ofSeed(found));
        }
        SavedFailure saved = SavedFailure.ofScenario(file);
        NodeImplementation unsaved = saved.showed().nodes() == null ? found.nodes() : null;
        return explain(
                new Failure(
                        failure.showed(),
                        failure.what(),
                        RepeatCommand.of(file) + (unsaved == null ? "" : unsaved.words()),
                        () ->
                                play(
                                        saved,
                                        SavedSubject.inSimulator(
                                                SavedSubject.of(saved, null, consent)))));
    }

    /** A search of 0.1.0 has saved only the seed of a failure. */
    private Failure ofSeed(CampaignFolder.Found found) throws IOException {
        CampaignFolder.Failure failure = found.failure();
        CampaignFolder.Parameters search = CampaignFolder.at(found.folder()).parameters();
        Source source =
                () -> {
                    consent.require(search.nodes(), found.folder().resolve(CampaignFolder.RECORD));
                    Subject subject = SavedSubject.inSimulator(SavedSubject.of(search.nodes()));
                    var options = new SearchOptions.Builder(histories.root());
                    options.time = Duration.ofSeconds(search.workSeconds());
                    options.workload = search.workload();
                    Scenario planned =
                            new SeedScenarios(subject, options.build(subject)).of(failure.seed());
                    return play(
                            SavedFailure.ofSeed(
                                    Seed.here(failure.seed()), planned, failure.showed()),
                            subject);
                };
        return new Failure(
                failure.showed(),
                failure.what(),
                ShellWords.lab("replay ") + search.seedArguments(failure.seed(), 0),
                source);
    }

    private static Played play(SavedFailure saved, Subject subject)
            throws IOException, InterruptedException {
        NodeCode code = subject.code();
        RepeatedTestCase repeated = RepeatedTestCase.of(saved, code);
        try (RecordedReplay recording = new RecordedReplay(code)) {
            SimRun.Result result = SimRun.run(repeated.scenario(), recording.code(), null);
            String difference = repeated.difference(result, subject.choice().simulatedNodes());
            return new Played(
                    result, difference, difference.isEmpty() ? recording.explain(result) : null);
        }
    }

    private int explain(Failure failure) throws IOException, InterruptedException {
        if (histories.json()) {
            return printJson(failure);
        }
        Played played = failure.source.play();
        if (!played.difference.isEmpty()) {
            say(played.difference);
        }
        if (!played.difference.isEmpty() && !failure.words.isEmpty()) {
            histories.out().println();
            say("The search found:");
            say(failure.words);
        }
        if (!played.result.failed() && failure.original.hasFailed()) {
            say("The failure does not show now, so there is nothing to explain.");
            printCommand("To check a fix: ", failure);
            return ExitStatus.UNKNOWN;
        }
        if (played.result.failed() && !played.difference.isEmpty()) {
            printCommand("The new run fails too. To explain that failure: ", failure);
            return ExitStatus.VIOLATION;
        }
        printRun(played);
        if (played.result.failed()) {
            printCommand("To repeat: ", failure);
        }
        return ExitStatus.of(played.result.judgment().outcome());
    }

    private void printRun(Played played) {
        SimRun.Result result = played.result;
        PrintWriter out = histories.out();
        if (result.messages() != null) {
            TextLines.wrapEach(result.messages().lines(), histories.width()).forEach(out::println);
        }
        out.printf(
                Locale.ROOT,
                "%s after %d events, %.3f simulated seconds, digest %016x%n",
                result.judgment().outcome().heading(),
                result.eventCount(),
                result.simulatedNanos() / 1e9,
                result.digest());
        Rule rule = result.judgment().rule();
        if (played.diagnosed == null) {
            result.judgment().words().lines().forEach(out::println);
            if (result.failed() && !Rules.speaksForItself(rule)) {
                say(rule.requirement());
            }
            return;
        }
        // The diagnosis shows the messages that a broken rule quotes in its other lines.
        result.judgment().words().lines().limit(rule.isOfHistory() ? 0 : 1).forEach(out::println);
        ExplanationView.lines(played.diagnosed, rule.isOfHistory(), List.of(), histories.width())
                .forEach(out::println);
    }

    private void printCommand(String heading, Failure failure) {
        histories.out().println();
        histories.out().println(heading + failure.repeat);
    }

    /** The saved facts need no replay, so only the diagnosis is missing if that is impossible. */
    private int printJson(Failure failure) throws InterruptedException {
        Showed original = failure.original;
        Outcome verdict =
                original.verdict().isEmpty() ? Outcome.UNKNOWN : Outcome.of(original.verdict());
        List<String> names = original.rule().isEmpty() ? List.of() : List.of(original.rule());
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("verdict", verdict.label());
        object.put(
                "explanation",
                failure.words.isEmpty() && !names.isEmpty()
                        ? Rules.named(original.rule()).requirement()
                        : failure.words);
        object.put("rules", names);
        object.put("ruleNames", names);
        object.put("repeat", failure.repeat);
        try {
            DiagnosedRun diagnosed = failure.source.play().diagnosed;
            if (diagnosed != null) {
                object.put("diagnosis", diagnosed.diagnosis());
            }
        } catch (IOException | UsageException e) {
            histories.err().println("raft: no diagnosis: " + e.getMessage());
        }
        if (original.digest() != null) {
            object.put("digest", original.digest());
        }
        histories.out().println(histories.toJson(object));
        return ExitStatus.of(verdict);
    }

    private void say(String sentence) {
        TextLines.wrap("", sentence, histories.width()).forEach(histories.out()::println);
    }
}
