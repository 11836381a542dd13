package raft.shell;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.harness.explain.report.SavedRun;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SavedFinding;
import raft.harness.search.nightly.SavedNight;
import raft.harness.virtual.sim.ScenarioFile;
import raft.shell.command.Consent;
import raft.shell.command.DurationOption;
import raft.shell.command.InSession;
import raft.shell.history.Histories;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.test.TestCommand;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

/** {@code ./raft replay}: runs the {@link ReplayLine} of a saved run or file. */
@Command(
        name = "replay",
        mixinStandardHelpOptions = true,
        header = "Repeat a saved run or finding",
        description = {
            "Repeat a saved run with its nodes, load and faults, and see whether its finding"
                    + " shows.",
            "Virtual time repeats it exactly. In real time, it gets several tries."
        },
        footer = {"Examples:", "  ./raft replay", "  ./raft replay double-vote.json --budget 5m"})
public final class ReplayCommand implements Callable<Integer>, InSession {
    private static final int TRIES = 5;
    private static final Duration TRIES_TIME = Duration.ofMinutes(3);
    private static final double START_SECONDS = 10;

    @Parameters(
            paramLabel = "RUN",
            defaultValue = "latest",
            description =
                    "a recorded run or search, or a copy of a run's plan.json or scenario.json"
                            + " (default: latest)")
    private String run = "latest";

    @Option(
            names = "--budget",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "about how long to try (default: up to five tries, or 45s for most findings of"
                            + " a search)")
    private @Nullable Duration budget;

    @Mixin private Consent consent = new Consent();

    @Mixin private Histories histories = new Histories();

    private @Nullable Session session;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    @Override
    public Integer call() throws IOException {
        ReplayLine line = line();
        List<String> words = new ArrayList<>(line.mode().command());
        words.addAll(line.options());
        if (line.mode() != ReplayLine.Mode.IN_MEMORY) {
            words.addAll(
                    List.of(
                            "--store=" + histories.root(),
                            "--output=" + (histories.json() ? "json" : "text")));
        } else if (histories.json()) {
            throw new UsageException(
                    "the replay of a session has no JSON output; leave --output out");
        }
        if (line.mode() == ReplayLine.Mode.SEARCH && budget != null) {
            words.add("--budget=" + Math.max(1, budget.toSeconds()) + "s");
        } else if (line.mode() == ReplayLine.Mode.TRUE_SPEED) {
            words.add("--test-count=" + tries(line.seconds() + START_SECONDS));
        }
        if (!line.programArguments().isEmpty()) {
            words.add("--");
            words.addAll(line.programArguments());
        }
        String[] arguments = words.toArray(String[]::new);
        CommandLine parser = Main.commandLine(Objects.requireNonNull(session), arguments);
        CommandLine command = Objects.requireNonNull(parser.getSubcommands().get(words.getFirst()));
        if (command.getCommand() instanceof TestCommand test) {
            // A test plays all episodes of a search with one load, which gives another run.
            SavedRun original = line.mode() == ReplayLine.Mode.SCHEDULED ? line.original() : null;
            test.setReplay(
                    original == null || original.parameters().fromSearch() ? null : original);
        }
        return parser.setOut(histories.out()).setErr(histories.err()).execute(arguments);
    }

    private long tries(double seconds) {
        long fitting =
                (long) (Objects.requireNonNullElse(budget, TRIES_TIME).toSeconds() / seconds);
        return Math.clamp(fitting, 1, budget == null ? TRIES : Integer.MAX_VALUE);
    }

    private ReplayLine line() {
        try {
            Path found = find();
            if (Files.isDirectory(found)) {
                return ReplayLine.ofRun(found, consent);
            }
            Path folder = found.toAbsolutePath().resolveSibling("");
            boolean isOfRun =
                    (found.endsWith(SavedRun.PLAN) || found.endsWith(ScenarioFile.NAME))
                            && Files.exists(folder.resolve(SavedRun.TEST));
            return isOfRun
                    ? ReplayLine.ofRun(folder, consent)
                    : ReplayLine.ofFile(found, histories.json(), consent);
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** A search or a night stands for its first finding. */
    private Path find() throws IOException {
        SavedNight night = SavedNight.find(histories.root(), run);
        if (night != null) {
            return night.findings().stream()
                    .findFirst()
                    .orElseThrow(
                            () ->
                                    new UsageException(
                                            "the night "
                                                    + run
                                                    + " has no saved finding to replay; name one of"
                                                    + " its runs"));
        }
        Path search = histories.runs().findSearch(run);
        if (search == null) {
            return histories.find(run);
        }
        return CampaignFolder.at(search).distinctFindings().stream()
                .map(SavedFinding::evidence)
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(
                        () ->
                                new UsageException(
                                        "the search "
                                                + run
                                                + " has no saved finding to replay; search again"));
    }
}
