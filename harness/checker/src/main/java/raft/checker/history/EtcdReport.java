package raft.checker.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the files of a report of etcd's robustness tests. A report has one file
 * client-N/operations.json per client. Only all of them together are a history: alone, a client
 * seems to read values that were never written.
 */
public final class EtcdReport {
    private static final String FILE = "operations.json";

    private EtcdReport() {}

    /** Returns the files of all clients in a report's folder, sorted; none for another folder. */
    public static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> inside = Files.list(folder)) {
            return inside.filter(EtcdReport::isClient)
                    .map(client -> client.resolve(FILE))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .toList();
        }
    }

    /** Returns all files of the report that {@code file} is part of, or else only that file. */
    public static List<Path> around(Path file) throws IOException {
        Path client = file.toAbsolutePath().normalize().getParent();
        if (client == null
                || client.getParent() == null
                || !file.endsWith(FILE)
                || !isClient(client)) {
            return List.of(file);
        }
        List<Path> all = files(client.getParent());
        return all.size() > 1 ? all : List.of(file);
    }

    private static boolean isClient(Path folder) {
        return String.valueOf(folder.getFileName()).matches("client-\\d+");
    }
}
