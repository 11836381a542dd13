package raft.harness.real.launcher;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ScaledClock;
import raft.harness.cluster.Timeline;
import raft.harness.faults.FaultAction;
import raft.harness.faults.Needs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Controls the launcher of one node. The settings outlive the node's process, so they also hold
 * after a restart. harness/native/launcher/control.c describes the files. Thread-safe.
 */
public final class Launcher {
    /** The launcher's control folder. */
    public interface Folder {
        /** Replaces a file as a whole. */
        void write(String name, String line) throws IOException;

        /** Returns "" if the file is missing. */
        String read(String name) throws IOException;

        /** Returns the time in which the answers come. */
        default Timeline timeline() {
            return Timeline.real();
        }
    }

    /**
     * What the launcher has read out of the node's processes.
     *
     * @param number the request that this answers
     * @param currentCount how many processes have the wanted clock
     * @param wallReads how often they have read a wrong wall clock
     */
    record Seen(
            long number,
            long processCount,
            long currentCount,
            long wallReads,
            long monotonicReads,
            long slowedSyncs,
            long failedSyncs,
            long hungSteps) {
        boolean hasWantedClock() {
            return processCount > 0 && currentCount == processCount;
        }
    }

    private final Folder folder;
    private final Needs needs;
    private final Map<Long, Long> jumps = new TreeMap<>();
    private final TreeMap<Long, Integer> rates = new TreeMap<>();
    private final Map<Long, Integer> delays = new TreeMap<>();
    private final Set<Long> failures = new TreeSet<>();
    private final Set<Long> writeFailures = new TreeSet<>();
    private final TreeMap<Long, FaultAction.HangingDisk> hangs = new TreeMap<>();
    private final Map<Long, Integer> holds = new TreeMap<>();
    private long failure;
    private long number;

    private BiConsumer<Long, Integer> clockListener = (_, _) -> {};

    /** Whether the node's processes have left the last wrong wall clock unread. */
    volatile boolean ignoresWallClock;

    private @Nullable String whyTrueClockAtFirst;

    public Launcher(Folder folder, Needs needs) {
        this.folder = folder;
        this.needs = needs;
    }

    long nanoTime() {
        return folder.timeline().nanoTime();
    }

    /** Returns a folder of this machine. */
    public static Folder at(Path path) {
        return new Folder() {
            @Override
            public void write(String name, String line) throws IOException {
                Files.move(
                        Files.writeString(path.resolve(name + ".new"), line + "\n"),
                        path.resolve(name),
                        StandardCopyOption.ATOMIC_MOVE);
            }

            @Override
            public String read(String name) throws IOException {
                try {
                    return Files.readString(path.resolve(name));
                } catch (NoSuchFileException e) {
                    return "";
                }
            }
        };
    }

    /** Returns the words to put before a node's command. Both paths are as the node sees them. */
    public static List<String> words(String program, String folder, Needs needs) {
        return words(program, folder, needs, ScaledClock.TRUE);
    }

    /** The same for a node whose clocks may run fast. A fault cannot raise their rate. */
    public static List<String> words(
            String program, String folder, Needs needs, ScaledClock clock) {
        return List.of(
                program,
                folder,
                (needs.clocks() && needs.syncs()
                                ? "clocks,syncs"
                                : needs.clocks() ? "clocks" : "syncs")
                        + (clock.isAdjustable() ? ",fast" : ""));
    }

    /** Keeps the node's clocks in step with this one. Call it before the node starts. */
    public Launcher following(ScaledClock clock) {
        clock.follow(now -> sendSpeed(folder, now));
        return this;
    }

    public static void sendSpeed(Folder folder, ScaledClock.Segment now) {
        try {
            folder.write("speed", now.speed() + " " + now.sinceNanos() + " " + now.leadNanos());
        } catch (IOException e) {
            // The folder is gone, and the node with it.
        }
    }

