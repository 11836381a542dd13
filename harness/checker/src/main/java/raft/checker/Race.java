package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.Outcome.GaveUp;
import raft.checker.Outcome.Impossible;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Decides for each {@link Part} of a history, usually one key, whether it is linearizable. A quick
 * check comes first. If the part is still undecided, two searches look for a valid order of its
 * operations, and the first answer counts. Either search can be a thousand times faster than the
 * other, and the checker cannot predict which.
 *
 * <p>Every search gets a short turn before any gets a long one. So one hard key does not use up the
 * time of all others. The first violation stops all searches.
 */
final class Race {
    /** With fewer operations, threads cost more time than they save. */
    private static final long PARALLEL_FROM = 2_000;

    private static final GaveUp UNDECIDED = new GaveUp(0, 0, 0);
    private static final double FIRST_TURN_SECONDS = 0.01;
    private static final double GROWTH = 4;

    /**
     * The outcome of a part.
     *
     * @param general true if the outcome was certainly found without shortcuts for a particular
     *     model
     */
    record Judged(Part part, Outcome outcome, boolean general) {}

    /** A part and the searches that compete to decide it. */
    private static final class Contest {
        final Part part;
        final List<Runner> runners = new ArrayList<>();
        volatile @Nullable Judged judged;
        @Nullable GaveUp furthest;

        Contest(Part part) {
            this.part = part;
        }
    }

    private record Runner(
            Contest contest, Check.Search search, Meter.Gauge gauge, boolean general) {}

    private final Check check;
    private final Meter meter;
    private final int threads;
    private final List<Contest> contests = new ArrayList<>();
    private volatile boolean over;

    /**
     * @param threads how many threads may search at the same time; with 1, everything runs in the
     *     caller's thread
     */
    Race(Check check, Meter meter, int threads) {
        this.check = check;
        this.meter = meter;
        this.threads = threads;
    }

    /**
     * Decides the parts, until one has a violation or the budget ends. After a violation, the
     * result leaves out the parts that are still undecided.
     */
    List<Judged> run(List<Part> parts) {
        // Start with the longest part. Otherwise, one thread might work on it alone at the end.
        parts.stream()
                .sorted(Comparator.comparingInt(Part::operationCount).reversed())
                .forEach(part -> contests.add(new Contest(part)));
        for (Contest contest : contests) {
            Check.Search quick =
                    gauge -> {
                        Outcome outcome = check.withoutSearch(contest.part, gauge);
                        return outcome == null ? UNDECIDED : outcome;
                    };
            contest.runners.add(new Runner(contest, quick, meter.gauge(), false));
        }
        all(Double.POSITIVE_INFINITY, operationCount() >= PARALLEL_FROM);
        if (meter.spent() && !over) {
            throw new Meter.Spent();
        }
        search(false);
        return contests.stream().map(contest -> contest.judged).filter(Objects::nonNull).toList();
    }

    /** Decides one part again, using only the searches that work for any model. */
    Outcome confirm(Part part) {
        contests.add(new Contest(part));
        search(true);
        return Objects.requireNonNull(contests.getFirst().judged).outcome();
    }

    private long operationCount() {
        return contests.stream().mapToLong(contest -> contest.part.operationCount()).sum();
    }

    private void search(boolean general) {
        for (Contest contest : contests) {
            contest.runners.clear();
            if (contest.judged == null && !over) {
                List<Check.Search> searches = check.searches(contest.part, general);
                for (Check.Search search : searches) {
                    boolean isGeneral = general || search instanceof Check.Depth;
                    Meter.Gauge gauge = searches.size() > 1 ? meter.racer() : meter.gauge();
                    contest.runners.add(new Runner(contest, search, gauge, isGeneral));
                }
            }
        }
        // A single part is often decided faster than threads can start, so its first turn uses no
        // extra threads.
        boolean parallel = contests.size() > 1 && operationCount() >= PARALLEL_FROM;
        for (double seconds = FIRST_TURN_SECONDS; !over && !meter.spent(); seconds *= GROWTH) {
            long count = contests.stream().mapToLong(contest -> contest.runners.size()).sum();
            if (count == 0) {
                break;
            }
            boolean last = count == 1 || (parallel && count <= threads);
            all(last ? Double.POSITIVE_INFINITY : seconds, parallel);
            parallel = true;
        }
        for (Contest contest : contests) {
            if (contest.judged == null && !over) {
                if (!meter.spent()) {
                    meter.stop("memory");
                }
                GaveUp furthest = contest.furthest == null ? UNDECIDED : contest.furthest;
                contest.judged = new Judged(contest.part, furthest, general);
            }
        }
    }

    /** Gives every search one turn. */
    private void all(double seconds, boolean parallel) {
        List<Runner> runners =
                contests.stream().flatMap(contest -> contest.runners.stream()).toList();
        if (threads == 1 || runners.size() == 1 || !parallel) {
            runners.forEach(runner -> turn(runner, seconds));
        } else {
            inParallel(runners, seconds);
        }
        for (Runner runner : runners) {
            if (over || runner.contest.judged != null || runner.gauge.full()) {
                runner.gauge.holds(0);
                runner.contest.runners.remove(runner);
            }
        }
    }

    private void inParallel(List<Runner> runners, double seconds) {
        int count = Math.min(threads, runners.size());
        try (ExecutorService pool = Executors.newFixedThreadPool(count, Race::daemon)) {
            List<Future<?>> futures = new ArrayList<>();
            for (Runner runner : runners) {
                futures.add(pool.submit(() -> turn(runner, seconds)));
            }
            for (Future<?> future : futures) {
                future.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("the checker failed", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            meter.stop("time");
            throw new Meter.Spent();
        }
    }

    private static Thread daemon(Runnable work) {
        var thread = new Thread(work, "checker");
        thread.setDaemon(true);
        return thread;
    }

    private void turn(Runner runner, double seconds) {
        Contest contest = runner.contest;
        if (over || contest.judged != null) {
            return;
        }
        runner.gauge.turn(seconds);
        try {
            Outcome outcome = runner.search.run(runner.gauge);
            if (outcome instanceof GaveUp gaveUp) {
                note(contest, gaveUp);
            } else {
                decide(contest, new Judged(contest.part, outcome, runner.general));
            }
        } catch (Meter.Spent e) {
            // The turn ended during a computation that has no partial result.
        } catch (OutOfMemoryError e) {
            // The meter only estimates memory use, so the heap can run out. End this search.
            runner.gauge.fill();
        }
    }

    private static void note(Contest contest, GaveUp gaveUp) {
        synchronized (contest) {
            if (contest.furthest == null || gaveUp.atEvent() > contest.furthest.atEvent()) {
                contest.furthest = gaveUp;
            }
        }
    }

    private void decide(Contest contest, Judged judged) {
        contest.judged = judged;
        meter.judged(contest.part.operationCount());
        if (judged.outcome() instanceof Impossible) {
            over = true;
        }
        for (Contest ended : over ? contests : List.of(contest)) {
            ended.runners.forEach(runner -> runner.gauge.cancel());
        }
    }
}
