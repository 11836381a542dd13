package raft.harness.search;

import raft.harness.support.os.SudoFiles;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The folder for test cases that belong to no run and no search: those of seeds, and shrunk ones.
 */
public final class LooseTestCases {
    private LooseTestCases() {}

    /**
     * Creates an empty file for a test case.
     *
     * @param root the folder of all runs
     */
    public static Path newFile(Path root, long seed) throws IOException {
        SudoFiles.writesIn(root);
        Path folder = Files.createDirectories(root.resolve("test-cases"));
        for (int number = 1; ; number++) {
            try {
                return Files.createFile(folder.resolve("seed-" + seed + "." + number + ".json"));
            } catch (FileAlreadyExistsException e) {
                // An earlier command has used this name.
            }
        }
    }
}
