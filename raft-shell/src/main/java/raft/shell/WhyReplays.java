package raft.shell;

import picocli.CommandLine;

import raft.harness.files.FileTools;
import raft.harness.files.ShellWords;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.NodeChoice;
import raft.harness.report.RunFiles;
import raft.harness.report.ShortPath;
import raft.harness.search.CampaignFolder;
import raft.harness.search.ScenarioFile;
import raft.harness.search.Showed;
import raft.harness.sim.travel.JourneyFile;
import raft.harness.sim.travel.Recorded;
import raft.harness.sim.travel.Story;
import raft.harness.sim.travel.Travel;
import raft.shell.command.Consent;
import raft.shell.command.Dialect;
import raft.shell.command.ExitStatus;
import raft.shell.history.Histories;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.repl.LineWords;
import raft.shell.test.SimReplayCommand;
import raft.shell.view.StoryView;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * The part of {@code ./raft why} that repeats a simulated run. It tells what led to a violation
 * only if the replay has the digest of the original.
 */
final class WhyReplays {
    private static final int STORY_LINES = 8;

    private final Histories histories;
    private final Consent consent;

    /** The exit status of 'sim replay', and whether its run differed from the original. */
    private record Replayed(int status, boolean wasOtherRun) {}

    WhyReplays(Histories histories, Consent consent) {
        this.histories = histories;
        this.consent = consent;
    }

