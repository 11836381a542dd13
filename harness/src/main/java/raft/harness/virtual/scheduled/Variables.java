package raft.harness.virtual.scheduled;

import com.google.common.collect.Maps;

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
                            "_|SHLVL|OLDPWD|RAFT_JAVA_OPTIONS|RAFT_NO_BUILD",
                            "COLUMNS|LINES|WINDOWID|STY|GPG_TTY|COLORTERM|LS_COLORS|TERM|TERM_PROGRAM.*",
                            "(TMUX|SSH_|SUDO_|XDG_SESSION_|VSCODE_|GNOME_TERMINAL_|KONSOLE_|KITTY_).*",
                            "INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|(GITHUB|RUNNER|CI)_.*"));

    private Variables() {}

    /** Leaves the passing variables out, unless they have another value than the lab's own. */
    static SortedMap<String, String> steady(Map<String, String> all) {
        SortedMap<String, String> kept = new TreeMap<>(all);
        kept.entrySet()
                .removeIf(
                        one ->
                                PASSING.matcher(one.getKey()).matches()
                                        && one.getValue().equals(System.getenv(one.getKey())));
        return kept;
    }

    /** Returns the length of each variable that programs inherit. The values may be secret. */
    public static Map<String, Long> lengths() {
        return Maps.transformValues(steady(System.getenv()), value -> (long) value.length());
    }
}