    /**
     * Returns why this launcher cannot inject a fault of clocks or syncs, or "". The node must have
     * started.
     */
    public String whyNot(FaultAction action) {
        try {
            boolean isClock = action instanceof FaultAction.Clock;
            if (!(isClock ? needs.clocks() : needs.syncs())) {
                return Needs.UNPREPARED;
            }
            String problem = folder.read("problem").strip();
            return problem.isEmpty() && isClock ? whyNoClockFaults() : problem;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /**
     * Keeps its first answer, because the lab neither injects nor heals an impossible fault on any
     * node. {@link Adjustment} reports a reason that appears later, for this node only.
     */
    private synchronized String whyNoClockFaults() throws IOException {
        if (whyTrueClockAtFirst == null) {
            whyTrueClockAtFirst = whyTrueClock();
        }
        return whyTrueClockAtFirst.isEmpty()
                ? ""
                : "the program must keep the true time, because " + whyTrueClockAtFirst;
    }

    /** Says if the launcher has given up wrong clocks since the run planned its faults. */
    public synchronized Stream<String> warnings() {
        try {
            String why = "".equals(whyTrueClockAtFirst) ? whyTrueClock() : "";
            return why.isEmpty()
                    ? Stream.empty()
                    : Stream.of(
                            "lost its clock skew during the run, because "
                                    + why
                                    + "; its waits may have been late, so leave clock faults out");
        } catch (IOException e) { // The node's host is gone, which the run reports.
            return Stream.empty();
        }
    }

    /** Returns why the node's clocks do not run fast although they should, or "". */
    public String whyNotFast() {
        try {
            return (folder.read("problem") + whyTrueClock()).strip();
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Returns why the launcher leaves the clocks right whatever is wanted, or "". */
    String whyTrueClock() throws IOException {
        return folder.read("true-clock").strip();
    }

    /**
     * Adds a fault of clocks or syncs to the settings. Jumps and delays add up; of several rates,
     * the newest fault's counts.
     */
    synchronized void add(long fault, FaultAction action) {
        switch (action) {
            case FaultAction.ClockJump jump -> jumps.put(fault, jump.offsetMillis());
            case FaultAction.ClockStrobe strobe -> jumps.put(fault, strobe.offsetMillis());
            case FaultAction.ClockDrift drift -> rates.put(fault, drift.ratePercent());
            case FaultAction.ClockReset _ -> jumps.clear();
            case FaultAction.SlowDisk slow -> delays.put(fault, slow.syncMillis());
            case FaultAction.HangingDisk hang -> hangs.put(fault, hang);
            case FaultAction.FailedWrites _ -> writeFailures.add(fault);
            case FaultAction.HeldThreads held -> holds.put(fault, held.holdMillis());
            case FaultAction.DiskErrors _ -> failures.add(fault);
            case FaultAction.FailedSync _ -> failure = fault;
            default -> throw new IllegalArgumentException("the ptrace shim cannot " + action);
        }
    }

    synchronized void remove(long fault) {
        jumps.remove(fault);
        rates.remove(fault);
        delays.remove(fault);
        hangs.remove(fault);
        holds.remove(fault);
        failures.remove(fault);
        writeFailures.remove(fault);
        failure = failure == fault ? 0 : failure;
    }

    /** Switches a fault on or off without a proof, as a strobe needs. */
    public synchronized void flip(long fault, FaultAction action, boolean on) {
        if (on) {
            add(fault, action);
        } else {
            remove(fault);
        }
        sendQuietly();
    }

    /** Ends all faults without a proof. */
    public synchronized void removeAll() {
        jumps.clear();
        rates.clear();
        delays.clear();
        hangs.clear();
        holds.clear();
        failures.clear();
        writeFailures.clear();
        failure = 0;
        sendQuietly();
    }

    private void sendQuietly() {
        try {
            var _ = send();
        } catch (IOException e) {
            // The folder is gone, and the node with it.
        }
    }

    private synchronized long jumpMillis() {
        return jumps.values().stream().mapToLong(millis -> millis).sum();
    }

    private synchronized int ratePercent() {
        return rates.isEmpty() ? 100 : rates.lastEntry().getValue();
    }

    private synchronized long delayMillis() {
        return delays.values().stream().mapToLong(millis -> millis).sum();
    }

    private synchronized int hangingStep() {
        return hangs.isEmpty() ? 0 : hangs.firstEntry().getValue().step();
    }

    private static int oldest(Map<Long, Integer> byFault) {
        return byFault.values().stream().findFirst().orElse(0);
    }

    /** Reports the jump in milliseconds and the rate in percent before the node gets them. */
    public synchronized void onClockChange(BiConsumer<Long, Integer> listener) {
        clockListener = listener;
    }

    /** Sends the settings, and returns the number of this request. */
    synchronized long send() throws IOException {
        clockListener.accept(jumpMillis(), ratePercent());
        folder.write(
                "wanted",
                ++number
                        + " "
                        + jumpMillis()
                        + " "
                        + ratePercent()
                        + " "
                        + delayMillis()
                        + " "
                        + (failures.isEmpty() ? 0 : 1)
                        + " "
                        + failure
                        + " "
                        + hangingStep()
                        + " "
                        + oldest(holds)
                        + " "
                        + (writeFailures.isEmpty() ? 0 : 1)
                        + " "
                        + (!hangs.isEmpty() && hangs.firstEntry().getValue().awaitsName() ? 1 : 0));
        return number;
    }

    /** Returns the launcher's last answer, or null if there is none. */
    @Nullable Seen seen() throws IOException {
        String line = folder.read("seen").strip();
        if (!line.matches("[0-9]+( [0-9]+){7}")) {
            return null;
        }
        long[] n = Stream.of(line.split(" ")).mapToLong(Long::parseLong).toArray();
        return new Seen(n[0], n[1], n[2], n[3], n[4], n[5], n[6], n[7]);
    }

    /** Describes the settings that faults like this one change. */
    synchronized String words(FaultAction action) {
        if (action instanceof FaultAction.Clock) {
            return jumpMillis() == 0 && ratePercent() == 100
                    ? "the right time"
                    : ratePercent() == 100
                            ? "a wall clock that is off by " + jumpMillis() + " ms"
                            : "clocks that run at "
                                    + ratePercent()
                                    + " %"
                                    + (jumpMillis() == 0
                                            ? ""
                                            : " and a jump of " + jumpMillis() + " ms");
        }
        if (action instanceof FaultAction.HeldThreads) {
            return holds.isEmpty()
                    ? "no held threads"
                    : "threads that are held back for up to " + oldest(holds) + " ms";
        }
        if (!hangs.isEmpty()) {
            return "a disk that hangs at its step " + hangingStep();
        }
        if (!writeFailures.isEmpty()) {
            return "failing writes";
        }
        return !failures.isEmpty()
                ? "failing syncs"
                : delayMillis() > 0
                        ? "syncs that take " + delayMillis() + " ms longer"
                        : "normal syncs";
    }
}
