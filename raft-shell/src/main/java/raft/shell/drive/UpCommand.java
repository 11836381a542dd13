package raft.shell.drive;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Needs;
import raft.harness.faults.Promise;
import raft.harness.plan.SimOptions;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.run.SessionWaivers;
import raft.harness.subject.Choice;
import raft.harness.subject.Setup;
import raft.harness.subject.Subject;
import raft.harness.subject.Subjects;
import raft.harness.support.files.Secrets;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.command.ClusterOption;
import raft.shell.command.DurationOption;
import raft.shell.command.Home;
import raft.shell.command.OwnPrograms;
import raft.shell.command.Verb;
import raft.shell.live.LiveCluster;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.subject.ProjectFile;
import raft.shell.subject.SubjectOptions;
import raft.shell.subject.WaiveOption;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** {@code up}: starts the cluster of the shell. */
@Command(
        name = "up",
        preprocessor = ProjectFile.class,
        description = "Start a cluster. It replaces the current one.",
        footer = {
            "",
            "At the prompt, simulated time runs until you use 'why' or time travel; 'speed 1'"
                    + " restarts it. In scripts, time stands still between commands, so a seed"
                    + " always gives the same output.",
            "",
            "Examples:",
            "  up                            5 nodes, in Docker if it is running",
            "  up sim --seed 7               simulated: repeatable, you can go back in time",
            "  up --bin ./my-raft            your own program",
            "  up --system etcd --nodes 3    another store",
            "  up --election-timeout 3s      elections slow enough to watch"
        })
public final class UpCommand extends Verb implements ProjectFile.User {
    /** Nodes refuse a timeout below three heartbeats, which are 100 ms apart. */
    private static final Duration ELECTION_TIMEOUT_MIN = Duration.ofMillis(300);

    private static final Duration ELECTION_TIMEOUT_MAX = Duration.ofSeconds(60);

