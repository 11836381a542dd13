package raft.harness.real.docker.engine;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Image;
import com.github.dockerjava.api.model.Service;
import com.github.dockerjava.api.model.SwarmInfo;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TemporaryFiles;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes the lab's Swarm services, containers, networks, volumes, images and cache files. It finds
 * images by their tags, and the engine's other objects by their labels. Objects get their labels
 * when they are created, so this also works after the process that created them was killed.
 */
public final class Cleaner {

    /** Never deleted: the lock files, and the downloaded Java and Maven, which may be in use. */
    private static final Set<String> KEPT = Set.of("lock", "leases", "jdk", "maven");

    /**
     * Name of an image that Compose built for one run. Labels alone are not enough, because a
     * user's {@code docker commit} copies them.
     */
    static final Pattern BUILT_FOR_RUN = Pattern.compile("(.*/)?raftlab[a-z0-9]+[-_].*");

    private static final int DELETE_TRIES = 50;
    private static final long DELETE_PAUSE_MILLIS = 200;

    /** What happened to one object, as a sentence. Leaving an object alone is not a failure. */
    public record Report(String words, boolean failed) {}

    private Cleaner() {}

    /**
     * Removes what dead processes of this machine left behind. Objects stay if their process is
     * alive, or if that cannot be checked from here.
     *
     * @return one report for each object that it removed or failed to remove
     */
    public static List<Report> cleanStale(Engine engine) {
        Owner me = Owner.here("");
        return remove(engine, labels -> isStale(labels, me));
    }

    static boolean isStale(@Nullable Map<String, String> labels, Owner me) {
        Owner owner = Owner.of(labels);
        return owner != null && owner.life(me) == Owner.Life.DEAD;
    }

    /** Removes all objects of one run. */
    public static List<Report> removeRun(Engine engine, String run) {
        return remove(engine, labels -> labels != null && run.equals(labels.get(Owner.RUN)));
    }

    /** Removes all objects of some runs, if the engine answers. */
    public static void removeRuns(Collection<String> runs) {
        try (Engine engine = Engine.connect()) {
            var _ =
                    remove(
                            engine,
                            labels ->
                                    labels != null
                                            && runs.contains(labels.getOrDefault(Owner.RUN, "")));
        } catch (EngineException | RuntimeException e) {
            // The next run removes what a dead process has left.
        }
    }

    /** Removes the objects of all runs, even of those that are still in progress. */
    public static List<Report> removeAll(Engine engine) {
        return remove(engine, Cleaner::isOfAnyRun);
    }

    static boolean isOfAnyRun(@Nullable Map<String, String> labels) {
        return labels != null && labels.containsKey(Owner.RUN);
    }

    private interface Removal {
        void now();
    }

    private static List<Report> remove(
            Engine engine, Predicate<@Nullable Map<String, String>> ours) {
        List<Report> said = new ArrayList<>();
        DockerClient docker = engine.commands();
        List<String> label = List.of(Owner.RUN);
        SwarmInfo swarm = docker.infoCmd().exec().getSwarm();
        if (swarm != null && Boolean.TRUE.equals(swarm.getControlAvailable())) {
            docker.listServicesCmd().exec().stream()
                    .filter(service -> ours.test(labels(service)))
                    .map(service ->
                            removed(
                                    "service " + service.getSpec().getName(),
                                    () -> docker.removeServiceCmd(service.getId()).exec()))
                    .forEach(said::add);
        }
        List<Container> containers =
                docker.listContainersCmd().withShowAll(true).withLabelFilter(label).exec().stream()
                        .filter(container -> ours.test(container.getLabels()))
                        .toList();
        // Remove the node containers first, because each depends on its network container.
        // Containers of the same kind are removed in parallel, because the engine needs a third of
        // a second for each.
        List<Container> nets = containers.stream().filter(Cleaner::isNet).toList();
        List<Container> nodes = containers.stream().filter(c -> !isNet(c)).toList();
        try (ExecutorService workers = Executors.newCachedThreadPool()) {
            for (List<Container> kind : List.of(nodes, nets)) {
                List<CompletableFuture<Report>> removals = new ArrayList<>();
                for (Container container : kind) {
                    removals.add(
                            CompletableFuture.supplyAsync(
                                    () -> removeContainer(docker, container), workers));
                }
                removals.forEach(removal -> said.add(removal.join()));
            }
        }

        docker.listImagesCmd().withLabelFilter(Owner.RUN).exec().stream()
                .filter(image ->
                        ours.test(image.getLabels())
                                && BUILT_FOR_RUN.matcher(nameOf(image)).matches())
                .map(image ->
                        removed(
                                "image " + nameOf(image),
                                () -> docker.removeImageCmd(image.getId()).withForce(true).exec()))
                .forEach(said::add);
        docker.listNetworksCmd().withFilter("label", label).exec().stream()
                .filter(network -> ours.test(network.getLabels()))
                .map(network ->
                        removed(
                                "network " + network.getName(),
                                () -> docker.removeNetworkCmd(network.getId()).exec()))
                .forEach(said::add);
        var volumes = docker.listVolumesCmd().withFilter("label", label).exec().getVolumes();
        if (volumes != null) {
            volumes.stream()
                    .filter(volume -> ours.test(volume.getLabels()))
                    .map(volume ->
                            removed(
                                    "volume " + volume.getName(),
                                    () -> docker.removeVolumeCmd(volume.getName()).exec()))
                    .forEach(said::add);
        }
        return said;
    }

