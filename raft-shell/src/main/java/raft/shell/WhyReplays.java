package raft.shell;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.ShortPath;
import raft.harness.explain.why.Diagnosis;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.NodeImplementation;
import raft.harness.search.CampaignFolder;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.travel.JourneyFile;
import raft.shell.command.CommandExecution;
import raft.shell.command.Consent;
import raft.shell.command.ExitStatus;
import raft.shell.history.Histories;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.repl.LineWords;
import raft.shell.test.SimReplayCommand;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * The part of {@code ./raft why} that repeats a simulated run. It explains a violation only if the
 * replay has the digest of the original.
 */
final class WhyReplays {

    private final Histories histories;
    private final Consent consent;

    /** The exit status of 'sim replay', and whether its run differed from the original. */
    private record Replayed(int status, boolean wasOtherRun, @Nullable DiagnosedRun explained) {}

    WhyReplays(Histories histories, Consent consent) {
        this.histories = histories;
        this.consent = consent;
    }

    /** Explains a failure of 'raft search', which saves no history. */
    int ofSearch(CampaignFolder.Found found) throws IOException {
        CampaignFolder.Failure failure = found.failure();
        Path file = found.scenarioInsteadOfSeed();
        Showed scenario = file == null ? Showed.NOTHING : ScenarioFile.showed(file);
        NodeImplementation nodes =
                file == null || scenario.nodes() != null ? scenario.nodes() : found.nodes();
        String repeat = failure.repeat();
        // A search of an earlier release names the options of that release.
        String line = repeat + (failure.explain().isEmpty() ? " --quiet" : "");
        if (file != null && nodes != null) {
            line = ShellWords.lab("sim replay ") + ShortPath.argument(file) + nodes.words();
            repeat = scenario.nodes() == null ? line : RepeatCommand.of(file);
        }
        Showed original = failure.showed();
        Path saved = found.folder().resolve("failures.jsonl");
        if (histories.json()) {
            return printJson(
                    original, failure.what(), repeat, diagnosis(line, original, saved, false));
        }
        consent.require(nodesOf(line, saved), saved);
        say("The newest violation is from 'raft search', seed " + failure.seed() + ".");
        Replayed replayed = replay(line + trust(), original);
        if (replayed.wasOtherRun) {
            histories.out().println();
            say("The search found:");
            say(failure.what());
        }
        return conclude(replayed, original, repeat);
    }

    /**
     * Returns the nodes that a saved command line names.
     *
     * @throws UsageException if it is any other command than 'sim replay'
     */
    private NodeImplementation nodesOf(String line, Path saved) {
        try (Session there = new Session(histories.root(), _ -> {})) {
            CommandLine parser = Main.commandLine(there);
            if (parser.parseArgs(words(line).toArray(String[]::new))
                                    .asCommandLineList()
                                    .getLast()
                                    .getCommand()
                            instanceof SimReplayCommand replay
                    && !words(line).stream().anyMatch(word -> word.startsWith(Consent.OPTION))) {
                return replay.nodes();
            }
        } catch (CommandLine.ParameterException | NoSuchElementException e) { // It is no command.
        }
        throw new UsageException(
                ShortPath.of(saved)
                        + " is damaged: '"
                        + line
                        + "' does not repeat a run; give a test case from its folder to 'why'");
    }

    private static List<String> words(String line) {
        List<String> words = LineWords.commands(line).getFirst();
        return words.subList(1, words.size());
    }

    /** Returns whether {@link #ofFile} can explain this file. */
    static boolean isRepeatable(Path file) {
        return ScenarioFile.isOne(file)
                || (ScenarioFile.hasField(file, "decisions") && JourneyFile.isOne(file));
    }

