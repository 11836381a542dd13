package raft.checker.samples;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * Generates histories of every model for benchmarks and tests. Simulated clients call a correct
 * object. Each operation that returns takes effect at a random moment between its invocation and
 * its completion.
 *
 * <p>A mistake can be planted: one operation runs on a copy of the object that has missed the
 * latest changes, like a replica that lags behind. The history is then often a violation, but not
 * always.
 */
public final class RandomHistories {
    /**
     * What to generate.
     *
     * @param model name of a model
     * @param functions the functions that clients call; empty for the usual functions of the model
     * @param processes number of clients at any time
     * @param crashShare probability that an operation never returns, 0 … 1
     * @param mistake whether to plant a mistake
     */
    public record Shape(
            String model,
            List<String> functions,
            long seed,
            int operations,
            int processes,
            int keys,
            double crashShare,
            boolean mistake) {
        public Shape {
            functions = List.copyOf(functions);
        }
    }

    private enum What {
        START,
        EFFECT,
        RETURN
    }

    private record Step(long time, long sequence, What what, long process, @Nullable Call call) {}

    private static final class Call {
        final int key;
        final String f;
        final Value argument;

        /** Null if the object refused the call. */
        @Nullable Value answer;

        Call(int key, String f, Value argument) {
            this.key = key;
            this.f = f;
            this.argument = argument;
        }
    }

    private final Shape shape;
    private final SplittableRandom random;
    private final PriorityQueue<Step> steps =
            new PriorityQueue<>((a, b) ->
                    a.time != b.time
                            ? Long.compare(a.time, b.time)
                            : Long.compare(a.sequence, b.sequence));
    private final List<HistoryEvent> events = new ArrayList<>();
    private final List<SampleObject> objects = new ArrayList<>();
    private final List<SampleObject> lagging = new ArrayList<>();
    private final int pauseMost;
    private final int lag;
    private boolean mistaken;
    private long sequence;
    private long nextProcess;
    private int started;
    private int effects;

    private RandomHistories(Shape shape) {
        this.shape = shape;
        random = new SplittableRandom(shape.seed());
        // Clients that pause longer have fewer operations open at the same time.
        pauseMost = 1 << (8 + random.nextInt(10));
        lag = 1 + random.nextInt(8);
        mistaken = !shape.mistake();
        for (int i = 0; i < shape.keys(); i++) {
            objects.add(SampleObject.of(shape.model(), random));
            lagging.add(objects.get(i).copy());
        }
    }

    public static History generate(Shape shape) {
        var generator = new RandomHistories(shape);
        generator.run();
        var header =
                new HistoryHeader(
                        HistoryHeader.SCHEMA,
                        "generated",
                        shape.model(),
                        shape.model(),
                        List.of(),
                        shape.seed());
        return new History(header, generator.events);
    }

    private void run() {
        for (int i = 0; i < shape.processes(); i++) {
            schedule(random.nextInt(pauseMost), What.START, nextProcess++, null);
        }
        for (Step step = steps.poll(); step != null; step = steps.poll()) {
            switch (step.what) {
                case START -> invoke(step.time, step.process);
                case EFFECT -> takeEffect(step.process, Objects.requireNonNull(step.call));
                case RETURN -> complete(step.time, step.process, Objects.requireNonNull(step.call));
            }
        }
    }

    private void schedule(long time, What what, long process, @Nullable Call call) {
        steps.add(new Step(time, sequence++, what, process, call));
    }

    private void invoke(long now, long process) {
        if (started == shape.operations()) {
            return;
        }
        started++;
        int key = random.nextInt(shape.keys());
        SampleObject object = objects.get(key);
        List<String> functions =
                shape.functions().isEmpty() ? object.functions() : shape.functions();
        String f =
                object.heldBy(process)
                        ? "release"
                        : functions.get(random.nextInt(functions.size()));
        var call = new Call(key, f, object.argument(f, random));
        add(now, process, Type.INVOKE, call, call.argument, null);
        int duration = 100 + random.nextInt(1_800);
        if (random.nextDouble() >= shape.crashShare()) {
            schedule(now + 1 + random.nextInt(duration - 1), What.EFFECT, process, call);
            schedule(now + duration, What.RETURN, process, call);
        } else {
            // A crashed process must not keep the lock, or no client could acquire it again.
            boolean effect = f.equals("release") || (!f.equals("acquire") && random.nextBoolean());
            if (effect) {
                schedule(now + 1 + random.nextInt(20_000), What.EFFECT, process, call);
            }
            schedule(now + duration, What.START, nextProcess++, null);
        }
    }

    private void takeEffect(long process, Call call) {
        SampleObject object = objects.get(call.key);
        boolean wrong = !mistaken && started > shape.operations() / 2;
        Value answer =
                (wrong ? lagging.get(call.key) : object).apply(process, call.f, call.argument);
        mistaken |= wrong;
        call.answer = answer;
        if (++effects % lag == 0 && !mistaken) {
            lagging.set(call.key, object.copy());
        }
    }

    private void complete(long now, long process, Call call) {
        Value answer = call.answer;
        if (answer == null) {
            String error = call.f.equals("cas") ? HistoryEvent.COMPARE_FAILED : "refused";
            add(now, process, Type.FAIL, call, call.argument, error);
        } else {
            add(now, process, Type.OK, call, answer, null);
        }
        schedule(now + 1 + random.nextInt(pauseMost), What.START, process, null);
    }

    private void add(
            long now, long process, Type type, Call call, Value value, @Nullable String error) {
        Value key = shape.keys() == 1 ? Value.NIL : Value.of(call.key);
        events.add(
                new HistoryEvent(
                        events.size(),
                        now * 1000,
                        process,
                        type,
                        call.f,
                        key,
                        value,
                        null,
                        error,
                        0,
                        0));
    }
}