    private static @Nullable Map<String, String> labels(Service service) {
        return service.getSpec() == null ? null : service.getSpec().getLabels();
    }

    private static Report removeContainer(DockerClient docker, Container container) {
        return removed(
                "container " + nameOf(container),
                () ->
                        docker.removeContainerCmd(container.getId())
                                .withForce(true)
                                .withRemoveVolumes(true)
                                .exec());
    }

    /** Removes the images that the lab has built; the next run builds them again. */
    public static List<Report> removeImages(Engine engine) {
        return ownImages(engine).stream()
                .map(tag ->
                        removed("image " + tag, () -> engine.commands().removeImageCmd(tag).exec()))
                .toList();
    }

    /**
     * Returns the tags of the lab's images, newest first: an image cannot be removed while others
     * are based on it.
     */
    public static List<String> ownImages(Engine engine) {
        return engine.commands().listImagesCmd().exec().stream()
                .sorted(Comparator.comparing(Image::getCreated).reversed())
                .flatMap(image -> Stream.ofNullable(image.getRepoTags()).flatMap(Stream::of))
                // Podman puts a registry in front of every name.
                .filter(tag -> tag.matches("(docker\\.io/|localhost/)?raftlab/.*"))
                .toList();
    }

    /**
     * Removes the nodes' Java runtimes and the build logs from the cache.
     *
     * @throws IOException if something cannot be deleted
     */
    public static List<Report> removeCache(Path cache) throws IOException {
        List<Report> said = new ArrayList<>();
        if (!Files.isDirectory(cache)) {
            return List.copyOf(said);
        }
        try (FileChannel channel =
                        FileChannel.open(
                                cache.resolve("lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            if (lock == null) {
                return List.of(
                        new Report(
                                "left "
                                        + cache
                                        + " alone: another process is building images in it",
                                false));
            }
            List<Path> inside;
            try (Stream<Path> list = Files.list(cache)) {
                inside =
                        list.filter(path -> !KEPT.contains(path.getFileName().toString()))
                                // Each command has removed those of dead labs when it began.
                                .filter(path -> !TemporaryFiles.isManaged(path))
                                .sorted()
                                .toList();
            }
            for (Path path : inside) {
                deleteWithRetries(path);
                said.add(new Report("removed " + path, false));
            }
        }
        return List.copyOf(said);
    }

    /**
     * Deletes a temporary file or folder, with retries. If a build was killed, its child processes
     * may still be writing there.
     */
    private static void deleteWithRetries(Path path) throws IOException {
        for (int triesLeft = DELETE_TRIES; ; triesLeft--) {
            try {
                FileTools.deleteTree(path);
                return;
            } catch (IOException e) {
                if (triesLeft == 0) {
                    throw e;
                }
            }
            if (!pause()) {
                throw new IOException("interrupted while deleting " + path);
            }
        }
    }

    private static Report removed(String what, Removal removal) {
        for (int triesLeft = DELETE_TRIES; ; triesLeft--) {
            try {
                removal.now();
                return new Report("removed " + what, false);
            } catch (NotFoundException e) {
                return new Report("removed " + what + " (it was gone already)", false);
            } catch (DockerException e) {
                // Another process may be removing the same objects at this moment.
                boolean inUse = e.getHttpStatus() == 409 || e.getHttpStatus() == 403;
                if (!inUse || triesLeft == 0 || !pause()) {
                    return new Report(
                            "could not remove " + what + ": " + Engine.rootMessage(e), true);
                }
            }
        }
    }

    /** Returns false if the thread was interrupted. */
    private static boolean pause() {
        try {
            Thread.sleep(DELETE_PAUSE_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean isNet(Container container) {
        return container.getLabels().containsKey(RunningCluster.NODE);
    }

    private static String nameOf(Image image) {
        String[] tags = image.getRepoTags();
        return tags == null || tags.length == 0 ? image.getId() : tags[0];
    }

    private static String nameOf(Container container) {
        String[] names = container.getNames();
        return names == null || names.length == 0
                ? String.valueOf(container.getId())
                : names[0].replaceFirst("^/", "");
    }
}
