package raft.harness.real.docker;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * Reads what the kernel says about a process's control group (cgroup). Supports version 1, which
 * has one tree for each controller, and version 2, which has one tree for all. The methods return
 * an empty result if the Docker engine runs on another machine or the files cannot be read.
 *
 * <p>An engine in a virtual machine or another namespace reports process IDs that mean something
 * else here. So a group counts only if its path names the container.
 */
final class ControlGroup {
    /** A value of the control group, with the name of its file in each version. */
    enum Fact {
        CPU_QUOTA("cpu", "cpu.cfs_quota_us", "cpu.max"),
        CPU_STATISTICS("cpu", "cpu.stat", "cpu.stat"),
        MEMORY_LIMIT("memory", "memory.limit_in_bytes", "memory.max"),
        MEMORY_USED("memory", "memory.usage_in_bytes", "memory.current"),
        FREEZER("freezer", "freezer.state", "cgroup.freeze");

        private final String controller;
        private final String first;
        private final String second;

        Fact(String controller, String first, String second) {
            this.controller = controller;
            this.first = first;
            this.second = second;
        }
    }

    private final Path processes;
    private final Path groups;

    ControlGroup() {
        this(Path.of("/proc"), Path.of("/sys/fs/cgroup"));
    }

    ControlGroup(Path processes, Path groups) {
        this.processes = processes;
        this.groups = groups;
    }

    /**
     * Returns the whole text of the file that holds {@code fact}.
     *
     * @param container the container's ID
     * @param pid its main process; null or 0 if it is not running
     * @return "" if the file cannot be read
     */
    String text(String container, @Nullable Long pid, Fact fact) {
        if (pid == null || pid <= 0) {
            return "";
        }
        try {
            Path file = file(Files.readAllLines(processes.resolve(pid + "/cgroup")), fact);
            return file == null || !file.toString().contains(container)
                    ? ""
                    : Files.readString(file).strip();
        } catch (IOException e) {
            return "";
        }
    }

    /**
     * Returns the first number in the file for {@code fact}, or -1 if the file says "max" (no
     * limit).
     */
    OptionalLong number(String container, @Nullable Long pid, Fact fact) {
        String text = text(container, pid, fact);
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        String first = text.split("\\s", 2)[0];
        return OptionalLong.of(first.equals("max") ? -1 : Long.parseLong(first));
    }

    /**
     * @param lines the lines of {@code /proc/PID/cgroup}, each NUMBER:CONTROLLERS:PATH
     */
    private @Nullable Path file(List<String> lines, Fact fact) {
        Path second = null;
        for (String line : lines) {
            String[] fields = line.split(":", 3);
            if (fields.length < 3) {
                continue;
            }
            if (List.of(fields[1].split(",", -1)).contains(fact.controller)) {
                return readable(groups.resolve(fact.controller + fields[2]).resolve(fact.first));
            }
            if (fields[0].equals("0") && fields[1].isEmpty()) {
                second = groups.resolve("." + fields[2]).resolve(fact.second);
            }
        }
        return second == null ? null : readable(second);
    }

    private static @Nullable Path readable(Path file) {
        return Files.isReadable(file) ? file.normalize() : null;
    }
}