    private static final Duration FIRST_LEADER_WITHIN = Duration.ofSeconds(15);
    private static final Duration FIRST_LEADER_OF_PROGRAM = Duration.ofSeconds(5);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "auto|docker|sim",
            defaultValue = "auto",
            description = "where the nodes run (default: auto)")
    String kind = "auto";

    @Option(
            names = {"--nodes", "--size"},
            paramLabel = "N",
            defaultValue = "5",
            description = "cluster size, 1 to 9 (default: 5)")
    int count;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "random seed for the simulator (default: random)")
    @Nullable Long seed;

    @Option(names = "--rough", description = "simulate a bad network and slow disks")
    boolean rough;

    @Option(
            names = "--speed",
            paramLabel = "FACTOR",
            description =
                    "simulated seconds per real second; at 0, only commands move time (default:"
                            + " 1; in scripts: 0)")
    @Nullable Double speed;

    @Option(
            names = "--spare",
            paramLabel = "N",
            defaultValue = "0",
            description = "extra nodes for 'members add' (default: 0)")
    int spareCount;

    @Option(
            names = "--lease",
            paramLabel = "PERCENT",
            description =
                    "allow lease reads; they are safe if clock rates differ by at most PERCENT"
                            + " (default: no leases)")
    @Nullable Integer leasePercent;

    @Option(
            names = "--election-timeout",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "shortest election timeout; the longest is twice as long (default: 500ms)")
    @Nullable Duration electionTimeout;

    @Option(
            names = "--plain",
            description =
                    "start real nodes without the lab's ptrace shim and its disks; clock and disk"
                            + " faults are then unavailable")
    boolean plain;

    @Mixin WaiveOption waive = new WaiveOption();

    @Mixin SubjectOptions.All tested = new SubjectOptions.All();

    private String fromFile = "";

    @Override
    public void tookOptions(String line) {
        fromFile = line;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!fromFile.isEmpty()) {
            progress(fromFile);
        }
        Subject subject = subject();
        long chosen = seed != null ? seed : new SplittableRandom().nextLong(1, 1_000_000);
        List<String> names =
                subject.nodes().isEmpty()
                        ? IntStream.rangeClosed(1, count).mapToObj(i -> "n" + i).toList()
                        : subject.nodes();
        long startNanos = System.nanoTime();
        subject.prepare(names);
        OwnPrograms.ofUser().add(subject.choice().simulatedNodes());
        Session.Origin origin =
                new Session.Origin(
                        command(subject, chosen),
                        subject.choice().bug(),
                        subject.choice().bin(),
                        subject,
                        waivers(subject));
        LiveCluster up =
                session()
                        .take(
                                Home.version(),
                                subject.kind().label(),
                                names,
                                chosen,
                                origin,
                                (folder, header) ->
                                        new LiveCluster(
                                                maker(subject, names, chosen, folder),
                                                folder,
                                                header,
                                                session()::announce,
                                                pace(subject),
                                                false));
        boolean ready = awaitLeader(subject, up);
        report(subject, up, names, chosen, System.nanoTime() - startNanos);
        return ready ? 0 : 2;
    }

    private Subject subject() {
        Choice choice = tested.choice(List.of());
        checkNumbers();
        ClusterKind named = kind.equals("auto") ? null : ClusterKind.ofLabel(kind);
        require(
                choice.image() == null || (choice.bug() == null && named != ClusterKind.SIM),
                "--image runs your own node in Docker; leave out --bug and 'sim'");
        boolean tuned = spareCount > 0 || leasePercent != null || electionTimeout != null;
        require(
                choice.bin() == null
                        || (choice.image() == null
                                && choice.bug() == null
                                && !tuned
                                && named == null),
                "--bin can only be combined with --nodes, --seed, --rough and --speed");
        require(
                !tuned || choice.isOwnNode() || (choice.image() != null && choice.run() == null),
                "--spare, --lease and --election-timeout need the lab's own node or --image; leave"
                        + " them out");
        require(
                named != ClusterKind.SIM || choice.isOwnNode(),
                "'sim' runs only the lab's own node; leave 'sim' out");
        choice = named == null ? choice : choice.withCluster(named);
        if ((rough || speed != null) && choice.bin() == null) {
            require(
                    choice.isOwnNode() && choice.cluster() != ClusterKind.DOCKER,
                    "--rough and --speed need the simulator; write 'up sim'");
            choice = choice.withCluster(ClusterKind.SIM);
        }
        Subject asked = SubjectOptions.subject(choice);
        require(
                asked.nodes().isEmpty() || !given().hasMatchedOption("--nodes"),
                Subjects.FIXED_NODES);
        EngineException problem = choice.leavesClusterOpen() ? ClusterOption.engineProblem() : null;
        if (problem != null && !isJson()) {
            say(ClusterOption.whySimulated(problem, this::say) + ", so the nodes are simulated");
        }
        return problem == null
                ? asked
                : SubjectOptions.subject(choice.withCluster(ClusterKind.SIM));
    }

    private void checkNumbers() {
        require(
                List.of("auto", "docker", "sim").contains(kind),
                "unknown kind of cluster '" + kind + "'; write auto, docker or sim");
        require(count >= 1 && count <= 9, "--nodes must be 1 to 9, not " + count);
        require(
                spareCount >= 0 && count + spareCount <= 9,
                "--nodes and --spare together must be at most 9");
        require(
                leasePercent == null || (leasePercent >= 0 && leasePercent <= 100),
                "--lease must be 0 to 100, not " + leasePercent);
        require(
                electionTimeout == null
                        || (electionTimeout.compareTo(ELECTION_TIMEOUT_MIN) >= 0
                                && electionTimeout.compareTo(ELECTION_TIMEOUT_MAX) <= 0),
                "--election-timeout must be 300ms to 60s");
        if (speed != null) {
            LiveCluster.checkSpeed(speed);
        }
    }

    private SessionWaivers waivers(Subject subject) {
        Set<Promise> waived = new HashSet<>(subject.policy().waived(waive.waived()));
        if (subject.lacks().contains(FaultKind.Family.KILL)) {
            waived.add(Promise.DURABILITY);
        }
        if (leasePercent != null) {
            waived.add(Promise.WRONG_CLOCKS);
        }
        return new SessionWaivers(waived, subject.choice().isOwnNode());
    }

    private static void require(boolean holds, String words) {
        if (!holds) {
            throw new UsageException(words);
        }
    }

    /** Returns the command that starts the same cluster again. */
    private String command(Subject subject, long chosen) {
        List<String> words = new ArrayList<>(List.of("up"));
        words.addAll(
                subject.originWords().isEmpty()
                        ? List.of(subject.kind().label())
                        : subject.originWords());
        ShellWords.add(words, "--nodes", subject.nodes().isEmpty() ? count : null);
        ShellWords.add(words, "--seed", isSeeded(subject) ? chosen : null);
        if (rough) {
            words.add("--rough");
        }
        if (plain) {
            words.add("--plain");
        }
        ShellWords.add(words, "--spare", spareCount == 0 ? null : spareCount);
        ShellWords.add(words, "--lease", leasePercent);
        ShellWords.add(
                words,
                "--election-timeout",
                electionTimeout == null ? null : electionTimeout.toMillis() + "ms");
        ShellWords.add(
                words, "--waive", waive.waived().isEmpty() ? null : Promise.labels(waive.waived()));
        words.addAll(subject.choice().nodes().words());
        words.addAll(subject.choice().variantWords());
        return ShellWords.line(words);
    }

    private static boolean isSeeded(Subject subject) {
        return subject.mode().runsInMemory() || subject.choice().bin() != null;
    }

    private double pace(Subject subject) {
        return !subject.mode().runsInMemory()
                ? 0
                : speed != null ? speed : session().isInteractive() ? 1 : 0;
    }

    /**
     * Starts nodes that run in real time. In virtual time, the user can go back, so the nodes start
     * again and again.
     */
    private LiveCluster.Maker maker(Subject subject, List<String> names, long chosen, Path folder)
            throws IOException {
        SimOptions usual = SimOptions.defaults(chosen, names.size());
        if (subject.mode().runsInMemory()) {
            NodeCode code = subject.travelCode();
            SimOptions options = simulation(usual, subject.choice().isOwnNode());
            return ear -> new Travel(code, options, List.of(), ear);
        }
        Map<String, String> environment = new LinkedHashMap<>();
        if (leasePercent != null) {
            environment.put("RAFT_LEASE_DRIFT_PERCENT", Integer.toString(leasePercent));
        }
        if (electionTimeout != null) {
            environment.put("RAFT_ELECTION_TIMEOUT_MS", Long.toString(electionTimeout.toMillis()));
        }
        Secrets secrets = session().secrets();
        Consumer<String> told = isSeeded(subject) ? session()::announce : this::progress;
        Cluster started =
                subject.start(
                        new Setup(
                                raft.harness.explain.report.RunParameters.newRunId(),
                                names,
                                spareCount,
                                usual.withNetwork(SimOptions.Network.PERFECT),
                                true,
                                List.of(),
                                plain ? Needs.NONE : Needs.ALL,
                                environment,
                                folder,
                                line -> told.accept(secrets.mask(line)),
                                ScaledClock.TRUE,
                                Long.MAX_VALUE,
                                secrets));
        return _ -> started;
    }

    private SimOptions simulation(SimOptions usual, boolean isOwnNode) {
        SimOptions timed =
                electionTimeout == null
                        ? usual
                        : usual.withElectionTimeout(electionTimeout.toNanos());
        SimOptions options = rough ? timed : timed.calm();
        SimOptions.Upkeep upkeep = usual.upkeep();
        return !isOwnNode
                ? options
                : options.withUpkeep(
                        new SimOptions.Upkeep(
                                spareCount,
                                0,
                                0,
                                0,
                                upkeep.sessionCountMax(),
                                upkeep.snapshotLogBytes(),
                                upkeep.chunkBytes(),
                                leasePercent == null ? -1 : leasePercent));
    }

    /** Returns false if there should be a leader, but there is none. */
    private boolean awaitLeader(Subject subject, LiveCluster up) throws InterruptedException {
        if (subject.choice().bin() != null) {
            // A program does not have to report its role.
            var _ = up.await(nodes -> LiveCluster.leaderOf(nodes) != null, FIRST_LEADER_OF_PROGRAM);
            return true;
        }
        if (!up.whyNoLeader().isEmpty()) {
            var _ =
                    up.await(
                            nodes -> nodes.stream().allMatch(NodeStatus::reachable),
                            FIRST_LEADER_OF_PROGRAM);
            return true;
        }
        // Other stores do not have to report the leader that a node follows.
        boolean allKnow = subject.choice().isOwnNode() || subject.canGrow();
        return up.await(
                nodes ->
                        allKnow
                                ? nodes.stream().allMatch(node -> node.leader() != null)
                                : LiveCluster.leaderOf(nodes) != null,
                FIRST_LEADER_WITHIN.plus(
                        electionTimeout == null ? Duration.ZERO : electionTimeout.multipliedBy(4)));
    }

    private void report(
            Subject subject, LiveCluster up, List<String> names, long chosen, long tookNanos)
            throws InterruptedException {
        NodeStatus leader = up.leader();
        if (isJson()) {
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("cluster", up.kind());
            object.put("nodes", names);
            object.put("seed", chosen);
            object.put("leader", leader == null ? null : leader.node());
            object.put("run", up.folder().toString());
            json(object);
            return;
        }
        String when =
                subject.choice().bin() != null
                        ? ""
                        : subject.mode().runsInMemory()
                                ? ", seed " + chosen
                                : String.format(" after %.1f s", tookNanos / 1e9);
        say(
                TextLines.wrap(
                        "",
                        subject.words(names)
                                + when
                                + "; "
                                + (subject.choice().bin() != null || up.whyNoLeader().isEmpty()
                                        ? ClusterCommand.leaderWords(leader)
                                        : up.whyNoLeader()),
                        width()));
    }

    private void progress(String sentence) {
        err().println(sentence);
        err().flush();
    }
}
