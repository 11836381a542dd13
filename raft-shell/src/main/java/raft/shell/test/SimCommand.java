package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.checker.EventLine;
import raft.checker.Verdict;
import raft.checker.history.HistoryEvent;
import raft.harness.bin.ProgramRuns;
import raft.harness.files.ShellWords;
import raft.harness.judge.Outcome;
import raft.harness.plan.NodeChoice;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.run.PlantedBug;
import raft.harness.search.Divergence;
import raft.harness.search.Minimiser;
import raft.harness.search.Original;
import raft.harness.search.Reproduction;
import raft.harness.search.ScenarioFile;
import raft.harness.search.Score;
import raft.harness.search.SelfCheck;
import raft.harness.search.Showed;
import raft.harness.search.Shrunk;
import raft.harness.sim.NodeCode;
import raft.harness.sim.SimRun;
import raft.harness.sim.SimulatedCluster;
import raft.harness.sim.travel.Journey;
import raft.harness.sim.travel.JourneyFile;
import raft.harness.sim.travel.Moment;
import raft.harness.sim.travel.OtherRunException;
import raft.harness.sim.travel.Recorded;
import raft.harness.sim.travel.Reenactment;
import raft.harness.sim.travel.Story;
import raft.harness.subject.Simulated;
import raft.harness.subject.Subjects;
import raft.harness.workload.Workloads;
import raft.shell.command.Candidates;
import raft.shell.command.Consent;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.command.SecondsOption;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.subject.LabFiles;
import raft.shell.subject.ProgramOptions;
import raft.shell.timetravel.StoryView;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * {@code ./raft sim}: searches, replays and shrinks simulated runs, and counts the planted bugs
 * found.
 */
@Command(
        name = "sim",
        mixinStandardHelpOptions = true,
        header = "Search simulated runs for bugs; replay and shrink failures",
        description = "Search simulated runs for bugs. A seed always gives the same run.",
        footer = {"", "Examples:", "  ./raft sim run --count 1000", "  ./raft sim replay 42"},
        subcommands = {
            SimRunCommand.class,
            SimCommand.Replay.class,
            SimCommand.Shrink.class,
            SimCommand.ScoreBugs.class
        })
