package raft.shell.bench;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Writes the history of a strictly serializable store as EDN, in the shape of Elle's own tests: one
 * to four steps per transaction, half of them reads, ten keys in use, and 32 appends or writes per
 * key.
 */
final class TransactionHistory {

    private static final int CLIENTS = 20;
    private static final int KEYS = 10;
    private static final int APPENDS_PER_KEY = 32;

    /** A key, and its list as the text between the brackets. */
    private static final class Key {
        private final int number;
        private final StringBuilder list = new StringBuilder();
        private int last;
        private int drawnCount;

        Key(int number) {
            this.number = number;
        }
    }

    /**
     * @param element 0 for a read
     */
    private record Step(Key key, int element) {}

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Key> keys = new ArrayList<>();
    private final Writer out;
    private final boolean hasRegisters;
    private int keyCount;
    private long index;

    private TransactionHistory(Writer out, boolean hasRegisters) {
        this.hasRegisters = hasRegisters;
        this.out = out;
        while (keyCount < KEYS) {
            keys.add(new Key(keyCount++));
        }
    }

    /**
     * @param stale whether the last transaction misses all appends to the first key
     */
    static void write(Path file, int count, boolean stale, boolean hasRegisters)
            throws IOException {
        try (Writer out = Files.newBufferedWriter(file)) {
            var history = new TransactionHistory(out, hasRegisters);
            history.run(count - 1);
            var last = new Key(stale ? 0 : -1);
            history.event(0, "invoke", List.of(new Step(last, 0)));
            history.event(0, "ok", List.of(new Step(last, 0)));
        }
    }

    /** Each transaction takes effect when it ends. One in a hundred has an unknown outcome. */
    private void run(int count) throws IOException {
        Map<Integer, List<Step>> open = new HashMap<>();
        for (int begun = 0; begun < count || !open.isEmpty(); ) {
            int client = random.nextInt(CLIENTS);
            List<Step> steps = open.remove(client);
            if (steps != null) {
                event(client, random.nextInt(100) == 0 ? "info" : "ok", steps);
            } else if (begun++ < count) {
                steps = Stream.generate(this::step).limit(random.nextInt(1, 5)).toList();
                open.put(client, steps);
                event(client, "invoke", steps);
            }
        }
    }

    private Step step() {
        int slot = random.nextInt(KEYS);
        if (keys.get(slot).drawnCount == APPENDS_PER_KEY) {
            keys.set(slot, new Key(keyCount++));
        }
        Key key = keys.get(slot);
        return new Step(key, random.nextBoolean() ? 0 : ++key.drawnCount);
    }

    private void event(int client, String type, List<Step> steps) throws IOException {
        var value = new StringJoiner(" ", "[", "]");
        for (Step step : steps) {
            Key key = step.key;
            if (step.element == 0) {
                String answer =
                        !hasRegisters
                                ? "[" + key.list + "]"
                                : key.last == 0 ? "nil" : Integer.toString(key.last);
                value.add("[:r " + key.number + " " + (type.equals("ok") ? answer : "nil") + "]");
            } else {
                value.add(
                        (hasRegisters ? "[:w " : "[:append ")
                                + key.number
                                + " "
                                + step.element
                                + "]");
                if (!type.equals("invoke")) {
                    key.list.append(key.list.isEmpty() ? "" : " ").append(step.element);
                    key.last = step.element;
                }
            }
        }
        out.write(
                "{:type :"
                        + type
                        + ", :f :txn, :value "
                        + value
                        + ", :time "
                        + index * 12_345
                        + ", :process "
                        + client
                        + ", :index "
                        + index
                        + "}\n");
        index++;
    }
}
