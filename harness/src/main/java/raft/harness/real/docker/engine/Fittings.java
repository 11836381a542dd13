package raft.harness.real.docker.engine;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Capability;

import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;
import raft.harness.real.host.Shell;
import raft.harness.real.host.Tool;
import raft.harness.real.launcher.Launcher;
import raft.harness.system.Deployment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Decides what each node's container gets for faults of clocks and disks, and remembers how to
 * reach it. Thread-safe.
 */
final class Fittings implements AutoCloseable {

    private final Engine engine;
    private final String netImage;
    private final Needs needs;
    private final ScaledClock clock;
    private final Errands errands;
    private final LoopVolumes loops;
    private final Map<String, String> whyNoLauncher = new ConcurrentHashMap<>();
    private final Map<String, String> whyNoPower = new ConcurrentHashMap<>();
    private final Map<String, SortedMap<String, String>> volumes = new ConcurrentHashMap<>();

    Fittings(
            Engine engine,
            String netImage,
            Needs needs,
            ScaledClock clock,
            Map<String, String> labels) {
        this.engine = engine;
        this.netImage = netImage;
        this.needs = needs;
        this.clock = clock;
        this.errands = new Errands(engine, netImage, labels);
        this.loops = new LoopVolumes(engine, errands, labels);
    }

    boolean areNeeded() {
        return needs.launcher() || needsVolumes();
    }

    boolean needsVolumes() {
        // A search may empty a node that it has removed.
        return needs.files() || needs.power() || needs.relay();
    }

    /**
     * Returns the words to put before the command of a node with this image; none if it needs no
     * launcher.
     */
    List<String> launcher(String node, String image) {
        if (!needs.launcher()) {
            return List.of();
        }
        String processor = processor(image);
        if (!processor.equals(processor(netImage))) {
            whyNoLauncher.put(
                    node,
                    "the image of " + node + " is for another architecture (" + processor + ")");
            return List.of();
        }
        whyNoLauncher.put(node, "");
        return Launcher.words(LauncherFolder.PROGRAM, LauncherFolder.PATH, needs, clock);
    }

    /** Lets the launchers of these pods follow a fast clock. No node may run yet. */
    void setClocks(Collection<PodShell> pods, Executor workers) throws IOException {
        if (clock.isAdjustable()) {
            List<LauncherFolder> folders = pods.stream().map(LauncherFolder::new).toList();
            long offsetNanos = folders.getFirst().clockOffsetNanos();
            folders.forEach(folder -> folder.follow(clock, offsetNanos, workers));
        }
    }

    private String processor(String image) {
        return String.valueOf(engine.commands().inspectImageCmd(image).exec().getArch());
    }

    /**
     * Creates a volume whose power can be cut, if the run needs that and the machine allows it.
     * Returns false otherwise.
     */
    boolean createOnLoop(String node, String volume) {
        String problem = needs.power() ? loops.create(volume) : Needs.UNPREPARED;
        whyNoPower.merge(node, problem, (before, now) -> before.isEmpty() ? now : before);
        return problem.isEmpty();
    }

    void forgoPower(String node, String reason) {
        whyNoPower.put(node, reason);
    }

    boolean isOnLoop(String node) {
        return "".equals(whyNoPower.get(node));
    }

    /** Notes that a node keeps files in this volume, which it sees at this path. */
    void keepsFiles(String node, String path, String volume) {
        volumes.computeIfAbsent(node, _ -> new TreeMap<>()).put(path, volume);
    }

    /** Gives volumes of a container that has not started to their owners. */
    void handOver(String container, List<Deployment.VolumeOwner> owners) throws IOException {
        for (Deployment.VolumeOwner owner : owners) {
            List<String> command =
                    new ArrayList<>(List.of("sh", "/opt/faults/handover", "/volume"));
            command.addAll(owner.arguments());
            Shell.Answer answer =
                    errands.run(
                            command,
                            Map.of("/volume", volumeAt(container, owner.path())),
                            Capability.DAC_OVERRIDE,
                            Capability.CHOWN,
                            Capability.FOWNER,
                            Capability.FSETID);
            if (!answer.ok()) {
                throw new EngineException(
                        "the volume for %s cannot be given to the user %d (%s)"
                                .formatted(owner.path(), owner.uid(), answer.output().strip()),
                        "mount a named volume there",
                        null);
            }
        }
    }

    private String volumeAt(String container, String path) {
        return ContainerDrafts.volumes(engine.commands().inspectContainerCmd(container).exec())
                .filter(mount ->
                        Path.of(Objects.requireNonNull(mount.getDestination()).getPath())
                                .equals(Path.of(path)))
                .map(InspectContainerResponse.Mount::getName)
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(container + " has no volume at " + path));
    }

    Tool<Launcher> launcherOf(String node, Shell shell) {
        String problem = whyNoLauncher.getOrDefault(node, Needs.UNPREPARED);
        return !problem.isEmpty()
                ? Tool.missing(problem)
                : Tool.of(new Launcher(new LauncherFolder(shell), needs));
    }

    /**
     * @param control the volume that the containers of the pod share
     */
    Tool<PodVolumes> volumesOf(String node, String control) {
        SortedMap<String, String> own = volumes.get(node);
        return own != null
                ? Tool.of(new PodVolumes(errands, loops, own, control))
                : Tool.missing(
                        needsVolumes()
                                ? node
                                        + " has no volume of its own; name the folder of its files"
                                        + " with --data"
                                : Needs.UNPREPARED);
    }

    /** Returns why a node that has volumes cannot lose power, or "". */
    String whyNoPower(String node) {
        return whyNoPower.getOrDefault(node, Needs.UNPREPARED);
    }

    @Override
    public void close() {
        loops.close();
    }
}
