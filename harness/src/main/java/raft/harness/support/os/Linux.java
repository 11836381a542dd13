package raft.harness.support.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Linux, which describes its processes in /proc.
 *
 * <p>A mark is a file size limit that is too large to matter. A program may change its environment,
 * process group or parent, but it does not change this limit by accident.
 */
final class Linux implements OperatingSystem {
    private static final String LIMIT = "Max file size";

    /** Position of the start time among the fields that {@link #stat} returns. */
    private static final int START_TIME = 19;

    private static final int MINOR_FAULTS = 7;

    @Override
    public boolean isLinux() {
        return true;
    }

    @Override
    public int number(Signal signal) {
        return switch (signal) {
            case QUIT -> 3;
            case KILL -> 9;
            case TERM -> 15;
            case CONT -> 18;
            case STOP -> 19;
        };
    }

    @Override
    public String state(long pid) {
        return stat(pid)[0];
    }

    /** Returns clock ticks since the boot. Unlike a date, they stay if the clock is set. */
    @Override
    public long startTime(long pid) {
        return statNumber(pid, START_TIME);
    }

    @Override
    public long pageFaults(long pid) {
        return statNumber(pid, MINOR_FAULTS);
    }

    private static long statNumber(long pid, int position) {
        String[] fields = stat(pid);
        return fields.length > position ? Long.parseLong(fields[position]) : 0;
    }

    /** Returns the fields that follow the program's name, which may contain anything. */
    private static String[] stat(long pid) {
        String line = read(pid, "stat");
        return line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1);
    }

    @Override
    public List<String> inOwnSession(List<String> program) {
        return with("/usr/bin/setsid", List.of(), program);
    }

    @Override
    public List<String> marked(List<String> program, String mark) {
        return with("/usr/bin/prlimit", List.of("--fsize=" + mark + ":"), program);
    }

    /** Prefixes a command with a tool and its options, if the tool is installed. */
    private static List<String> with(String tool, List<String> options, List<String> command) {
        List<String> whole = new ArrayList<>();
        if (Files.isExecutable(Path.of(tool))) {
            whole.add(tool);
            whole.addAll(options);
        }
        whole.addAll(command);
        return whole;
    }

    @Override
    public Map<Long, String> marks(String prefix) {
        Map<Long, String> marks = new HashMap<>();
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            read(process.pid(), "limits")
                    .lines()
                    .filter(line -> line.startsWith(LIMIT))
                    .map(line -> line.substring(LIMIT.length()).strip().split(" ", 2)[0])
                    .filter(limit -> limit.startsWith(prefix))
                    .forEach(mark -> marks.put(process.pid(), mark));
        }
        return marks;
    }

    @Override
    public String markedProcessesCommand() {
        return "grep -ls \"^" + LIMIT + " *$1\" /proc/[0-9]*/limits | tr -dc '0-9\\n'";
    }

    @Override
    public String opener() {
        return "xdg-open";
    }

    private static String read(long pid, String file) {
        try {
            return Files.readString(
                    Path.of("/proc/" + pid + "/" + file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // The process has ended.
        }
    }
}