public final class SimCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "a command is missing: run, replay, shrink or score");
    }

    static NodeCode code(CommandSpec spec, @Nullable String bug) throws IOException {
        try {
            return Simulated.code(bug == null ? null : PlantedBug.named(bug), LabFiles.HERE);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the scenario of a seed or of a file. */
    private static Scenario scenario(
            CommandSpec spec, String word, long timeMillis, @Nullable String workload) {
        checkWorkload(spec, workload, false);
        Seed seed = Seed.parse(word);
        if (seed != null) {
            return scenario(seed.number(), timeMillis, workload);
        }
        if (workload != null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "the file already names its workload; leave --workload out");
        }
        try {
            return ScenarioFile.read(Path.of(word));
        } catch (IOException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    Files.exists(Path.of(word))
                            ? String.valueOf(e.getMessage())
                            : word + " is neither a seed nor a file",
                    e);
        }
    }

    /**
     * @param workload null to let the seed choose
     */
    public static Scenario scenario(long seed, long timeMillis, @Nullable String workload) {
        return workload == null
                ? Scenario.ofSeed(seed, timeMillis)
                : Scenario.ofSeed(seed, timeMillis, workload);
    }

    /**
     * @param forProgram whether a user's program runs the workload, and not our node
     */
    static void checkWorkload(CommandSpec spec, @Nullable String workload, boolean forProgram) {
        try {
            if (workload != null) {
                Workloads.parse(workload);
                String refusal = forProgram ? "" : Subjects.whyNotOurNode(workload);
                if (!refusal.isEmpty()) {
                    throw new IllegalArgumentException(refusal);
                }
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    public static void print(PrintWriter out, String line) {
        out.println(line);
        out.flush();
    }

    private static void note(PrintWriter out, String sentences) {
        if (!sentences.isEmpty()) {
            TextLines.wrap(
                            "",
                            sentences,
                            Integer.getInteger("raft.terminal.columns", Integer.MAX_VALUE))
                    .forEach(line -> print(out, line));
        }
    }

    /** The run to repeat: a seed with its settings, or a scenario file. */
    static final class Chosen implements InSession {
        @Parameters(
                paramLabel = "SEED|FILE",
                description =
                        "a seed, or a run's scenario.json; for any other file, give the same --bug"
                                + " or --bin as in the original run")
        String what = "";

        @Option(
                names = "--time-limit",
                paramLabel = "DURATION",
                converter = SecondsOption.class,
                defaultValue = "60",
                description = "with a seed: how long clients send requests (default: 60s)")
        int seconds;

        @Option(
                names = "--bug",
                paramLabel = "ID",
                completionCandidates = Candidates.Bugs.class,
                description =
                        "our node with a planted bug: an id such as L1, or a JSON file with your"
                                + " own bug (docs/runs.md)")
        @Nullable String bug;

        @Option(
                names = {"-w", "--workload"},
                paramLabel = "WORKLOAD[:K=V]",
                completionCandidates = Candidates.WorkloadNames.class,
                description = "what clients do (default: the seed chooses; with --bin: register)")
        @Nullable String workload;

        @Option(
                names = "--nodes",
                paramLabel = "N",
                description = "with a seed and --bin: cluster size (default: the seed chooses)")
        int nodes;

        @Mixin ProgramOptions programs = new ProgramOptions();

        private @Nullable ProgramRuns runs;
        private @Nullable Session session;

        @Override
        public void enter(Session entered) {
            session = entered;
        }

        /**
         * If the file is in a run's folder, uses that run's nodes, unless the user named others.
         */
        void useNodesOfItsRun(PrintWriter out, Consent consent) {
            String given = words();
            if (Files.isRegularFile(Path.of(what))) {
                bug = programs.useNodesOf(Path.of(what), bug, consent);
            }
            if (!words().equals(given)) {
                print(out, "using" + words() + ", as the recorded run did");
            }
        }

        /**
         * Returns the run to repeat, and says if a saved scenario stands in for the seed.
         *
         * @param known what the run showed; null to look that up
         */
        Original original(CommandSpec spec, @Nullable Showed known)
                throws IOException, InterruptedException {
            Seed seed = Seed.parse(what);
            Scenario scenario =
                    programs.isGiven() && seed != null
                            ? runs().scenario(
                                            seed.number(),
                                            nodes,
                                            seconds * 1000L,
                                            programs.workload(workload))
                            : SimCommand.scenario(spec, what, seconds * 1000L, workload);
            if (seed == null) {
                return Original.ofFile(Path.of(what));
            }
            Original original =
                    known != null
                            ? new Original(scenario, known, null, seed)
                            : Original.ofSeed(
                                    Home.histories(session),
                                    seed,
                                    scenario,
                                    programs.query(scenario, bug, workload, nodes));
            note(spec.commandLine().getOut(), original.substitution());
            return original;
        }

        NodeChoice nodeChoice() {
            return programs.with(bug);
        }

        NodeCode code(CommandSpec spec) throws IOException, InterruptedException {
            return programs.isGiven() ? runs().code() : SimCommand.code(spec, bug);
        }

        private ProgramRuns runs() throws IOException, InterruptedException {
            if (runs == null) {
                runs = programs.runs(bug);
            }
            return runs;
        }

        /**
         * Returns {@code --bug} and {@code --bin}, if given, for a command that repeats the run.
         */
        String words() {
            return nodeChoice().words();
        }
    }

    @Command(
            name = "replay",
            mixinStandardHelpOptions = true,
            description = "Repeat a run, and show what led to its failure",
            footer = {"Examples:", "  ./raft sim replay 42", "  ./raft sim replay found.json"})
    public static class Replay implements Callable<Integer> {
        private static final int STORY_LINES = 8;

        @Mixin Chosen chosen = new Chosen();

        @Mixin Consent consent = new Consent();

        @Option(names = "--events", description = "print every event")
        boolean events;

        @Option(
                names = "--check",
                description = "check that repeating the run gives the same events")
        boolean check;

        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        /** The run that 'why' asks about; null for the command itself. */
        private @Nullable Showed asked;

        private boolean wasOtherRun;

        /** Makes this command explain only the given run, and no other that the replay gives. */
        public void explainOnly(Showed original) {
            asked = original;
        }

        /** Returns the nodes that the command line names. */
        public NodeChoice nodes() {
            return chosen.nodeChoice();
        }

        /** Returns whether the replay was not the run of {@link #explainOnly}. */
        public boolean wasOtherRun() {
            return wasOtherRun;
        }

        @Override
        public Integer call() throws IOException, InterruptedException {
            PrintWriter out = spec.commandLine().getOut();
            chosen.useNodesOfItsRun(out, consent);
            if (JourneyFile.isOne(Path.of(chosen.what))) {
                return journey(JourneyFile.read(Path.of(chosen.what)), out);
            }
            Original original = chosen.original(spec, asked);
            Scenario scenario = original.scenario();
            print(out, chosen.programs.words(scenario));
            NodeCode code = chosen.code(spec);
            if (check) {
                String difference = SelfCheck.check(scenario, code);
                print(
                        out,
                        difference.isEmpty() ? "the repeated run had the same events" : difference);
                if (!difference.isEmpty()) {
                    return ExitStatus.VIOLATION;
                }
                if (endsAfterCheck()) {
                    return ExitStatus.VALID;
                }
            }
            Reproduction found = Reproduction.of(original, code);
            if (events) {
                SimRun.Result result = SimRun.run(found.scenario(), code, told(out));
                note(out, found.note(result, chosen.nodeChoice()));
                return verdict(out, original, found, result);
            }
            Recorded run = Recorded.of(found.scenario(), code);
            String note = found.note(run.result(), chosen.nodeChoice());
            note(out, note);
            wasOtherRun = asked != null && !note.isEmpty();
            if (wasOtherRun && run.result().failed()) {
                return ExitStatus.VIOLATION;
            }
            int status = verdict(out, original, found, run.result());
            if (run.result().failed() && run.isSeenToFail()) {
                explain(out, found.scenario(), run, code);
            }
            return status;
        }

        /** Whether {@code --check} is all that the command does with a scenario. */
        protected boolean endsAfterCheck() {
            return false;
        }

        private static SimulatedCluster.Trace told(PrintWriter out) {
            return (number, nanos, digest, words) ->
                    out.printf(
                            Locale.ROOT,
                            "%7d %11.6f %016x %s%n",
                            number,
                            nanos / 1e9,
                            digest,
                            words);
        }

        private static int verdict(
                PrintWriter out, Original original, Reproduction found, SimRun.Result result) {
            Outcome outcome = found.outcome(result.judgment().outcome());
            print(
                    out,
                    String.format(
                            Locale.ROOT,
                            "%s after %d events, %.3f simulated seconds, digest %016x",
                            outcome.label().toUpperCase(Locale.ROOT),
                            result.eventCount(),
                            result.simulatedNanos() / 1e9,
                            result.digest()));
            if (!result.judgment().words().isEmpty()) {
                print(out, result.judgment().words());
            }
            note(out, outcome == Outcome.VALID ? original.caveat() : "");
            return outcome.exitStatus();
        }

        /** Prints the operations that contradict each other, and what led to the failure. */
        private static void explain(
                PrintWriter out, Scenario scenario, Recorded run, NodeCode code) {
            int width = Integer.getInteger("raft.terminal.columns", 80);
            long untilNanos = run.endNanos();
            if (run.result().judgment().rule().isOfHistory()
                    && SimRun.check(scenario, run.result().history())
                            instanceof Verdict.Violation violation) {
                print(out, "");
                print(out, "The operations that matter:");
                for (HistoryEvent event : violation.explanation().events()) {
                    print(out, TextLines.fit(EventLine.of(event), width));
                    untilNanos = event.timeNanos();
                }
            }
            print(out, "");
            try {
                List<Story.Line> story = Story.ofViolation(run, code, untilNanos, STORY_LINES);
                print(out, "How it came about, newest first:");
                StoryView.lines(story, width).forEach(line -> print(out, line));
            } catch (OtherRunException e) {
                note(out, String.valueOf(e.getMessage()));
            }
        }

        /** Repeats a session that was saved in the shell. */
        private int journey(Journey saved, PrintWriter out)
                throws IOException, InterruptedException {
            boolean isNamed = chosen.bug != null || chosen.programs.isGiven();
            if (!isNamed) {
                consent.require(new NodeChoice(null, saved.plant()), Path.of(chosen.what));
            }
            NodeCode code = isNamed ? chosen.code(spec) : code(spec, saved.plant());
            Reenactment.Result repeated = Reenactment.of(saved, code);
            note(out, repeated.note());
            Journey journey = repeated.journey();
            Journey.Result result = journey.replay(code, events ? moments(out) : moment -> {});
            if (check) {
                Journey.Result again = journey.replay(code, moment -> {});
                boolean equal = again.equals(result);
                print(
                        out,
                        equal
                                ? "the repeated run had the same events"
                                : "the repeated run was NOT the same");
                if (!equal) {
                    return ExitStatus.VIOLATION;
                }
            }
            // Other events may miss a violation that the session showed.
            boolean same = result.same() && !repeated.reenacted();
            Outcome outcome =
                    same || result.judgment().isViolation()
                            ? result.judgment().outcome()
                            : Outcome.UNKNOWN;
            print(
                    out,
                    String.format(
                            Locale.ROOT,
                            "%s after %d events, %.3f simulated seconds, digest %016x",
                            outcome.label().toUpperCase(Locale.ROOT),
                            result.eventCount(),
                            result.nanos() / 1e9,
                            result.digest()));
            print(
                    out,
                    same
                            ? "the replay matches the recording up to event #" + saved.eventCount()
                            : "the replay does NOT match the recording up to event #"
                                    + saved.eventCount());
            if (!result.same()) {
                note(out, Divergence.ofSession(chosen.programs.isGiven()));
            }
            if (!result.judgment().words().isEmpty()) {
                print(out, result.judgment().words());
            }
            return outcome.exitStatus();
        }

        private static Consumer<Moment> moments(PrintWriter out) {
            return moment -> {
                out.printf(
                        Locale.ROOT,
                        "%7d %11.6f %s%n",
                        moment.number(),
                        moment.occurrence().timeNanos() / 1e9,
                        moment.occurrence().what());
                moment.changes().forEach(change -> out.println("                    " + change));
            };
        }
    }

    @Command(
            name = "shrink",
            mixinStandardHelpOptions = true,
            description = "Make a failing run smaller and save it",
            footer = {"Example: raft sim shrink 8 --bug M1"})
    static final class Shrink implements Callable<Integer> {
        @Mixin Chosen chosen = new Chosen();

        @Mixin Consent consent = new Consent();

        @Option(
                names = "--budget",
                paramLabel = "DURATION",
                converter = SecondsOption.class,
                defaultValue = "60",
                description = "real time for shrinking (default: 60s)")
        int budget;

        @Option(
                names = "--file",
                paramLabel = "FILE",
                defaultValue = "small.json",
                description = "file to write (default: small.json)")
        Path file = Path.of("small.json");

        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException, InterruptedException {
            PrintWriter out = spec.commandLine().getOut();
            Path input = Path.of(chosen.what);
            if (Files.exists(input) && Files.exists(file) && Files.isSameFile(input, file)) {
                throw new UsageException(
                        "shrinking would overwrite " + input + "; name another file with --file");
            }
            chosen.useNodesOfItsRun(out, consent);
            NodeCode code = chosen.code(spec);
            Original original = chosen.original(spec, null);
            Reproduction found = Reproduction.of(original, code);
            Scenario scenario = found.scenario();
            SimRun.Result first = SimRun.run(scenario, code, null);
            note(out, found.note(first, chosen.nodeChoice()));
            if (!first.failed()) {
                print(out, "this run does not fail, so there is nothing to shrink");
                note(out, original.caveat());
                return found.outcome(Outcome.VALID).exitStatus();
            }
            Files.createDirectories(file.toAbsolutePath().getParent());
            print(
                    spec.commandLine().getErr(),
                    "shrinking for up to "
                            + budget
                            + " s; "
                            + file
                            + " holds the smallest run so far");
            Shrunk small = Shrunk.of(scenario, first, code, chosen.nodeChoice(), budget, file);
            String difference = small.difference();
            SimRun.Result last = small.result();
            print(
                    out,
                    "broken rule: "
                            + first.judgment().rule()
                            + "; number of events: "
                            + first.eventCount()
                            + " -> "
                            + last.eventCount());
            print(out, Minimiser.size(scenario) + " -> " + Minimiser.size(small.scenario()));
            print(out, last.judgment().words());
            print(
                    out,
                    difference.isEmpty()
                            ? "a second run gave the same events"
                            : "a second run gave other events: " + difference);
            print(
                    out,
                    "Repeat it: "
                            + ShellWords.lab("sim replay ")
                            + ShellWords.quoted(file.toString())
                            + chosen.words());
            return ExitStatus.VIOLATION;
        }
    }

    @Command(
            name = "score",
            mixinStandardHelpOptions = true,
            header = "Measure how many planted bugs are found",
            description = {
                "Measure how many planted bugs are found. Also plant some harmless changes, which"
                    + " must not be reported as bugs. In the table, 'sim s' is simulated seconds;"
                    + " 'ops' and 'faults' give the size of the shrunk run."
            },
            footer = {
                "Examples:",
                "  ./raft sim score",
                "  ./raft sim score --bug C1,L1,mine.json"
            })
    public static class ScoreBugs implements Callable<Integer> {
        /** Maximum processor time for one bug. */
        private static final int SECONDS_EACH = 60;

        private static final int SHRINK_SECONDS = 3;

        @Option(
                names = "--bug",
                split = ",",
                paramLabel = "ID",
                completionCandidates = Candidates.Bugs.class,
                description =
                        "only these bugs: ids, or JSON files with your own bugs (default: all)")
        @Nullable List<String> bugs;

        @Option(
                names = "--count",
                defaultValue = "1200",
                paramLabel = "N",
                description = "maximum number of seeds per bug (default: 1200)")
        int count;

        @Option(
                names = "--budget",
                paramLabel = "DURATION",
                converter = SecondsOption.class,
                defaultValue = "0",
                description = "real time for all bugs together (default: no limit)")
        int budget;

        @Option(
                names = "--no-shrink",
                description = "do not shrink the failing runs; saves up to 3 s per bug")
        boolean noShrink;

        @Option(
                names = "--jobs",
                defaultValue = "2",
                paramLabel = "N",
                description = "number of threads (default: 2)")
        int jobs;

        @Option(
                names = {"-o", "--output"},
                defaultValue = "text",
                paramLabel = "text|json",
                description = "format of the result (default: text)")
        OutputForm output = OutputForm.TEXT;

        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException, InterruptedException {
            PrintWriter out = spec.commandLine().getOut();
            List<String> ids = bugs == null ? PlantedBug.ids() : bugs;
            try {
                ids.forEach(PlantedBug::named);
            } catch (IllegalArgumentException e) {
                throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
            }
            List<Score.Line> lines =
                    Score.run(
                            ids,
                            Home.nodeSources(),
                            count,
                            secondsEach(),
                            shrinkSeconds(),
                            budget,
                            jobs,
                            line ->
                                    print(
                                            spec.commandLine().getErr(),
                                            line.bug() + ": " + found(line)));
            if (output == OutputForm.JSON) {
                lines.forEach(line -> print(out, json(line).toString()));
                return lines.stream().allMatch(Score.Line::right)
                        ? ExitStatus.VALID
                        : ExitStatus.VIOLATION;
            }
            print(out, "bug   seeds  sim s   cpu s  ops faults  what");
            for (Score.Line line : lines) {
                print(
                        out,
                        String.format(
                                Locale.ROOT,
                                "%-4s %6d %6.0f %7.1f %4s %6s  %s%s | %s",
                                line.bug(),
                                line.seedCount(),
                                line.simulatedSeconds(),
                                line.seconds(),
                                line.operationCount() < 0 ? "-" : line.operationCount(),
                                line.faultCount() < 0 ? "-" : line.faultCount(),
                                line.right() ? "" : "WRONG: ",
                                line.title(),
                                found(line)));
            }
            List<Score.Line> tried = lines.stream().filter(Score.Line::tried).toList();
            long planted = tried.stream().filter(line -> !line.benign()).count();
            long caught = tried.stream().filter(l -> !l.benign() && l.right()).count();
            long alarms = tried.stream().filter(l -> l.benign() && !l.right()).count();
            print(
                    out,
                    String.format(
                                    "detection score: %d of %d bugs caught, %d of %d harmless edits"
                                            + " reported as bugs",
                                    caught, planted, alarms, tried.size() - planted)
                            + (tried.size() == lines.size()
                                    ? ""
                                    : "; bugs or edits that could not be tried: "
                                            + (lines.size() - tried.size()))
                            + (lines.size() == ids.size()
                                    ? ""
                                    : "; bugs or edits skipped for lack of time: "
                                            + (ids.size() - lines.size())));
            return caught == planted && alarms == 0 ? ExitStatus.VALID : ExitStatus.VIOLATION;
        }

        /** Returns the time limit per bug, so that a few hard bugs cannot use up the budget. */
        protected int secondsEach() {
            return budget == 0 ? SECONDS_EACH : Math.clamp(budget / 20, 2, SECONDS_EACH);
        }

        protected int shrinkSeconds() {
            return noShrink ? 0 : SHRINK_SECONDS;
        }

        protected ObjectNode json(Score.Line line) {
            return JsonMapper.shared().valueToTree(line);
        }

        private static String found(Score.Line line) {
            return !line.tried()
                    ? line.words()
                    : line.rule().isEmpty() ? "nothing found" : line.rule();
        }
    }
}
