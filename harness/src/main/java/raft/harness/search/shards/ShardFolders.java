package raft.harness.search.shards;

import raft.checker.history.TemporaryFiles;
import raft.harness.support.files.FileTools;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results of shards that a user wants to merge. */
public final class ShardFolders implements AutoCloseable {
    /** How deep to search: downloaded results may be several folders below the given one. */
    private static final int DEPTH_MAX = 6;

    private final List<Path> parts;

    /** Temporary folder for results that are unpacked from the logs of remote jobs. */
    private final Path unpacked;

    /**
     * @param parts folders with results in them or in their subfolders, or logs of remote jobs that
     *     contain packed results (see {@link Parcel})
     */
    public ShardFolders(List<Path> parts) throws IOException {
        this.parts = parts;
        this.unpacked = TemporaryFiles.folder("raft-shards");
    }

    /**
     * Returns all folders that contain a file with this name, sorted by folder name.
     *
     * @throws IllegalArgumentException if one of the given folders or logs has no such file
     */
    public List<Path> with(String fileName) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path part : parts) {
            List<Path> files = new ArrayList<>();
            for (Path log : logs(part)) {
                Path folder = Files.createTempDirectory(unpacked, "log");
                Parcel.read(log, folder);
                files.addAll(files(folder, fileName));
            }
            if (Files.isDirectory(part)) {
                files.addAll(files(part, fileName));
            }
            if (files.isEmpty()) {
                throw new IllegalArgumentException(
                        "'" + part + "' has no results to merge: it contains no " + fileName);
            }
            files.forEach(file -> found.add(file.toAbsolutePath().normalize().getParent()));
        }
        return found.stream().distinct().sorted(Comparator.comparing(Path::getFileName)).toList();
    }

    private static List<Path> logs(Path part) throws IOException {
        if (!Files.isDirectory(part)) {
            return Files.exists(part) ? List.of(part) : List.of();
        }
        List<Path> found = new ArrayList<>();
        try (Stream<Path> all = Files.list(part)) {
            for (Path log : all.filter(path -> path.toString().endsWith(".log")).toList()) {
                if (Parcel.exitStatus(log).isPresent()) {
                    found.add(log);
                }
            }
        }
        return found;
    }

    private static List<Path> files(Path folder, String name) throws IOException {
        try (Stream<Path> all = Files.walk(folder, DEPTH_MAX)) {
            return all.filter(path -> path.endsWith(name)).toList();
        }
    }

    /** Returns what the user should do about shards that are missing or have not finished. */
    public static String words(List<Shard> missing) {
        return "Missing or unfinished shards: "
                + missing.stream().map(Shard::toString).collect(Collectors.joining(", "))
                + ". Run them with --shard, then merge again.";
    }

    /**
     * Checks that two folders hold shards that ran with the same options.
     *
     * @param options options of the first folder, without the shard's number
     * @param others options of the other folder
     * @throws IllegalArgumentException if the options differ
     */
    public static void checkSame(Path one, Object options, Path other, Object others) {
        JsonNode mine = JsonMapper.shared().valueToTree(options);
        JsonNode its = JsonMapper.shared().valueToTree(others);
        for (String name : mine.propertyNames()) {
            if (!mine.get(name).equals(its.get(name))) {
                throw new IllegalArgumentException(
                        String.format(
                                "cannot merge %s and %s: they differ in '%s'", one, other, name));
            }
        }
    }

    /** Deletes what was unpacked. */
    @Override
    public void close() throws IOException {
        FileTools.deleteTree(unpacked);
    }
}
