package raft.harness.virtual.scheduled;

import com.google.common.collect.Maps;

import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.real.netns.NodeCommand;
import raft.harness.support.os.User;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The environment of programs in virtual time. Its size moves their memory, and so can change a
 * run.
 */
public final class Variables {

    /** These differ from one terminal or build to the next, or concern only the lab. */
    private static final Pattern PASSING =
            Pattern.compile(
                    String.join(
                            "|",
                            "_|SHLVL|OLDPWD|RAFT_JAVA_OPTIONS|RAFT_NO_BUILD|RAFT_DATE",
                            "COLUMNS|LINES|WINDOWID|STY|GPG_TTY|COLORTERM|LS_COLORS|TERM|TERM_PROGRAM.*",
                            "(TMUX|SSH_|SUDO_|XDG_SESSION_|VSCODE_|GNOME_TERMINAL_|KONSOLE_|KITTY_).*",
                            "INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|(GITHUB|RUNNER|CI)_.*"));

    /** Nearly every program reads these, and none is a secret. A run saves their values. */
    static final Pattern SAVED =
            Pattern.compile(
                    "PATH|HOME|TMPDIR|USER|LOGNAME|TZ|LANG|LANGUAGE|LC_(ALL|CTYPE|COLLATE|MESSAGES|NUMERIC|TIME)");

    private Variables() {}

    /** Leaves the passing variables out, unless they have another value than the lab's own. */
    static SortedMap<String, String> steady(Map<String, String> all) {
        SortedMap<String, String> kept = new TreeMap<>(all);
        kept.entrySet()
                .removeIf(one ->
                        PASSING.matcher(one.getKey()).matches()
                                && one.getValue().equals(System.getenv(one.getKey())));
        return kept;
    }

    /** Returns the variables that nodes inherit from the lab. */
    static SortedMap<String, String> inherited() throws IOException {
        return steady(NodeCommand.inherited());
    }

    /**
     * Returns the length of each variable of the lab that programs may inherit. The values may be
     * secret.
     */
    public static Map<String, Long> lengths() {
        return lengths(steady(System.getenv()));
    }

    private static Map<String, Long> lengths(Map<String, String> all) {
        return Maps.transformValues(all, Variables::length);
    }

    static long length(String value) {
        return value.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Returns what nodes get that start in this folder. */
    static SavedNodeEnvironment today(Path folder, List<Path> interpreters, Instant date)
            throws IOException {
        Map<String, String> all = inherited();
        User user = User.atKeyboard();
        return new SavedNodeEnvironment(
                folder.toRealPath().toString(),
                user.uid() + ":" + user.gid(),
                lengths(all),
                Maps.filterKeys(all, SAVED.asMatchPredicate()::test),
                interpreters.stream().map(Path::toString).toList(),
                date.toString(),
                Map.of());
    }
}
