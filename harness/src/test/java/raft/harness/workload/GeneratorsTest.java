package raft.harness.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.workload.Generator.Context;
import raft.harness.workload.Generator.Step;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Tests in simulated time: the test decides how long each operation takes. */
class GeneratorsTest {
    private static final long MILLI = 1_000_000;
    private static final int CONCURRENCY = 4;

    private record Started(long nanos, long process, String f) {}

    /**
     * Runs a generator until it ends or until {@code untilNanos}. There are four client processes
     * and the nemesis, which is the process for faults.
     */
    private static List<Started> run(
            Generator generator, long untilNanos, long lastsNanos, Function<Started, Type> end) {
        List<Started> started = new ArrayList<>();
        TreeSet<Long> free = new TreeSet<>(List.of(HistoryEvent.NEMESIS, 0L, 1L, 2L, 3L));
        TreeMap<Long, List<Started>> ends = new TreeMap<>();
        long now = 0;
        while (now < untilNanos) {
            Step step = generator.next(new Context(now, List.copyOf(free), CONCURRENCY));
            switch (step) {
                case Step.Do(long process, Operation operation) -> {
                    assertThat(free.remove(process)).as("process %d is free", process).isTrue();
                    Started begun = new Started(now, process, operation.f());
                    started.add(begun);
                    ends.computeIfAbsent(now + lastsNanos, _ -> new ArrayList<>()).add(begun);
                }
                case Step.Wait(long until) -> {
                    assertThat(until).as("no busy loop").isGreaterThan(now);
                    long next = ends.isEmpty() ? until : Math.min(until, ends.firstKey());
                    assertThat(next).as("the wait has an end").isLessThan(Long.MAX_VALUE);
                    now = next;
                }
                case Step.Exhausted() -> {
                    if (ends.isEmpty()) {
                        return started;
                    }
                    now = ends.firstKey();
                }
            }
            while (!ends.isEmpty() && ends.firstKey() <= now) {
                for (Started over : ends.pollFirstEntry().getValue()) {
                    Type type = end.apply(over);
                    boolean dead = type == Type.INFO && over.process >= 0;
                    free.add(dead ? over.process + CONCURRENCY : over.process);
                    generator.completed(event(over, type, now));
                }
            }
        }
        return started;
    }

    private static List<Started> run(Generator generator) {
        return run(generator, 10_000 * MILLI, MILLI, _ -> Type.OK);
    }

    private static HistoryEvent event(Started over, Type type, long now) {
        return new HistoryEvent(
                0, now, over.process, type, over.f, Value.NIL, Value.NIL, null, null, 0, 0);
    }

    private static SplittableRandom random() {
        return new SplittableRandom(1);
    }

    private static Operation op(String f) {
        return new Operation(f, Value.NIL, Value.NIL);
    }

    private static Generator clients(String f) {
        return Generators.operations(random(), process -> process < 0 ? null : op(f));
    }

    private static List<String> functions(List<Started> started) {
        return started.stream().map(Started::f).toList();
    }

    private static Map<String, Long> counts(List<Started> started) {
        return started.stream().collect(Collectors.groupingBy(Started::f, Collectors.counting()));
    }

    @Test
    void staggerKeepsTheRateAndDoesNotMakeUpForLostTime() {
        Generator steady = Generators.stagger(10 * MILLI, random(), clients("a"));
        assertThat(run(steady, 10_000 * MILLI, MILLI, _ -> Type.OK)).hasSizeBetween(950, 1050);
        // Four processes that need one second each can run only four operations per second,
        // whatever the requested rate.
        Generator slow = Generators.stagger(10 * MILLI, random(), clients("a"));
        List<Started> started = run(slow, 10_000 * MILLI, 1000 * MILLI, _ -> Type.OK);
        assertThat(started).hasSizeBetween(36, 40);
    }

    @Test
    void threadsStayReservedWhenTheirProcessNumberChanges() {
        Generator reserve = Generators.reserve(1, random(), clients("a"), clients("b"));
        List<Started> started =
                run(
                        reserve,
                        100 * MILLI,
                        MILLI,
                        over -> over.nanos % (3 * MILLI) == 0 ? Type.INFO : Type.OK);
        assertThat(started).anyMatch(begun -> begun.process >= CONCURRENCY);
        assertThat(started)
                .allMatch(begun -> begun.f.equals("a") == (begun.process % CONCURRENCY == 0));
        assertThat(counts(started).get("a")).isBetween(90L, 110L);
    }

    @Test
    void burstsPauseForTheGivenTime() {
        Generator bursts =
                Generators.bursts(
                        100 * MILLI,
                        200 * MILLI,
                        Generators.stagger(MILLI, random(), clients("a")));
        List<Started> started = run(bursts, 3_000 * MILLI, MILLI, _ -> Type.OK);
        // After each pause, stagger catches up on at most 20 ms of missed operations.
        assertThat(started).hasSizeBetween(950, 1300);
        assertThat(started).allMatch(begun -> begun.nanos % (300 * MILLI) < 100 * MILLI);
    }
}
