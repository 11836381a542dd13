package raft.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Measures the processor time of this process and its descendants on Linux.
 *
 * <p>A process that ends passes its time to its parent. But the nodes of {@code --run} end with
 * their namespace, and pass nothing on. They count up to the last look, so look often.
 */
final class ProcessTree {
    private static final double TICKS_PER_SECOND = 100;

    /** The ticks of one process, and those that its ended children have passed to it. */
    private record Ticks(long own, long inherited) {
        static final Ticks NONE = new Ticks(0, 0);
    }

    private Map<Long, Ticks> seen = Map.of();

    /** Returns the time since the last call. */
    double lapSeconds() {
        Map<Long, Ticks> before = new HashMap<>(seen);
        Map<Long, Ticks> now = new HashMap<>();
        ProcessHandle self = ProcessHandle.current();
        Stream.concat(Stream.of(self), self.descendants())
                .forEach(one -> read(one).ifPresent(ticks -> now.put(one.pid(), ticks)));
        seen = now;

        long own = 0;
        long inherited = 0;
        for (Map.Entry<Long, Ticks> process : now.entrySet()) {
            Ticks earlier = before.getOrDefault(process.getKey(), Ticks.NONE);
            own += process.getValue().own() - earlier.own();
            inherited += process.getValue().inherited() - earlier.inherited();
        }
        // Earlier laps have counted this part of what the ended processes have passed on.
        before.keySet().removeAll(now.keySet());
        for (Ticks ended : before.values()) {
            inherited -= ended.own() + ended.inherited();
        }
        return (own + Math.max(0, inherited)) / TICKS_PER_SECOND;
    }

    /** Reads the fields utime, stime, cutime and cstime of proc_pid_stat(5). */
    private static Optional<Ticks> read(ProcessHandle process) {
        try {
            Path file = Path.of("/proc/" + process.pid() + "/stat");
            String line = Files.readString(file, StandardCharsets.ISO_8859_1);
            String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
            return Optional.of(
                    new Ticks(
                            Long.parseLong(fields[11]) + Long.parseLong(fields[12]),
                            Long.parseLong(fields[13]) + Long.parseLong(fields[14])));
        } catch (IOException e) {
            return Optional.empty(); // The process has just ended.
        }
    }
}
