package raft.harness.clients.program;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds out whether a client in Python runs with any Python, or needs more of this machine. */
public final class PythonImports {
    /**
     * The modules of the standard library that clients use. Those that start other programs are
     * missing.
     */
    private static final Set<String> STANDARD =
            Set.of(
                    ("__future__ abc argparse array ast asyncio atexit base64 binascii bisect"
                         + " builtins codecs collections concurrent configparser contextlib"
                         + " contextvars copy csv dataclasses datetime decimal email enum errno"
                         + " fcntl fnmatch fractions functools gc getopt glob gzip hashlib heapq"
                         + " hmac html http inspect io ipaddress itertools json logging marshal"
                         + " math numbers operator os pathlib pickle pprint queue random re secrets"
                         + " select selectors shlex signal socket socketserver ssl stat statistics"
                         + " string struct sys tempfile textwrap threading time traceback types"
                         + " typing urllib uuid warnings weakref xml xmlrpc zlib")
                            .split(" "));

    private static final Pattern IMPORT =
            Pattern.compile(
                    "(?m)(?:^|[;:])\\h*(?:from\\h+(\\w+)[\\w.]*\\h+import\\b|import\\h+([\\w.,\\h]+))");

    /** With these, a client reaches code that no import names. */
    private static final Pattern HIDDEN =
            Pattern.compile(
                    "\\b(os\\.(system|popen|exec\\w+|spawn\\w+)|create_subprocess_\\w+|sys\\.path|__import__)\\b");

    private final Path folder;
    private final Set<Path> seen = new HashSet<>();
    private final StringBuilder source = new StringBuilder();
    private String need = "";

    /** Reads a script, and the modules beside it that it imports. */
    public PythonImports(Path script) throws IOException {
        this.folder = script.toRealPath().resolveSibling("");
        read(script.toRealPath());
    }

    private void read(Path file) throws IOException {
        if (!seen.add(file)) {
            return;
        }
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        source.append(text);
        HIDDEN.matcher(text)
                .results()
                .findFirst()
                .ifPresent(found -> note("uses " + found.group()));
        for (MatchResult found : IMPORT.matcher(text).results().toList()) {
            for (String name :
                    Objects.requireNonNullElse(found.group(1), found.group(2)).split(",", -1)) {
                follow(name.strip().replaceFirst("[.\\h].*", ""));
            }
        }
    }

    private void follow(String module) throws IOException {
        boolean isKit = module.startsWith("raftlab") && !module.startsWith("raftlab_grpc");
        if (module.isEmpty() || isKit) {
            return;
        }
        if (Files.isRegularFile(folder.resolve(module + ".py"))) {
            read(folder.resolve(module + ".py"));
        } else if (!STANDARD.contains(module)) {
            note("imports " + module);
        }
    }

    private void note(String words) {
        need = need.isEmpty() ? words : need;
    }

    /** Returns what it does that any Python may not suffice for, such as "imports redis"; or "". */
    public String need() {
        return need;
    }

    /** Returns the script, and the modules beside it that it imports. */
    public List<Path> files() {
        return seen.stream().sorted().toList();
    }

    /** Returns the text of all its files. */
    public String source() {
        return source.toString();
    }
}