    /**
     * Explains a scenario or a saved session.
     *
     * @param given the user's options; without any, the file names the nodes
     */
    int ofFile(Path file, NodeImplementation given) throws IOException {
        Showed original = ScenarioFile.isOne(file) ? ScenarioFile.showed(file) : Showed.NOTHING;
        NodeImplementation nodes =
                given.words().isEmpty()
                        ? Objects.requireNonNullElse(original.nodes(), given)
                        : given;
        String line =
                ShellWords.lab("sim replay ") + ShellWords.quoted(file.toString()) + nodes.words();
        String repeat = given.words().isEmpty() ? RepeatCommand.of(file) : line;
        if (histories.json()) {
            return printJson(
                    original,
                    requirement(original),
                    repeat,
                    diagnosis(line, original, file, !given.words().isEmpty()));
        }
        if (given.words().isEmpty()) {
            consent.require(nodes, file);
        }

        return conclude(replay(line + trust(), original), original, repeat);
    }

    /** The replay may meet further files that name nodes. */
    private String trust() {
        return consent.isGiven() ? " " + Consent.OPTION : "";
    }

    private static String requirement(Showed original) {
        return original.rule().isEmpty() ? "" : Rules.named(original.rule()).requirement();
    }

    /** Returns null if the run may not or cannot be repeated. The saved facts need no replay. */
    private @Nullable Diagnosis diagnosis(
            String line, Showed original, Path saved, boolean namesNodes) {
        try {
            if (!namesNodes) {
                consent.require(nodesOf(line, saved), saved);
            }
        } catch (UsageException e) {
            return null;
        }
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        DiagnosedRun diagnosedRun = replay(line + trust(), original, nowhere, nowhere).explained;
        return diagnosedRun == null ? null : diagnosedRun.diagnosis();
    }

    private int printJson(
            Showed original, String explanation, String repeat, @Nullable Diagnosis diagnosis) {
        Outcome verdict =
                original.verdict().isEmpty() ? Outcome.UNKNOWN : Outcome.of(original.verdict());
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("verdict", verdict.label());
        object.put("explanation", explanation);
        List<String> names = original.rule().isEmpty() ? List.of() : List.of(original.rule());
        object.put("rules", names);
        object.put("ruleNames", names);
        object.put("repeat", repeat);
        if (diagnosis != null) {
            object.put("diagnosis", diagnosis);
        }
        if (original.digest() != null) {
            object.put("digest", original.digest());
        }
        histories.out().println(JsonMapper.shared().writeValueAsString(object));
        return verdict.exitStatus();
    }

    /** Runs a command line of 'sim replay'. */
    private Replayed replay(String line, Showed original) {
        return replay(line, original, histories.out(), histories.err());
    }

    private Replayed replay(String line, Showed original, PrintWriter out, PrintWriter err) {
        List<SimReplayCommand> ran = new ArrayList<>();
        try (Session there = new Session(histories.root(), _ -> {})) {
            CommandLine parser = Main.commandLine(there);
            CommandLine.IExecutionStrategy usual = parser.getExecutionStrategy();
            parser.setExecutionStrategy(parsed -> {
                if (parsed.asCommandLineList().getLast().getCommand()
                        instanceof SimReplayCommand replay) {
                    replay.explainOnly(original);
                    ran.add(replay);
                }
                return usual.execute(parsed);
            });
            int status = CommandExecution.run(parser, words(line), out, err);
            return new Replayed(
                    status,
                    ran.stream().anyMatch(SimReplayCommand::wasOtherRun),
                    ran.isEmpty() ? null : ran.getFirst().explained());
        }
    }

    /** Prints what follows from a replay, and returns the exit status. */
    private int conclude(Replayed replayed, Showed original, String repeat) {
        // The replay may pass, because the user may have fixed the program in the meantime.
        if (replayed.status != ExitStatus.VIOLATION) {
            return replayed.status;
        }
        if (replayed.explained == null
                && !requirement(original).isEmpty()
                && !Rules.speaksForItself(Rules.named(original.rule()))) {
            histories.out().println();
            say(requirement(original));
        }
        if (replayed.wasOtherRun) {
            histories.out().println();
            histories.out().println("The new run fails too. To explain that failure: " + repeat);
        } else {
            histories.out().println();
            histories.out().println("To repeat: " + repeat);
        }
        return replayed.status;
    }

    private void say(String sentence) {
        TextLines.wrap("", sentence, histories.width()).forEach(histories.out()::println);
    }
}
