package raft.shell.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The folders in which a benchmark puts the program with a mistake, and its runs. */
final class KeptProjects {
    @Option(
            names = "--store",
            paramLabel = "DIR",
            description = "keep each program and its failed run in a new folder there")
    @Nullable Path store;

    Path create(Mistake mistake) throws IOException {
        return store == null
                ? Files.createTempDirectory("raft-bench")
                : Files.createTempDirectory(
                        Files.createDirectories(store.toAbsolutePath()), mistake.id() + "-");
    }

    void release(Path folder) throws IOException {
        if (store == null) {
            FileTools.deleteTree(folder);
        }
    }
}
