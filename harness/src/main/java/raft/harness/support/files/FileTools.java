package raft.harness.support.files;

import org.apache.commons.io.file.PathUtils;

import raft.checker.history.Surrogates;
import raft.checker.history.TemporaryFiles;

import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Operations that {@link Files} lacks. */
public final class FileTools {
    private FileTools() {}

    /** Writes a file atomically: readers see either the old text or all of the new one. */
    public static void replace(Path file, String text) throws IOException {
        String writer = ProcessHandle.current().pid() + "-" + Thread.currentThread().threadId();
        Path fresh = file.resolveSibling(file.getFileName() + "." + writer + ".new");
        try {
            writeText(fresh, text);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    /** Writes a text that may quote a store or a history, and so may have any character. */
    public static Path writeText(Path file, CharSequence text, OpenOption... options)
            throws IOException {
        return Files.writeString(file, Surrogates.encodable(text.toString()), options);
    }

    /** Opens a file for JSON that may have any character; see {@link #writeText}. */
    public static BufferedWriter newWriter(Path file) throws IOException {
        Writer out = Files.newBufferedWriter(file);
        var escaping =
                new Writer() {
                    @Override
                    public void write(char[] text, int from, int count) throws IOException {
                        out.write(Surrogates.encodable(new String(text, from, count)));
                    }

                    @Override
                    public void flush() throws IOException {
                        out.flush();
                    }

                    @Override
                    public void close() throws IOException {
                        out.close();
                    }
                };
        return new BufferedWriter(escaping);
    }

    /** Deletes a file or a whole folder, if it exists. Does not follow symbolic links. */
    public static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e);
        }
    }

    /**
     * Copies a file or a whole folder, unless it is missing or its copy exists. Does not follow
     * symbolic links.
     */
    public static void copyTree(Path from, Path to) throws IOException {
        if (!Files.exists(from) || Files.exists(to)) {
            return;
        }
        Files.createDirectories(to.toAbsolutePath().getParent());
        var _ = PathUtils.copyDirectory(from, to, LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Creates a folder for programs that the lab builds, and deletes it when the lab ends. All
     * users may read it, because under sudo the programs run as another user.
     */
    public static Path temporaryFolder(String prefix) throws IOException {
        return temporaryFolder(TemporaryFiles.system(), prefix);
    }

    /** As {@link #temporaryFolder(String)}, inside another folder. */
    public static Path temporaryFolder(Path parent, String prefix) throws IOException {
        Path folder =
                Files.setPosixFilePermissions(
                        TemporaryFiles.folder(parent, prefix),
                        PosixFilePermissions.fromString("rwxr-xr-x"));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteQuietly(folder)));
        return folder;
    }

    private static void deleteQuietly(Path folder) {
        try {
            deleteTree(folder);
        } catch (IOException e) {
            // The next run removes it.
        }
    }

    /** Finds a program in a list of folders, such as the value of PATH. */
    public static Optional<Path> program(String name, String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator))
                .filter(folder -> !folder.isBlank())
                .map(folder -> Path.of(folder, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }
}
