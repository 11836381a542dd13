package raft.shell.command;

import raft.harness.support.os.UserHome;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the home folder in paths that no shell has expanded, such as those in a file. */
public final class TypedPaths {
    private static final Pattern HOME = Pattern.compile("(~|\\$HOME|\\$\\{HOME})(?=/|$)");
    private static final Pattern EXPANSION = Pattern.compile("^~|\\$[{(A-Za-z_]");

    private TypedPaths() {}

    /** Replaces {@code ~} or {@code $HOME} at the start of a path. */
    public static String expanded(String path) {
        Matcher home = HOME.matcher(path);
        return home.lookingAt() ? UserHome.folder() + path.substring(home.end()) : path;
    }

    /** Converts an argument. A path that exists as it was typed keeps its meaning. */
    public static Path of(String argument) {
        Path typed = Path.of(argument);
        return Files.exists(typed) ? typed : Path.of(expanded(argument));
    }

    /** Returns whether a shell would expand more of this path than the lab does. */
    public static boolean needsShell(String path) {
        return EXPANSION.matcher(expanded(path)).find();
    }
}