    /** Explains a failure of 'sim run', which saves no history. */
    int ofSearch(CampaignFolder.Found found) throws IOException {
        CampaignFolder.Failure failure = found.failure();
        Path file = found.scenarioInsteadOfSeed();
        Showed scenario = file == null ? Showed.NOTHING : ScenarioFile.showed(file);
        NodeChoice nodes =
                file == null || scenario.nodes() != null ? scenario.nodes() : found.nodes();
        String repeat = failure.repeat();
        // A search of an earlier release names the options of that release.
        String line = repeat + (failure.explain().isEmpty() ? " --quiet" : "");
        if (file != null && nodes != null) {
            repeat = ShellWords.lab("sim replay ") + ShortPath.argument(file) + nodes.words();
            line = repeat;
        }
        Showed original = failure.showed();
        if (histories.json()) {
            return printJson(original, failure.what(), repeat);
        }
        Path saved = found.folder().resolve("failures.jsonl");
        consent.require(nodesOf(line, saved), saved);
        say("The newest violation is from 'sim run', seed " + failure.seed() + ". Repeating it:");
        histories.out().println(repeat);
        histories.out().println();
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
    private NodeChoice nodesOf(String line, Path saved) {
        try (Session there = new Session(histories.root(), _ -> {})) {
            var call = translated(there, line);
            if (call.parser()
                                    .parseArgs(call.words().toArray(String[]::new))
                                    .asCommandLineList()
                                    .getLast()
                                    .getCommand()
                            instanceof SimReplayCommand replay
                    && !call.words().stream().anyMatch(word -> word.startsWith(Consent.OPTION))) {
                return replay.nodes();
            }
        } catch (CommandLine.ParameterException | NoSuchElementException e) { // It is no command.
        }
        throw new UsageException(
                ShortPath.of(saved)
                        + " is damaged: '"
                        + line
                        + "' does not repeat a run; give a scenario of its folder to 'why'");
    }

    private static Dialect.Translation translated(Session session, String line) {
        List<String> words = LineWords.commands(line).getFirst();
        return Main.translated(session, words.subList(1, words.size()));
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
    int ofFile(Path file, NodeChoice given) throws IOException {
        Showed original = ScenarioFile.isOne(file) ? ScenarioFile.showed(file) : Showed.NOTHING;
        NodeChoice nodes =
                given.words().isEmpty()
                        ? Objects.requireNonNullElse(original.nodes(), given)
                        : given;
        String repeat =
                ShellWords.lab("sim replay ") + ShellWords.quoted(file.toString()) + nodes.words();
        if (histories.json()) {
            return printJson(original, requirement(original), repeat);
        }
        if (given.words().isEmpty()) {
            consent.require(nodes, file);
        }
        say("Repeating the saved run:");
        histories.out().println(repeat);
        histories.out().println();
        return conclude(replay(repeat + trust(), original), original, repeat);
    }

    /** The replay may meet further files that name nodes. */
    private String trust() {
        return consent.isGiven() ? " " + Consent.OPTION : "";
    }

    private static String requirement(Showed original) {
        return original.rule().isEmpty() ? "" : Rules.named(original.rule()).requirement();
    }

    private int printJson(Showed original, String explanation, String repeat) {
        Outcome verdict =
                original.verdict().isEmpty() ? Outcome.UNKNOWN : Outcome.of(original.verdict());
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("verdict", verdict.label());
        object.put("explanation", explanation);
        List<String> names = original.rule().isEmpty() ? List.of() : List.of(original.rule());
        object.put("rules", names);
        object.put("ruleNames", names);
        object.put("repeat", repeat);
        if (original.digest() != null) {
            object.put("digest", original.digest());
        }
        histories.out().println(JsonMapper.shared().writeValueAsString(object));
        return verdict.exitStatus();
    }

    /** Runs a command line of 'sim replay'. */
    private Replayed replay(String line, Showed original) {
        List<SimReplayCommand> ran = new ArrayList<>();
        try (Session there = new Session(histories.root(), _ -> {})) {
            var call = translated(there, line);
            CommandLine.IExecutionStrategy usual = call.parser().getExecutionStrategy();
            call.parser()
                    .setExecutionStrategy(
                            parsed -> {
                                if (parsed.asCommandLineList().getLast().getCommand()
                                        instanceof SimReplayCommand replay) {
                                    replay.explainOnly(original);
                                    ran.add(replay);
                                }
                                return usual.execute(parsed);
                            });
            int status = call.execute(histories.out(), histories.err());
            return new Replayed(status, ran.stream().anyMatch(SimReplayCommand::wasOtherRun));
        }
    }

    /** Prints what follows from a replay, and returns the exit status. */
    private int conclude(Replayed replayed, Showed original, String repeat) {
        // The replay may pass, because the user may have fixed the program in the meantime.
        if (replayed.status != ExitStatus.VIOLATION) {
            return replayed.status;
        }
        if (!requirement(original).isEmpty()
                && !Rules.speaksForItself(Rules.named(original.rule()))) {
            histories.out().println();
            say(requirement(original));
        }
        if (replayed.wasOtherRun) {
            histories.out().println();
            histories.out().println("The new run fails too. To explain that failure: " + repeat);
        }
        return replayed.status;
    }

    /**
     * Repeats a recorded run up to the violation, and tells how it came about.
     *
     * @return false if the run cannot be repeated
     */
    boolean printStory(RunFiles files) throws IOException, InterruptedException {
        Path scenario = files.folder().resolve(ScenarioFile.NAME);
        Showed original = Files.exists(scenario) ? ScenarioFile.showed(scenario) : Showed.NOTHING;
        NodeChoice nodes = original.nodes();
        if (original.digest() == null
                || nodes == null
                || !Session.canCheck(ScenarioFile.read(scenario).workload())) {
            return false;
        }
        String refusal = consent.refusal(nodes, scenario);
        if (!refusal.isEmpty()) {
            histories.out().println();
            say("To tell how it came about, the lab must repeat the run. " + refusal + ".");
            return false;
        }
        // Loading a run records it again, so use a temporary folder.
        Path folder = Files.createTempDirectory("raft-why");
        try (Session there = new Session(folder, _ -> {})) {
            var _ =
                    run(
                            there,
                            ShellWords.split(
                                            "load "
                                                    + ShellWords.quoted(scenario.toString())
                                                    + nodes.words())
                                    .toArray(String[]::new));
            Recorded replay =
                    there.clusterOrNull() == null ? null : there.cluster().travel(Travel::original);
            if (replay == null) {
                return false;
            }
            String difference = original.difference(replay.result(), nodes);
            if (!difference.isEmpty()) {
                histories.out().println();
                say("The lab cannot tell how it came about. " + difference);
                return false;
            }
            if (run(there, "goto", "violation") != ExitStatus.VALID) {
                return false;
            }
            List<Story.Line> story =
                    there.cluster().travel(travel -> Story.ofViolation(travel, STORY_LINES));
            histories.out().println();
            histories.out().println("How it came about, newest first:");
            StoryView.lines(story, histories.width()).forEach(histories.out()::println);
            histories.out().println();
            say("To explore this run, start './raft' and type:");
            histories.out().println("  load " + ShortPath.argument(files.folder()));
            return true;
        } finally {
            FileTools.deleteTree(folder);
        }
    }

    private int run(Session there, String... words) {
        CommandLine verbs = Verbs.commandLine(there, words[0]);
        verbs.setOut(new PrintWriter(Writer.nullWriter()));
        verbs.setErr(histories.err());
        return verbs.execute(words);
    }

    private void say(String sentence) {
        TextLines.wrap("", sentence, histories.width()).forEach(histories.out()::println);
    }
}
