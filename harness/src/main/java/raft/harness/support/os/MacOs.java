package raft.harness.support.os;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * macOS, which describes its processes only through ps.
 *
 * <p>A mark is an environment variable, because macOS does not show the limits of other processes.
 * So a process loses its mark if it clears its environment.
 */
public final class MacOs implements OperatingSystem {
    private static final String MARK = "RAFT_LAB_MARK=";

    /** Options of ps that list all processes, each with its whole environment. */
    private static final List<String> ALL =
            List.of("-A", "-E", "-ww", "-o", "pid=", "-o", "command=");

    /** macOS has no program setsid, but it has Perl. */
    private static final String SETSID =
            "POSIX::setsid(); exec { $ARGV[0] } @ARGV; print STDERR \"$ARGV[0]: $!\\n\"; exit 127";

    private final String ps;

    /**
     * @param ps path of the program ps, without spaces
     */
    public MacOs(String ps) {
        this.ps = ps;
    }

    @Override
    public boolean isLinux() {
        return false;
    }

    @Override
    public int number(Signal signal) {
        return switch (signal) {
            case QUIT -> 3;
            case KILL -> 9;
            case TERM -> 15;
            case STOP -> 17;
            case CONT -> 19;
        };
    }

    @Override
    public String state(long pid) {
        String state = ps(List.of("-o", "state=", "-p", Long.toString(pid))).strip();
        return state.isEmpty() ? "" : state.substring(0, 1);
    }

    @Override
    public long startTime(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().startInstant())
                .map(Instant::toEpochMilli)
                .orElse(0L);
    }

    @Override
    public List<String> inOwnSession(List<String> program) {
        return joined(List.of("/usr/bin/perl", "-MPOSIX", "-e", SETSID, "--"), program);
    }

    @Override
    public List<String> marked(List<String> program, String mark) {
        // The program env would take a path with "=" in it for a variable.
        return joined(
                List.of("/bin/sh", "-c", "export " + MARK + "$0; exec \"$@\"", mark), program);
    }

    @Override
    public Map<Long, String> marks(String prefix) {
        Pattern marked = Pattern.compile("^ *(\\d+) .* " + MARK + "(" + prefix + "\\d*)");
        Map<Long, String> marks = new HashMap<>();
        for (String line : ps(ALL).lines().toList()) {
            Matcher match = marked.matcher(line);
            if (match.find()) {
                marks.put(Long.valueOf(match.group(1)), match.group(2));
            }
        }
        return marks;
    }

    @Override
    public String markedProcessesCommand() {
        // Because of the brackets, the pattern does not match awk's own command line.
        return ps + " " + String.join(" ", ALL) + " | awk \"/[ ]" + MARK + "$1/\"' { print $1 }'";
    }

    @Override
    public String opener() {
        return "open";
    }

    private String ps(List<String> options) {
        try (InputStream output =
                new ProcessBuilder(joined(List.of(ps), options))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    private static List<String> joined(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
