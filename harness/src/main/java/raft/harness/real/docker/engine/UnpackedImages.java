package raft.harness.real.docker.engine;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Volume;
import com.google.common.primitives.Longs;

import raft.harness.real.host.Shell;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the files of images in volumes, so that a {@link Sandbox} can mount them. The engine itself
 * unpacks them, and runs none of their code.
 */
public final class UnpackedImages {
    /** The label of such a volume. Its value is the size in bytes. */
    private static final String SIZE = "raftlab.unpacked";

    private static final String CREATED = "raftlab.unpacked.created";

    static final int COUNT_MAX = 12;
    static final long BYTES_MAX = 4L << 30;

    /** The file 'ready' is written last, so a killed lab leaves no half image. */
    private static final String CLEAR_UNLESS_READY =
            "cd /image && if [ -e ready ]; then echo ready; else rm -rf root && mkdir -m 755 root;"
                    + " fi";

    /** The keys that this process has seen complete. */
    private static final Set<String> COMPLETE = ConcurrentHashMap.newKeySet();

    /**
     * @param createdMillis since 1970
     */
    record Cached(String volume, long bytes, long createdMillis) {}

    private final Engine engine;
    private final Consumer<String> progress;

    UnpackedImages(Engine engine, Consumer<String> progress) {
        this.engine = engine;
        this.progress = progress;
    }

    /** Builds or pulls an image unless it is present, and returns how its containers start. */
    public static ContainerSpec of(ImageSource source, Consumer<String> progress)
            throws IOException {
        return Engine.with(engine -> {
            String tag = Images.ensure(engine, source, progress).node();
            String name =
                    source instanceof ImageSource.Named && !tag.startsWith("raftlab/")
                            ? tag
                            : tag.replaceFirst(":[^:/]*$", "");
            return ContainerSpec.of(
                    new UnpackedImages(engine, progress).ensure(name, tag),
                    Objects.requireNonNull(
                            engine.commands().inspectImageCmd(tag).exec().getConfig()));
        });
    }

    static String volume(String key) {
        return "raftlab-image-" + key;
    }

    /** Unpacks an image that the engine has, unless that has been done. */
    UnpackedImage ensure(String name, String image) throws IOException {
        InspectImageResponse facts = engine.commands().inspectImageCmd(image).exec();
        String key = ImageIdentity.layersDigest(facts).substring(0, 24);
        if (!engine.architecture().equals(facts.getArch())) {
            throw new EngineException(
                    "the image %s is for %s, and virtual time runs only programs for %s; use an image for that architecture, or --no-virtual-time"
                            .formatted(name, facts.getArch(), engine.architecture()));
        }
        String tools = Images.tools(engine, progress);
        VolumeLeases.take(volume(key));
        var store = new ImageStore(engine, ProjectFolder.find(), ProjectFolder.cache(), progress);
        try (var _ = store.lock(volume(key))) {
            if (!exists(engine, key)) {
                COMPLETE.remove(key);
                create(key, Objects.requireNonNullElse(facts.getSize(), 0L));
            }
            if (!COMPLETE.contains(key)) {
                fill(key, name, image, tools);
                COMPLETE.add(key);
            }
        }
        return new UnpackedImage(name, ImageIdentity.of(facts), key);
    }

    static boolean exists(Engine engine, String key) {
        try {
            engine.commands().inspectVolumeCmd(volume(key)).exec();
            return true;
        } catch (NotFoundException e) {
            return false;
        }
    }

    private void create(String key, long bytes) throws IOException {
        engine.commands()
                .createVolumeCmd()
                .withName(volume(key))
                .withLabels(
                        Map.of(
                                SIZE,
                                Long.toString(bytes),
                                CREATED,
                                Long.toString(System.currentTimeMillis())))
                .exec();
        for (String volume : surplus(cached(engine), VolumeLeases.own())) {
            var _ = remove(engine, volume);
        }
    }

