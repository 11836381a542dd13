package raft.shell.history;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.UUID;

/** Writes the file of an export. An error leaves no half file, and changes no existing one. */
final class ExportFile {
    /** The text of the file. */
    interface Content {
        void writeTo(Writer out) throws IOException;
    }

    private ExportFile() {}

    static void write(Path target, Content content) throws IOException {
        if (!Files.exists(target)) {
            replace(target, content);
        } else if (Files.isRegularFile(target)) {
            replace(target.toRealPath(), content);
        } else {
            // A pipe or a device, such as /dev/stdout, must stay what it is.
            writeInto(target, content);
        }
    }

    private static void replace(Path target, Content content) throws IOException {
        // Files.createTempFile would make the export unreadable for other users.
        Path fresh = Files.createFile(target.resolveSibling(".raft-export-" + UUID.randomUUID()));
        try {
            writeInto(fresh, content);
            if (Files.exists(target)) {
                copyPermissions(target, fresh);
            }
            Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    /** A file system without permissions shows the same for all files, and refuses a change. */
    private static void copyPermissions(Path from, Path to) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(from);
        if (!permissions.equals(Files.getPosixFilePermissions(to))) {
            Files.setPosixFilePermissions(to, permissions);
        }
    }

    private static void writeInto(Path file, Content content) throws IOException {
        try (Writer out =
                new BufferedWriter(
                        new OutputStreamWriter(
                                Files.newOutputStream(file), StandardCharsets.UTF_8))) {
            content.writeTo(out);
        }
    }
}
