package raft.harness.plan;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipFile;

/**
 * Names this version of the simulation. Only the same simulation is certain to turn a scenario into
 * the same events.
 *
 * <p>The name is a checksum of the code, so nobody can forget to change it. It does not cover the
 * node or the user's program.
 */
public final class Simulation {
    /** The packages that decide which events happen in a run, and which of them break a rule. */
    public static final List<String> PACKAGES =
            List.of(
                    "clients.protocol",
                    "cluster",
                    "faults",
                    "judge",
                    "plan",
                    "run",
                    "traffic.messages",
                    "virtual",
                    "workload");

    /** Computes the name when it is first needed. */
    private static final class Name {
        static final String VALUE = compute();
    }

    private Simulation() {}

    public static String name() {
        return Name.VALUE;
    }

    private static String compute() {
        try {
            // The class's code source is no help: the start-up cache may name a folder that has
            // moved.
            URL self = Simulation.class.getResource("Simulation.class");
            SortedMap<String, Long> sums =
                    self.openConnection() instanceof JarURLConnection jar
                            ? ofJar(jar.getJarFile())
                            : ofFolder(
                                    Path.of(self.toURI()).resolveSibling("../../..").normalize());
            return HexFormat.of().toHexDigits(sums.toString().hashCode());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the lab's own classes", e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException("cannot find the lab's own classes", e);
        }
    }

    private static boolean belongs(String entry) {
        return entry.endsWith(".class")
                && PACKAGES.stream()
                        .anyMatch(name ->
                                entry.startsWith("raft/harness/" + name.replace('.', '/') + "/"));
    }

    /** A jar already has a checksum of each entry. */
    private static SortedMap<String, Long> ofJar(ZipFile jar) {
        SortedMap<String, Long> sums = new TreeMap<>();
        jar.stream()
                .filter(entry -> belongs(entry.getName()))
                .forEach(entry -> sums.put(entry.getName(), entry.getCrc()));
        return sums;
    }

    private static SortedMap<String, Long> ofFolder(Path root) throws IOException {
        SortedMap<String, Long> sums = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.toList()) {
                String entry = root.relativize(file).toString();
                if (belongs(entry)) {
                    CRC32 sum = new CRC32();
                    sum.update(Files.readAllBytes(file));
                    sums.put(entry, sum.getValue());
                }
            }
        }
        return sums;
    }
}
