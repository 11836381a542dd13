package raft.harness.real.docker.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.support.os.OperatingSystem;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Identifies the process that created a Docker object, such as a container, and tells whether that
 * process is still alive. The owner is stored as labels on the object.
 *
 * <p>A process ID alone is not enough: IDs are reused, and several machines or containers may use
 * the same engine. So the labels also contain the start time, the boot ID, the machine and the
 * process namespace.
 *
 * @param run the run's ID
 * @param pid the process ID
 * @param started start time, as {@link OperatingSystem#startTime} gives it
 * @param machine identifies the machine, also after a reboot
 * @param boot changes with every boot; "" if unknown
 * @param namespace the process namespace; "" if unknown
 */
public record Owner(
        String run, long pid, long started, String machine, String boot, String namespace) {
    /** Label on every object of a run; its value is the run's ID. */
    static final String RUN = "raftlab.run";

    /** Label on images, which belong to no run; its value is the image's tag. */
    static final String IMAGE = "raftlab.image";

    static final String PID = "raftlab.pid";
    static final String STARTED = "raftlab.started";
    public static final String HOST = "raftlab.host";
    static final String BOOT = "raftlab.boot";
    static final String NAMESPACE = "raftlab.pidns";

    /** Whether the owner is alive. */
    enum Life {
        LIVES,
        DEAD,
        /**
         * The process is on another machine, or in a container whose processes are not visible from
         * here.
         */
        UNKNOWN
    }

    /** Returns this process as owner of the run {@code run}. */
    public static Owner here(String run) {
        long pid = ProcessHandle.current().pid();
        return new Owner(
                run,
                pid,
                OperatingSystem.current().startTime(pid),
                machineId(),
                bootId(),
                namespaceId());
    }

    public Map<String, String> labels() {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put(RUN, run);
        labels.put(PID, Long.toString(pid));
        labels.put(STARTED, Long.toString(started));
        labels.put(HOST, machine);
        labels.put(BOOT, boot);
        labels.put(NAMESPACE, namespace);
        return labels;
    }

    /** Reads the owner from labels. Returns null if the labels are not ours or are invalid. */
    static @Nullable Owner of(@Nullable Map<String, String> labels) {
        if (labels == null || !labels.containsKey(RUN)) {
            return null;
        }
        try {
            return new Owner(
                    labels.getOrDefault(RUN, ""),
                    Long.parseLong(labels.getOrDefault(PID, "-1")),
                    Long.parseLong(labels.getOrDefault(STARTED, "0")),
                    labels.getOrDefault(HOST, ""),
                    labels.getOrDefault(BOOT, ""),
                    labels.getOrDefault(NAMESPACE, ""));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Checks whether the process is alive, as seen from {@code me}. */
    Life life(Owner me) {
        if (!machine.equals(me.machine)) {
            return Life.UNKNOWN;
        }
        if (!boot.equals(me.boot)) {
            return Life.DEAD;
        }
        if (!namespace.equals(me.namespace)) {
            return Life.UNKNOWN;
        }
        boolean there = ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
        return there && OperatingSystem.current().startTime(pid) == started
                ? Life.LIVES
                : Life.DEAD;
    }

    private static String machineId() {
        String id = firstLine(Path.of("/etc/machine-id"));
        String name;
        try {
            name = InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            name = "";
        }
        return id + "/" + name;
    }

    private static String bootId() {
        return firstLine(Path.of("/proc/sys/kernel/random/boot_id"));
    }

    private static String namespaceId() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString();
        } catch (IOException | UnsupportedOperationException e) {
            return "";
        }
    }

    private static String firstLine(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