    /** Returns the oldest volumes, as far as all together exceed a bound. */
    static List<String> surplus(List<Cached> all, Set<String> wanted) {
        List<String> surplus = new ArrayList<>();
        long bytes = all.stream().mapToLong(Cached::bytes).sum();
        for (Cached one :
                all.stream().sorted(Comparator.comparingLong(Cached::createdMillis)).toList()) {
            if ((bytes > BYTES_MAX || all.size() - surplus.size() > COUNT_MAX)
                    && !wanted.contains(one.volume)) {
                surplus.add(one.volume);
                bytes -= one.bytes;
            }
        }
        return surplus;
    }

    private void fill(String key, String name, String image, String tools) throws IOException {
        Map<String, String> labels = Owner.here("unpack-" + key).labels();
        var errands = new Errands(engine, tools, labels);
        if (inVolume(errands, key, CLEAR_UNLESS_READY).contains("ready")) {
            return;
        }
        progress.accept("unpacking the image " + name + " (once)");
        try {
            String source =
                    new Errands(engine, image, labels)
                            .create(List.of("/never-started"), HostConfig.newHostConfig());
            String target =
                    errands.create(
                            List.of("true"),
                            HostConfig.newHostConfig()
                                    .withBinds(new Bind(volume(key), new Volume("/image"), true)));
            try (InputStream files = engine.streams().exportContainerCmd(source).exec()) {
                engine.streams()
                        .copyArchiveToContainerCmd(target)
                        .withTarInputStream(files)
                        .withRemotePath("/image/root")
                        .exec();
            }
        } catch (RuntimeException e) {
            throw new EngineException(
                    "the image %s could not be unpacked: %s".formatted(name, Engine.rootMessage(e)),
                    e);
        } finally {
            var _ = Cleaner.removeRun(engine, "unpack-" + key);
        }
        // The engine has added these for the container, with the time of today.
        var _ =
                inVolume(
                        errands,
                        key,
                        "cd /image/root && touch -c -h -d @0 . .dockerenv dev proc sys etc && sync"
                                + " -f . && : >../ready");
    }

    private static String inVolume(Errands errands, String key, String script) throws IOException {
        Shell.Answer answer =
                errands.run(
                        List.of("sh", "-c", script),
                        Map.of("/image", volume(key)),
                        Capability.DAC_OVERRIDE,
                        Capability.FOWNER);
        if (!answer.ok()) {
            throw new EngineException(
                    "the volume %s cannot be prepared (%s); run ./raft clean"
                            .formatted(volume(key), answer.output().strip()));
        }
        return answer.output();
    }

    private static List<Cached> cached(Engine engine) {
        return Stream.ofNullable(
                        engine.commands()
                                .listVolumesCmd()
                                .withFilter("label", List.of(SIZE))
                                .exec()
                                .getVolumes())
                .flatMap(List::stream)
                .map(one ->
                        new Cached(
                                one.getName(),
                                number(one.getLabels(), SIZE),
                                number(one.getLabels(), CREATED)))
                .toList();
    }

    private static long number(Map<String, String> labels, String name) {
        return Objects.requireNonNullElse(Longs.tryParse(labels.getOrDefault(name, "")), 0L);
    }

    /** Removes all that no living lab has used. */
    public static List<Cleaner.Report> removeAll(Engine engine) throws IOException {
        List<Cleaner.Report> reports = new ArrayList<>();
        for (Cached one : cached(engine)) {
            reports.add(remove(engine, one.volume));
        }
        return reports;
    }

    private static Cleaner.Report remove(Engine engine, String volume) throws IOException {
        return Objects.requireNonNullElse(
                VolumeLeases.ifUnused(volume, () -> removeNow(engine, volume)), leftAlone(volume));
    }

    private static Cleaner.Report leftAlone(String volume) {
        return new Cleaner.Report("left volume " + volume + " alone: another run has it", false);
    }

    private static Cleaner.Report removeNow(Engine engine, String volume) {
        try {
            engine.commands().removeVolumeCmd(volume).exec();
            return new Cleaner.Report("removed volume " + volume, false);
        } catch (ConflictException | NotFoundException e) {
            return leftAlone(volume);
        } catch (DockerException e) {
            return new Cleaner.Report(
                    "could not remove volume " + volume + ": " + Engine.rootMessage(e), true);
        }
    }
}
