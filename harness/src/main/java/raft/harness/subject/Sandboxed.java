package raft.harness.subject;

import raft.harness.clients.program.ClientCompiler;
import raft.harness.clients.program.Program;
import raft.harness.clients.program.UserClient;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ExecutionMode;
import raft.harness.cluster.ScaledClock;
import raft.harness.cluster.SlowStep;
import raft.harness.faults.FaultKind.Family;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.real.docker.engine.UnpackedImage;
import raft.harness.real.host.Equipment;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.scheduled.Places;
import raft.harness.virtual.scheduled.RestoredEnvironment;
import raft.harness.virtual.scheduled.SandboxClient;
import raft.harness.virtual.scheduled.SandboxPlaces;
import raft.harness.virtual.scheduled.ScheduledCluster;
import raft.harness.virtual.scheduled.ScheduledHosts;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A subject in containers, in virtual time. Its nodes and the scheduler share one container, the
 * sandbox.
 */
final class Sandboxed implements Subject {
    private final Subject real;
    private final ImageNodes nodes;
    private final Instant date;
    private final Consumer<String> remarks;

    private Sandboxed(Subject real, ImageNodes nodes, Instant date, Consumer<String> remarks) {
        this.real = real;
        this.nodes = nodes;
        this.date = date;
        this.remarks = remarks;
    }

    /**
     * @param real the same subject in real time
     * @throws IOException with one sentence for the user
     */
    static Subject of(Subject real, ImageNodes nodes, Consumer<String> remarks) throws IOException {
        String obstacle = nodes.obstacle();
        if (!obstacle.isEmpty()) {
            throw new IOException(
                    "--virtual-time does not work here, because " + obstacle + "; leave it out");
        }
        return new Sandboxed(real, nodes, RestoredEnvironment.none().date, remarks);
    }

    /** Prepares a compiled client of the user. */
    static SandboxClient client(
            Program program, Choice choice, Path kits, Consumer<String> progress)
            throws IOException {
        SandboxClient.GoCompiler go =
                () -> {
                    try (Engine engine = Engine.connect()) {
                        return ClientCompiler.compiledFor(
                                program,
                                kits,
                                engine.architecture(),
                                FileTools.temporaryFolder(ProjectFolder.cache(), "client."));
                    }
                };
        return SandboxClient.of(
                program,
                ClientCompiler.isGo(program) ? go : null,
                choice.client().leader(),
                kits,
                progress);
    }

    @Override
    public ClusterKind kind() {
        return ClusterKind.SCHEDULED;
    }

    @Override
    public ExecutionMode mode() {
        return ExecutionMode.SCHEDULED;
    }

    @Override
    public boolean needsEngine() {
        return true;
    }

    @Override
    public SubjectRunDefaults policy() {
        return real.policy()
                .with(SubjectRunDefaults.Trait.MEASURES_PACE, true)
                .with(SubjectRunDefaults.Trait.IS_SCHEDULED, true)
                .with(SubjectRunDefaults.Trait.RETRIES_FAULTS, false)
                .withRelay();
    }

    @Override
    public SavedNodeEnvironment environment() throws IOException {
        Map<String, String> digests = new TreeMap<>();
        Set<String> ids = new HashSet<>();
        for (ContainerSpec container : nodes.containers(remarks)) {
            UnpackedImage image = container.image();
            if (image != null) {
                digests.put(image.name(), nodes.digest(image));
                ids.addAll(image.identity().ids());
            }
        }
        UnpackedImage client = nodes.client(remarks).container().image();
        if (client != null) {
            digests.put(client.name(), client.identity().digest());
            ids.addAll(client.identity().ids());
        }
        return SavedNodeEnvironment.ofImages(date.toString(), digests, ids);
    }

    @Override
    public Subject inEnvironment(SavedNodeEnvironment saved) throws IOException {
        return new Sandboxed(real, nodes, RestoredEnvironment.dateOf(saved), remarks);
    }

    @Override
    public void buildImages(String searchId, Path scratch, Consumer<String> progress)
            throws IOException {
        var _ = nodes.containers(progress);
        var _ = nodes.client(progress);
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        ImageNodes.Lineup lineup = nodes.lineup(setup);
        SandboxClient client = nodes.client(setup.progress());
        Places places;
        try (var _ = new SlowStep("starting the container", setup.progress())) {
            places =
                    new SandboxPlaces(
                            setup.runId(),
                            lineup.services(),
                            client,
                            setup.folder(),
                            setup.progress());
        }
        ScheduledHosts hosts = null;
        try {
            hosts =
                    new ScheduledHosts(
                            places, lineup.forwarding(), setup.simulation().seed(), date);
            long startupMillis = Math.min(setup.startupMillisMax(), lineup.startupMillis());
            Setup virtual =
                    setup.with(
                            setup.needs().paced(false),
                            ScaledClock.of(hosts.timeline()),
                            startupMillis);
            return ScheduledCluster.start(
                    hosts,
                    lineup.system(),
                    startupMillis,
                    equipment(lineup, hosts, virtual),
                    setup.progress());
        } catch (IOException | RuntimeException e) {
            if (hosts != null) {
                hosts.close();
            }
            places.close();
            throw e;
        }
    }

    private Equipment equipment(ImageNodes.Lineup lineup, ScheduledHosts hosts, Setup setup)
            throws IOException {
        UserClient user = lineup.user();
        if (user == null) {
            return Wiretaps.equipment(choice(), setup, lineup.system());
        }
        user.record(setup.folder(), setup.functions(), setup.progress());
        user.shareSecrets(setup.secrets());
        // The client's decoder belongs to the lab, so it stays on this machine.
        Equipment equipment = Wiretaps.equipment(choice(), setup, user, lineup.projects());
        user.runInside(List.of(), hosts);
        return equipment;
    }

    @Override
    public String words(List<String> members) {
        return real.words(members) + ", in virtual time";
    }

    // ---- The same as in real time

    @Override
    public Choice choice() {
        return real.choice();
    }

    @Override
    public String system() {
        return real.system();
    }

    @Override
    public List<String> nodes() {
        return real.nodes();
    }

    @Override
    public boolean takesAnySize() {
        return real.takesAnySize();
    }

    @Override
    public void prepare(List<String> members) throws IOException, InterruptedException {
        real.prepare(members);
    }

    @Override
    public String whyNot(String workload) {
        return real.whyNot(workload);
    }

    @Override
    public String whyNotUnasked(String workload) {
        return real.whyNotUnasked(workload);
    }

    @Override
    public boolean hasClientProgram() {
        return real.hasClientProgram();
    }

    @Override
    public Set<Family> lacks() {
        return real.lacks();
    }

    @Override
    public boolean canGrow() {
        return real.canGrow();
    }

    @Override
    public List<String> originWords() {
        return real.originWords();
    }

    @Override
    public boolean needsUserFiles() {
        return real.needsUserFiles();
    }

    @Override
    public String identity() {
        return real.identity();
    }

    @Override
    public ProgramParts parts() {
        return real.parts();
    }
}
