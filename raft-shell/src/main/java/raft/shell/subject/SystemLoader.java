package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.etcd.AntietcdSystem;
import raft.harness.clients.etcd.EtcdSystem;
import raft.harness.clients.protocol.LibrarySystem;
import raft.harness.clients.zookeeper.ZooKeeperSystem;
import raft.harness.faults.FaultKind.Family;
import raft.harness.system.SystemUnderTest;
import raft.shell.command.Home;
import raft.shell.command.UserClasses;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the system that {@code --system} names: a built-in one, or a driver (an implementation of
 * {@link SystemUnderTest}) in a user's jar.
 */
public final class SystemLoader {
    /** The name of our own node, which is not a {@link SystemUnderTest}. */
    public static final String OURS = "raft";

    /** The setting that chooses among several drivers, by name. */
    public static final String DRIVER = "driver-name";

    /** The lab's other systems. Each is made from a folder in docker/systems. */
    private static final SortedMap<String, Function<Path, SystemUnderTest>> BUILT_IN =
            new TreeMap<>(
                    Map.of(
                            "antietcd",
                            systems -> new AntietcdSystem(systems.resolve("antietcd")),
                            "etcd",
                            systems -> new EtcdSystem(systems.resolve("etcd")),
                            "hazelcast",
                            library(
                                    "com.hazelcast:hazelcast",
                                    "3.12.13",
                                    Map.of(Family.KILL, "Hazelcast keeps its data only in memory")),
                            "jgroups-raft",
                            library("org.jgroups:jgroups-raft", "1.0.14.Final", Map.of()),
                            "zookeeper",
                            systems -> new ZooKeeperSystem(systems.resolve("zookeeper"))));

    /** The system and its settings, for example {@code etcd:reads=serializable}. */
    private static final Pattern FORM = Pattern.compile("(.+?)(?::([^:/]+=.*))?");

    /** The names of the systems, for tab completion. */
    static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.concat(Stream.of(OURS), BUILT_IN.keySet().stream()).iterator();
        }
    }

    private SystemLoader() {}

    private static Function<Path, SystemUnderTest> library(
            String library, String version, Map<Family, String> cannot) {
        return systems -> new LibrarySystem(systems.resolve("library"), library, version, cannot);
    }

    /**
     * Returns the configured system.
     *
     * @param text {@code NAME[:SETTING=VALUE,…]}; NAME may also be a class path with a {@link
     *     ServiceLoader} provider of {@link SystemUnderTest}
     * @throws IllegalArgumentException with one sentence that says what is wrong
     */
    public static SystemUnderTest load(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("--system needs a name or a jar");
        }
        String name = matcher.group(1);
        Map<String, String> settings = settings(matcher.group(2));
        SystemUnderTest system;
        var builtIn = BUILT_IN.get(name);
        if (builtIn != null) {
            system = builtIn.apply(Home.folder().resolve("docker/systems"));
        } else if (Files.exists(Path.of(name))
                || name.contains(File.pathSeparator)
                || settings.containsKey(DRIVER)) {
            system = driver(name, settings.remove(DRIVER));
        } else {
            throw new IllegalArgumentException(
                    "unknown system '"
                            + name
                            + "'; use "
                            + String.join(", ", new Names())
                            + " or the path of a jar with a driver (for a Raft node in an image,"
                            + " use --image)");
        }
        system.configure(settings);
        return system;
    }

    private static Map<String, String> settings(@Nullable String text) {
        Map<String, String> settings = new LinkedHashMap<>();
        // A value may contain commas.
        for (String one : text == null ? new String[0] : text.split(",(?=[^,=]*=|$)", -1)) {
            int equals = one.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException(
                        "a setting of a system is NAME=VALUE, not '" + one + "'");
            }
            settings.put(one.substring(0, equals), one.substring(equals + 1));
        }
        return settings;
    }

    private static SystemUnderTest driver(String path, @Nullable String name) {
        List<SystemUnderTest> all = drivers(path);
        List<SystemUnderTest> found =
                all.stream().filter(one -> name == null || one.name().equals(name)).toList();
        if (found.size() == 1) {
            return found.getFirst();
        }
        if (all.isEmpty()) {
            throw new IllegalArgumentException(
                    path + " contains no driver; docs/drivers.md shows how to build one");
        }
        throw new IllegalArgumentException(
                path
                        + " has the drivers "
                        + all.stream().map(SystemUnderTest::name).toList()
                        + "; choose one with --system "
                        + path
                        + ":"
                        + DRIVER
                        + "=NAME");
    }

    /**
     * Returns all drivers on a class path.
     *
     * @throws IllegalArgumentException with one sentence that says what is wrong
     */
    public static List<SystemUnderTest> drivers(String path) {
        try {
            return ServiceLoader.load(SystemUnderTest.class, UserClasses.loader(path, "--system"))
                    .stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new IllegalArgumentException(
                    "the driver in " + path + " cannot be loaded: " + e.getMessage(), e);
        }
    }
}
