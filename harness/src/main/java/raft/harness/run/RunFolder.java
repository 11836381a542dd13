package raft.harness.run;

import raft.harness.explain.report.SavedRun;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.os.SudoFiles;

import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/**
 * The folder of a run: {@code <root>/<name>/<UTC time>-<seed>/}.
 *
 * <p>A test's folder contains test.json, plan.json, history.jsonl, nodes/ and results.json. {@code
 * <root>/latest} links to the newest run. JSON files are replaced atomically.
 */
public final class RunFolder {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss").withZone(ZoneOffset.UTC);
    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

    /** An empty file that exists while the run lasts, and stays if its process is killed. */
    public static final String RUNNING = "running";

    private final Path path;

    private RunFolder(Path path) {
        this.path = path;
    }

    /**
     * Creates the folder of a new run.
     *
     * @param root usually histories/
     * @param name usually the workload's name
     * @throws IOException if it cannot be created; the message names the path
     */
    public static RunFolder create(Path root, String name, long seed, Instant now)
            throws IOException {
        Path parent = root.resolve(name);
        SudoFiles.writesIn(root);
        Files.createDirectories(parent);
        String base = TIME.format(now) + "-" + seed;
        for (int attempt = 1; ; attempt++) {
            Path path = parent.resolve(attempt == 1 ? base : base + "." + attempt);
            try {
                Files.createDirectory(path);
            } catch (FileAlreadyExistsException taken) {
                continue;
            }
            Files.createDirectories(path.resolve("nodes"));
            pointLatest(root, path);
            return new RunFolder(path);
        }
    }

    /**
     * Makes a run the newest one. Synchronized, because all threads of this process use the same
     * name for the temporary link.
     */
    public static synchronized void pointLatest(Path root, Path path) throws IOException {
        Path fresh = root.resolve("latest.new-" + ProcessHandle.current().pid());
        Files.deleteIfExists(fresh);
        Files.createSymbolicLink(fresh, root.relativize(path));
        Files.move(
                fresh,
                root.resolve("latest"),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    /** Saves {@code content} as formatted JSON and atomically replaces an older file. */
    public void save(String fileName, FileFormat format, Object content) throws IOException {
        FileTools.replace(
                path.resolve(fileName), JSON.writeValueAsString(format.stamped(content)) + "\n");
    }

    /** Tells other processes whether they can follow this run. */
    public void setRunning(boolean running) throws IOException {
        if (running) {
            Files.writeString(path.resolve(RUNNING), "");
        } else {
            Files.deleteIfExists(path.resolve(RUNNING));
        }
    }

    public Path path() {
        return path;
    }

    public Path historyFile() {
        return path.resolve(SavedRun.HISTORY);
    }
}
