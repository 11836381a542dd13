package raft.shell.bench;

import raft.harness.explain.report.SavedRun;
import raft.shell.command.ExitStatus;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * One {@code raft test} in a project, with what it has cost. Only for Linux.
 *
 * @param processorSeconds of the whole machine, because the kernel does not count a killed
 *     namespace for its parent
 * @param labMegabytes the peak of the JVM's resident memory
 * @param schedulerMegabytes the same for the scheduler
 */
record MeasuredRun(
        SavedRun run,
        double processorSeconds,
        double seconds,
        long labMegabytes,
        long schedulerMegabytes) {
    private static final Pattern PEAK = Pattern.compile("(?s)Name:\\s*(\\S+).*VmHWM:\\s*(\\d+)");
    private static final double TICKS_PER_SECOND = 100;
    private static final Duration SAMPLE_TIME = Duration.ofMillis(500);

    static MeasuredRun of(Path project, Path store, List<String> words)
            throws IOException, InterruptedException {
        double busyBefore = busySeconds();
        long sinceNanos = System.nanoTime();
        Process lab =
                StoresBench.lab(project, store, words.toArray(String[]::new))
                        .redirectOutput(new File(store + ".txt"))
                        .start();
        long labPeak = 0;
        long schedulerPeak = 0;
        List<ProcessHandle> schedulers = List.of();
        while (!lab.waitFor(SAMPLE_TIME)) {
            labPeak = Math.max(labPeak, peakMegabytes(lab.toHandle(), "java"));
            if (schedulers.isEmpty() && words.contains("--virtual-time")) {
                schedulers =
                        lab.children()
                                .filter(child -> peakMegabytes(child, "scheduler") > 0)
                                .flatMap(ProcessHandle::children)
                                .toList();
            }
            for (ProcessHandle scheduler : schedulers) {
                schedulerPeak = Math.max(schedulerPeak, peakMegabytes(scheduler, "scheduler"));
            }
        }
        if (lab.exitValue() > ExitStatus.UNKNOWN) {
            throw new IOException("a test has failed; see " + store + ".txt and " + store + ".log");
        }
        double processorSeconds = busySeconds() - busyBefore;
        return new MeasuredRun(
                new SavedRun(store.resolve("latest").toRealPath()),
                processorSeconds,
                (System.nanoTime() - sinceNanos) / 1e9,
                labPeak,
                schedulerPeak);
    }

    /** Returns the cluster's seconds per second of processor time. */
    double speed() {
        return run.results().seconds() / processorSeconds;
    }

    /** Returns 0 if the process has another name, or has ended. */
    private static long peakMegabytes(ProcessHandle process, String name) {
        try {
            Matcher status =
                    PEAK.matcher(Files.readString(Path.of("/proc/" + process.pid() + "/status")));
            return status.find() && status.group(1).equals(name)
                    ? Math.ceilDiv(Long.parseLong(status.group(2)), 1_024)
                    : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    /** Adds the columns user, nice, system, irq and softirq. */
    private static double busySeconds() throws IOException {
        String[] columns = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1);
        return IntStream.of(1, 2, 3, 6, 7)
                        .mapToLong(column -> Long.parseLong(columns[column]))
                        .sum()
                / TICKS_PER_SECOND;
    }
}
