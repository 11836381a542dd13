package raft.harness.support.os;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A user of this machine, who need not have an account. IDs from 2^31 on are negative here, as in
 * Java's file attributes.
 */
public record User(int uid, int gid) {
    private static final Path STATUS = Path.of("/proc/self/status");

    /** Returns the user with whose rights this process runs. */
    public static User ofProcess() {
        // Java's UnixSystem is not in a release, and takes a user without an account for root.
        try {
            return Files.isReadable(STATUS)
                    ? inStatus(Files.readAllLines(STATUS, StandardCharsets.ISO_8859_1))
                    : fromIdProgram();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot find out which user runs the lab: " + e.getMessage(), e);
        }
    }

    /** Returns the user who typed the command: under sudo the one who called sudo, not root. */
    public static User atKeyboard() {
        return ofProcess().behindSudo(System.getenv());
    }

    public boolean isRoot() {
        return uid == 0;
    }

    /** Returns whether the file belongs to this user; false if it cannot be examined. */
    public boolean owns(Path file, LinkOption... options) {
        try {
            return Files.getAttribute(file, "unix:uid", options).equals(uid);
        } catch (IOException e) {
            return false;
        }
    }

    /** Only root believes sudo's variables: a process that has switched users may inherit them. */
    User behindSudo(Map<String, String> environment) {
        Integer sudoUid = id(environment.get("SUDO_UID"));
        Integer sudoGid = id(environment.get("SUDO_GID"));
        return isRoot() && sudoUid != null && sudoGid != null ? new User(sudoUid, sudoGid) : this;
    }

    /** Reads the effective IDs from the lines of Linux's /proc/PID/status. */
    static User inStatus(List<String> lines) throws IOException {
        return new User(effective(lines, "Uid:"), effective(lines, "Gid:"));
    }

    private static int effective(List<String> lines, String label) throws IOException {
        for (String line : lines) {
            if (line.startsWith(label)) {
                return requireId(line.split("\\s+", -1)[2]);
            }
        }
        throw new IOException(STATUS + " has no line " + label);
    }

    /** Asks the program id, for a system without /proc. */
    static User fromIdProgram() throws IOException {
        return new User(askId("-u"), askId("-g"));
    }

    private static int askId(String option) throws IOException {
        try (InputStream output =
                new ProcessBuilder("/usr/bin/id", option)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .getInputStream()) {
            return requireId(new String(output.readAllBytes(), StandardCharsets.US_ASCII).strip());
        }
    }

    private static int requireId(String text) throws IOException {
        Integer id = id(text);
        if (id == null) {
            throw new IOException("'" + text + "' is not an ID");
        }
        return id;
    }

    /** Returns null unless the text is an ID. To the kernel, 2^32 - 1 means "nobody is named". */
    private static @Nullable Integer id(@Nullable String text) {
        return text != null && text.matches("[0-9]{1,10}") && Long.parseLong(text) < 0xFFFF_FFFFL
                ? Integer.valueOf(Integer.parseUnsignedInt(text))
                : null;
    }
}
