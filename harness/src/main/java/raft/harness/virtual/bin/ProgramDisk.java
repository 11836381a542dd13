package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Init;
import raft.harness.clients.program.Program;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The disk of one program in virtual time. The launcher watches it, so that a kill can come just
 * before any change of a file, and a power loss can remove what was not synced.
 * harness/native/launcher/files.c describes the control files.
 */
final class ProgramDisk {
    private final Path files;
    private final Path control;
    private final Path synced;
    private final @Nullable Path launcher;

    /**
     * Whether an earlier process of the node has synced a file, and whether one has saved data in a
     * way that the lab cannot follow.
     */
    private boolean syncs;

    private boolean isOpaque;

    /**
     * @param watched whether the program promises to keep its state there
     */
    ProgramDisk(Path folder, String node, boolean watched) {
        this.files = folder.resolve(Init.disk(node));
        this.control = folder.resolve("nodes/" + node + "/launcher").toAbsolutePath();
        this.synced = control.resolve("synced");
        Path tools = watched ? FaultTools.find(_ -> {}).value() : null;
        this.launcher = tools == null ? null : tools.resolve("launcher");
    }

    Program watching(Program program) {
        return launcher == null
                ? program
                : program.inside(List.of(launcher.toString(), control.toString(), "files"));
    }

    /** Prepares the start of a process. All that the disk holds now counts as synced. */
    void begin() throws IOException {
        Files.createDirectories(files);
        if (launcher == null) {
            return;
        }
        readMarks();
        FileTools.deleteTree(synced);
        Files.createDirectories(synced);
        Files.deleteIfExists(control.resolve("strike"));
        for (Path file : regularFiles()) {
            Files.createLink(synced.resolve(inode(file) + ".pin"), file);
            Files.copy(file, synced.resolve(inode(file)));
        }
    }

    /**
     * Kills the process when it has changed or synced its files this often and is about to do it
     * again. Returns false if that is impossible.
     */
    boolean strikeAfter(int changes) throws IOException {
        if (launcher == null || Files.exists(control.resolve("problem"))) {
            return false;
        }
        Files.writeString(control.resolve("strike"), Integer.toString(changes));
        return true;
    }

    /**
     * Gives each file the content of its last sync, after the process has ended. A program that
     * never syncs loses nothing: it does not claim to survive a power loss.
     *
     * @return whether a file has changed
     */
    boolean loseUnsynced() throws IOException {
        readMarks();
        boolean lost = false;
        for (Path file : syncs && !isOpaque ? regularFiles() : List.<Path>of()) {
            Path copy = synced.resolve(inode(file));
            byte[] kept = Files.exists(copy) ? Files.readAllBytes(copy) : new byte[0];
            lost |= !Arrays.equals(kept, Files.readAllBytes(file));
            Files.write(file, kept);
        }
        return lost;
    }

    /**
     * Takes the files away from a process that lives on, as if it had been killed. What it still
     * has in its buffers goes into the old ones. The launcher's copies follow the files.
     */
    void detach() throws IOException {
        for (Path file : regularFiles()) {
            Path copy = synced.resolve(inode(file));
            Path fresh =
                    Files.copy(
                            file,
                            file.resolveSibling(".raftlab-copy"),
                            StandardCopyOption.COPY_ATTRIBUTES);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
            if (Files.exists(copy)) {
                Files.move(copy, synced.resolve(inode(file)), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Makes this the empty disk of a new run. */
    void erase() throws IOException {
        FileTools.deleteTree(files);
        FileTools.deleteTree(synced);
        syncs = false;
        isOpaque = false;
    }

    /** Removes what only the lab needs. */
    void close() throws IOException {
        FileTools.deleteTree(control);
    }

    private void readMarks() {
        syncs |= Files.exists(synced.resolve("some"));
        isOpaque |= Files.exists(synced.resolve("unknown"));
    }

    private List<Path> regularFiles() throws IOException {
        Set<String> seen = new HashSet<>();
        List<Path> found = new ArrayList<>();
        try (Stream<Path> all = Files.walk(files)) {
            for (Path file :
                    all.filter(one -> Files.isRegularFile(one, LinkOption.NOFOLLOW_LINKS))
                            .toList()) {
                if (seen.add(inode(file))) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    private static String inode(Path file) throws IOException {
        return String.valueOf(Files.getAttribute(file, "unix:ino"));
    }
}
