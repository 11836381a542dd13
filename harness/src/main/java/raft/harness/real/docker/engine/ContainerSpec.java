package raft.harness.real.docker.engine;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.HostConfig;
import com.google.common.base.Strings;

import org.jspecify.annotations.Nullable;

import raft.harness.system.Deployment;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What an engine would make a container from. A {@link Sandbox} makes a host for the scheduler from
 * it.
 *
 * @param image null for an empty root folder
 * @param folder the working folder
 * @param healthCheck null if it has none
 */
public record ContainerSpec(
        @Nullable UnpackedImage image,
        List<String> command,
        Map<String, String> environment,
        String folder,
        Rights rights,
        Set<Trait> traits,
        List<Mount> mounts,
        @Nullable HealthProbe healthCheck) {
    public static final String USUAL_PATH =
            "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /** For a host that runs only the lab's static programs. */
    public static final ContainerSpec EMPTY =
            new ContainerSpec(
                    null, List.of(), Map.of(), "/", Rights.NONE, Set.of(), List.of(), null);

    /**
     * @param command succeeds once the container is ready
     * @param timeout a check that takes longer is ended, and counts as failed
     */
    public record HealthProbe(List<String> command, Duration timeout) {
        private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(30);

        static @Nullable HealthProbe of(@Nullable HealthCheck check) {
            List<String> test = check == null ? null : check.getTest();
            if (check == null || test == null || test.size() < 2) {
                return null;
            }
            long nanos = Objects.requireNonNullElse(check.getTimeout(), 0L);
            return new HealthProbe(
                    test.getFirst().equals("CMD-SHELL")
                            ? List.of("/bin/sh", "-c", test.get(1))
                            : test.subList(1, test.size()),
                    nanos > 0 ? Duration.ofNanos(nanos) : USUAL_TIMEOUT);
        }
    }

    public enum Trait {
        READ_ONLY,
        INIT,
        OPEN_INPUT
    }

    /**
     * @param user as in a Dockerfile
     * @param capabilities those of root, one bit each
     */
    public record Rights(String user, List<String> groups, long capabilities) {
        /** Linux's names in the order of their bits. */
        private static final List<String> NAMES =
                List.of(
                        ("CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID"
                             + " SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN"
                             + " NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT"
                             + " SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE"
                             + " SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL"
                             + " SETFCAP")
                                .split(" "));

        public static final Rights NONE = new Rights("0", List.of(), 0);

        /** What Docker gives a container unless it is told otherwise. */
        public static final Rights USUAL =
                new Rights(
                        "0",
                        List.of(),
                        bits(
                                Stream.of(
                                        "CHOWN DAC_OVERRIDE FOWNER FSETID KILL SETGID SETUID SETPCAP NET_BIND_SERVICE NET_RAW SYS_CHROOT MKNOD AUDIT_WRITE SETFCAP"
                                                .split(" "))));

        private static long bits(Stream<String> names) {
            return names.mapToLong(name ->
                            name.equals("ALL")
                                    ? -1
                                    : NAMES.contains(name) ? 1L << NAMES.indexOf(name) : 0)
                    .reduce(0, (left, right) -> left | right);
        }

        private static long bits(Capability @Nullable [] some) {
            return some == null ? 0 : bits(Stream.of(some).map(Capability::name));
        }

        /** With SYS_ADMIN, a node could uncover what the sandbox hides from it. */
        static Rights of(String user, HostConfig host) {
            long kept = (USUAL.capabilities & ~bits(host.getCapDrop())) | bits(host.getCapAdd());
            return new Rights(
                    user,
                    Objects.requireNonNullElse(host.getGroupAdd(), List.of()),
                    kept & ~bits(Stream.of("SYS_ADMIN")));
        }

        public Rights withoutCapabilities() {
            return new Rights(user, groups, 0);
        }
    }

    /**
     * @param source see each kind
     * @param owner null unless this is a volume that stands for an empty folder of the user
     */
    public record Mount(
            Kind kind, String path, String source, Deployment.@Nullable VolumeOwner owner) {
        public enum Kind {
            /** The source is a name that other hosts share, or "". */
            VOLUME,
            READ_ONLY_VOLUME,

            /** A volume in which any user can write, unless the image gives it to one. */
            OPEN_VOLUME,

            /** It is empty at each start. */
            TMPFS,

            /** The source is the text of the file. */
            TEXT,

            /** From here on, the source is a path of this machine, which no host can change. */
            READ_ONLY,
            COPY,

            /** A copy in which the node keeps its state, as in a volume. */
            PROJECT,

            /** Like a copy, but read-only if the kernel allows no overlay there. */
            LAYER
        }

        public Mount(Kind kind, String path, String source) {
            this(kind, path, source, null);
        }

        public Mount(Deployment.VolumeOwner owner) {
            this(Kind.VOLUME, owner.path(), "", owner);
        }

        public Mount(Kind kind, String path) {
            this(kind, path, "");
        }

        public boolean isOfMachine() {
            return kind == Kind.READ_ONLY
                    || kind == Kind.COPY
                    || kind == Kind.PROJECT
                    || kind == Kind.LAYER;
        }

        /** Returns whether this is a disk of one node. */
        public boolean isOwnVolume() {
            return (kind == Kind.VOLUME || kind == Kind.OPEN_VOLUME) && source.isEmpty();
        }
    }

    /** Returns what {@code docker run} does with an image. */
    static ContainerSpec of(UnpackedImage image, ContainerConfig config) {
        Map<String, String> environment = new TreeMap<>(Map.of("PATH", USUAL_PATH));
        Stream.ofNullable(config.getEnv())
                .flatMap(Stream::of)
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> environment.put(parts[0], parts[1]));
        String folder = Strings.nullToEmpty(config.getWorkingDir());
        String user = Strings.nullToEmpty(config.getUser());
        return new ContainerSpec(
                image,
                Containers.command(config),
                environment,
                folder.isEmpty() ? "/" : folder,
                new Rights(user.isEmpty() ? "0" : user, List.of(), Rights.USUAL.capabilities),
                Set.of(),
                Stream.ofNullable(config.getVolumes())
                        .flatMap(all -> all.keySet().stream())
                        .map(path -> new Mount(Mount.Kind.VOLUME, path))
                        .toList(),
                HealthProbe.of(config.getHealthcheck()));
    }

    /**
     * Returns what a container has been created with.
     *
     * @param isShared says whether other containers have a volume of this name too
     */
    static ContainerSpec of(
            UnpackedImage image, InspectContainerResponse container, Predicate<String> isShared) {
        HostConfig host = container.getHostConfig();
        ContainerSpec plain = of(image, container.getConfig());
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        if (Boolean.TRUE.equals(host.getReadonlyRootfs())) {
            traits.add(Trait.READ_ONLY);
        }
        if (Boolean.TRUE.equals(host.getInit())) {
            traits.add(Trait.INIT);
        }
        if (Boolean.TRUE.equals(container.getConfig().getStdinOpen())) {
            traits.add(Trait.OPEN_INPUT);
        }
        Stream<Mount> mounts =
                Stream.concat(
                        Stream.ofNullable(container.getMounts())
                                .flatMap(List::stream)
                                .map(one -> mount(one, isShared)),
                        Stream.ofNullable(host.getTmpFs())
                                .flatMap(all -> all.keySet().stream())
                                .map(path -> new Mount(Mount.Kind.TMPFS, path)));
        return plain.with(Rights.of(plain.rights.user, host), traits).withMounts(mounts.toList());
    }

    private static Mount mount(InspectContainerResponse.Mount given, Predicate<String> isShared) {
        String path = Objects.requireNonNull(given.getDestination()).getPath();
        String volume = Strings.nullToEmpty(given.getName());
        String source = Strings.nullToEmpty(given.getSource());
        boolean isWritable = Boolean.TRUE.equals(given.getRW());
        if (!volume.isEmpty()) {
            return new Mount(
                    isWritable ? Mount.Kind.VOLUME : Mount.Kind.READ_ONLY_VOLUME,
                    path,
                    isShared.test(volume) ? volume : "");
        }
        // Docker Desktop names a path of the Mac by its place in the virtual machine.
        return source.isEmpty()
                ? new Mount(Mount.Kind.TMPFS, path)
                : new Mount(
                        isWritable ? Mount.Kind.COPY : Mount.Kind.READ_ONLY,
                        path,
                        source.replaceFirst("^/host_mnt/", "/"));
    }

    public ContainerSpec with(Rights others, Set<Trait> otherTraits) {
        return new ContainerSpec(
                image, command, environment, folder, others, otherTraits, mounts, healthCheck);
    }

    public ContainerSpec withCommand(List<String> other, String otherFolder) {
        return new ContainerSpec(
                image, other, environment, otherFolder, rights, traits, mounts, healthCheck);
    }

    /** Returns it with more variables. */
    public ContainerSpec withEnvironment(Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(environment);
        all.putAll(more);
        return new ContainerSpec(image, command, all, folder, rights, traits, mounts, healthCheck);
    }

    /**
     * Returns it with more mounts, which replace those at the same paths. Each comes before those
     * inside it.
     */
    public ContainerSpec withMounts(List<Mount> more) {
        SortedMap<String, Mount> all = new TreeMap<>();
        Stream.concat(mounts.stream(), more.stream())
                .forEach(one -> all.put(Path.of("/", one.path).normalize().toString(), one));
        return new ContainerSpec(
                image,
                command,
                environment,
                folder,
                rights,
                traits,
                List.copyOf(all.values()),
                healthCheck);
    }
}
