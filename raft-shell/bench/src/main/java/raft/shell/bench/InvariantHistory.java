package raft.shell.bench;

import raft.checker.model.Invariant;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Writes a valid history for an invariant, in the format of Jepsen or etcd. Ten clients overlap,
 * and about one write in a hundred gets no answer.
 */
final class InvariantHistory {
    private static final int CLIENTS = 10;
    private static final int KEYS = 10;

    /** A read of a set has all its elements, so frequent reads would leave no room for adds. */
    private static final int ADDS_PER_SET_READ = 2_000;

    private record Operation(String f, Object argument, Object result) {}

    private final Invariant invariant;
    private final SplittableRandom random = new SplittableRandom(1);
    private final StringBuilder text = new StringBuilder();
    private final StringBuilder elements = new StringBuilder();
    private final Map<Integer, String> etcdKeys = new TreeMap<>();
    private long index;
    private long total;
    private long revision = 1;

    InvariantHistory(Invariant invariant) {
        this.invariant = invariant;
    }

    void write(Path file, long bytes) throws IOException {
        try (Writer out = Files.newBufferedWriter(file)) {
            long written = 0;
            for (boolean isLast = false; !isLast; text.setLength(0)) {
                isLast = written >= bytes;
                if (invariant == Invariant.ETCD) {
                    etcdRequest();
                } else {
                    round(isLast);
                }
                written += text.length();
                out.append(text);
            }
        }
    }

    private void round(boolean isFinal) {
        List<Operation> operations = new ArrayList<>();
        for (int client = 0; client < (isFinal ? 1 : CLIENTS); client++) {
            boolean reads =
                    isFinal
                            || random.nextInt(
                                            invariant == Invariant.SET_FULL ? ADDS_PER_SET_READ : 2)
                                    == 0;
            Operation operation = reads && invariant != Invariant.UNIQUE_IDS ? read() : change();
            operations.add(operation);
            event("invoke", client, operation.f, operation.argument, isFinal);
        }
        for (int client = 0; client < operations.size(); client++) {
            Operation operation = operations.get(client);
            event(
                    !isFinal && isUnanswered() ? "info" : "ok",
                    client,
                    operation.f,
                    operation.result,
                    isFinal);
        }
    }

    private boolean isUnanswered() {
        return random.nextInt(100) == 0;
    }

    private Operation read() {
        return new Operation(
                "read",
                "nil",
                switch (invariant) {
                    case SET_FULL -> "#{" + elements + "}";
                    case BANK ->
                            "{0 %s, 1 %s, 2 0, 3 0, 4 0, 5 0, 6 0, 7 0}"
                                    .formatted(100 - total % 2, total % 2);
                    default -> total;
                });
    }

    private Operation change() {
        long amount = invariant == Invariant.BANK ? 1 : 1 + random.nextInt(5);
        total += amount;
        return switch (invariant) {
            case SET_FULL -> {
                // Clojure prints a set in the order of its hashes.
                long element = total * 7_919 % 10_000_019;
                elements.append(element).append(' ');
                yield new Operation("add", element, element);
            }
            case BANK -> {
                String transfer =
                        "{:from %s, :to %s, :amount 1}".formatted(1 - total % 2, total % 2);
                yield new Operation("transfer", transfer, transfer);
            }
            case UNIQUE_IDS -> new Operation("generate", "nil", "\"n1-" + total + "\"");
            default -> new Operation("add", amount, amount);
        };
    }

    private void event(String type, int client, String f, Object value, boolean isFinal) {
        text.append(
                "{:index %s, :time %s, :type :%s, :process %s, :f :%s, :value %s%s}\n"
                        .formatted(
                                index,
                                index * 12_345,
                                type,
                                client,
                                f,
                                value,
                                isFinal ? ", :final? true" : ""));
        index++;
    }

    private void etcdRequest() {
        String input = "'Type':'range','Range':{'Start':'key','End':'kez'}";
        String output =
                "'Revision':%s,'Range':{'KVs':[%s],'Count':%s}"
                        .formatted(revision, String.join(",", etcdKeys.values()), etcdKeys.size());
        if (random.nextBoolean()) {
            revision++;
            int key = random.nextInt(KEYS);
            String pair = "'Key':'key%s','Value':{'Value':'%s'}".formatted(key, revision);
            etcdKeys.put(key, "{%s,'ModRevision':%s}".formatted(pair, revision));
            input =
                    "'Type':'txn','Txn':{'OperationsOnSuccess':[{'Type':'put-operation','Put':{%s}}]}"
                            .formatted(pair);
            output =
                    isUnanswered()
                            ? "'Error':'timed out'"
                            : "'Revision':%s,'Txn':{'Results':[{}]}".formatted(revision);
        }
        index++;
        text.append(
                "{'ClientId':%s,'Input':{%s},'Call':%s,'Output':{%s},'Return':%s}\n"
                        .formatted(index % CLIENTS, input, index, output, index + CLIENTS - 1)
                        .replace('\'', '"'));
    }
}
