package raft.shell;

import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.checker.history.TemporaryFiles;
import raft.harness.explain.report.RunList;
import raft.harness.explain.report.SavedRun;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.subject.follow.RunningRun;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.shell.command.Consent;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.drive.ClusterCommand;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.watch.Watch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** {@code watch}, inside the shell and as {@code ./raft watch}. */
@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        header = "Show a cluster live, full screen",
        description =
                "Show the nodes, logs, faults and requests of the shell's cluster, of a running"
                        + " test, or of a recorded run.",
        footer = {
            "",
            "Press ? for help and q to leave.",
            "",
            "Examples:",
            "  ./raft watch              the running cluster, if there is just one",
            "  ./raft watch latest       replay the newest run",
            "  ./raft watch 42           replay the simulated run of seed 42"
        })
final class WatchCommand implements Callable<Integer>, InSession {
    /** Longest wait for the nodes of a cluster that is starting. */
    private static final int START_SECONDS = 30;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "CLUSTER|RUN",
            description = "a running cluster's id, a recorded run or a seed")
    @Nullable String what;

    @Mixin private Consent consent = new Consent();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @SuppressWarnings("NullAway.Init") // set before the command runs
    private Session session;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal prompt = session.terminal();
        if (prompt != null) {
            return watch(prompt);
        }
        if (!Main.isTerminal("in") || !Main.isTerminal("out")) {
            throw noTerminal();
        }
        try (Terminal terminal = ShellCommand.terminal()) {
            return watch(terminal);
        }
    }

    private static UsageException noTerminal() {
        return new UsageException("'watch' needs a terminal; use 'status' in scripts");
    }

    private int watch(Terminal terminal) throws IOException, InterruptedException {
        if (terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
            throw noTerminal();
        }
        if (what == null && session.clusterOrNull() != null) {
            return watch(terminal, session);
        }
        String cluster = what == null ? onlyCluster() : runningCluster(what);
        // Use a temporary session, so that 'attach' and 'load' do not replace the shell's cluster
        // or change which run 'latest' means.
        Path folder = TemporaryFiles.folder("raft-watch");
        try (Session own = Session.temporary(folder)) {
            own.setColour(session.isColour());
            own.setColumns(session.columns());
            CommandLine verbs = Verbs.commandLine(own);
            verbs.setOut(spec.commandLine().getOut());
            verbs.setErr(spec.commandLine().getErr());
            if (cluster != null) {
                awaitAllNodes(cluster);
            }
            String run = cluster != null ? cluster : recorded(String.valueOf(what));
            int opened =
                    cluster != null
                            ? verbs.execute(open("attach", cluster))
                            : play(own, run) ? ExitStatus.VALID : verbs.execute(open("load", run));
            return opened == ExitStatus.VALID ? watch(terminal, own) : opened;
        } finally {
            FileTools.deleteTree(folder);
        }
    }

    private String[] open(String verb, String run) {
        return consent.isGiven()
                ? new String[] {verb, run, Consent.OPTION}
                : new String[] {verb, run};
    }

    private int watch(Terminal terminal, Session shown) throws IOException, InterruptedException {
        session.showAtOnce();
        new Watch(terminal, shown, verb -> Verbs.commandLine(shown, verb)).run();
        return ExitStatus.VALID;
    }

    private static List<RunningCluster> running() {
        return ClusterCommand.others().stream().filter(other -> !other.isLeftBehind()).toList();
    }

    /**
     * Waits up to {@link #START_SECONDS} seconds for all nodes of a cluster to start. A node that
     * starts later is not shown.
     */
    private static void awaitAllNodes(String run) throws InterruptedException {
        for (int i = 0; i < START_SECONDS; i++) {
            boolean starting =
                    running().stream()
                            .filter(one -> one.run().equals(run) && !one.record().isEmpty())
                            .anyMatch(one ->
                                    one.nodes().size()
                                            < new SavedRun(Path.of(one.record()))
                                                    .parameters()
                                                    .nodes());
            if (!starting) {
                return;
            }
            Thread.sleep(1_000);
        }
    }

    /** Returns the id of the only running cluster, or its folder if Docker does not know it. */
    private String onlyCluster() {
        Map<String, String> running = new TreeMap<>();
        running().forEach(one -> running.put(one.run(), one.run()));
        ClusterCommand.withoutDocker(session.histories())
                .forEach(one -> running.put(one.host().run(), one.host().record()));
        if (running.size() != 1) {
            throw new UsageException(
                    running.isEmpty()
                            ? "no cluster is running; 'watch latest' replays the newest run"
                            : "several clusters are running; name one of "
                                    + String.join(", ", running.keySet()));
        }
        return running.values().iterator().next();
    }

    /** Opens a run that had real time. Returns false for a simulated run, which 'load' can open. */
    private static boolean play(Session own, String run) throws IOException {
        Path folder = Path.of(run);
        if (!Files.exists(folder.resolve(SavedRun.TEST))
                || Files.exists(folder.resolve(Session.JOURNEY))) {
            return false;
        }
        Path scenario = folder.resolve(ScenarioFile.NAME);

        if (Files.exists(scenario)
                && !ScenarioFile.showed(scenario).simulation().equals(Showed.REAL_TIME)) {
            return false;
        }
        var _ = own.play(Home.version(), folder);
        return true;
    }

    /** Returns the id of the running cluster that the user means, or null if there is none. */
    private @Nullable String runningCluster(String word) throws IOException {
        if (word.matches("-?[0-9]+")) {
            return null;
        }
        Path folder = session.histories().resolve(word);
        for (RunningCluster one : running()) {
            if (one.run().equals(word)
                    || (Files.isDirectory(folder)
                            && !one.record().isEmpty()
                            && Files.isSameFile(folder, Path.of(one.record())))) {
                return one.run();
            }
        }
        for (RunningRun one : ClusterCommand.withoutDocker(session.histories())) {
            if (one.host().run().equals(word)) {
                return one.host().record();
            }
        }
        Path named = Files.isDirectory(Path.of(word)) ? Path.of(word) : folder;
        return Files.isDirectory(named) && RunningRun.at(named) != null ? named.toString() : null;
    }

    /**
     * Replaces a run's name by its path, because the temporary session cannot find runs by name.
     */
    private String recorded(String word) throws IOException {
        if (word.matches("-?[0-9]+") || Files.exists(Path.of(word))) {
            return word;
        }
        try {
            return new RunList(session.histories()).find(word).toString();
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
