package raft.harness.workload;

import raft.checker.model.Isolation;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The options of a workload. On the command line, they look like this: {@code
 * counter:keys=1,hot=80}.
 *
 * @param keys number of keys that are in use at the same time (active keys), 1 to 1000
 * @param operationsPerKey number of operations on a key before a new key replaces it, 1 to 100,000
 * @param readPercent share of reads among the operations of a client that both reads and writes, 0
 *     to 100; some other clients only read
 * @param hotPercent share of the operations that always use the first active key, 0 to 100
 * @param burstMillis 0 for a steady load; otherwise clients work for this time at twice the rate,
 *     then rest for the same time
 * @param sessions whether clients use sessions in the workload named {@code retries}
 * @param cas whether clients send compare-and-sets in the workload named {@code register}
 * @param writesPerKey number of writes and compare-and-sets on a register before a new key replaces
 *     it; 0 for no limit
 * @param repeats whether every fourth register gets only the values 0, 1 and 2
 * @param length the most steps in a transaction, 1 to 100
 * @param isolation the level that transactions must keep
 * @param deletePercent share of the plain writes to a register that delete it
 * @param kilobytes the size of every fifth value of a register; 0 if all are numbers
 */
public record WorkloadOptions(
        int keys,
        int operationsPerKey,
        int readPercent,
        int hotPercent,
        int burstMillis,
        boolean sessions,
        boolean cas,
        int writesPerKey,
        boolean repeats,
        int length,
        Isolation isolation,
        int deletePercent,
        int kilobytes) {
    private static final int USUAL_LENGTH = 4;

    WorkloadOptions(
            int keys,
            int operationsPerKey,
            int readPercent,
            int hotPercent,
            int burstMillis,
            boolean sessions) {
        this(
                keys,
                operationsPerKey,
                readPercent,
                hotPercent,
                burstMillis,
                sessions,
                true,
                0,
                false,
                USUAL_LENGTH,
                Isolation.STRICT_SERIALIZABLE,
                0,
                0);
    }

    /**
     * Returns these options with the changes in {@code words}.
     *
     * @param words for example {@code keys=2,hot=80}
     * @throws IllegalArgumentException if an option is invalid
     */
    WorkloadOptions with(String words) {
        Map<String, String> given = new TreeMap<>();
        for (String word : words.split(",", -1)) {
            int equals = word.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException(
                        "a workload's option is NAME=VALUE, not '" + word + "'");
            }
            given.put(
                    word.substring(0, equals).strip(),
                    word.substring(equals + 1).strip().toLowerCase(Locale.ROOT));
        }
        WorkloadOptions chosen =
                new WorkloadOptions(
                        number(given, "keys", keys, 1, 1000),
                        number(given, "per-key", operationsPerKey, 1, 100_000),
                        number(given, "reads", readPercent, 0, 100),
                        number(given, "hot", hotPercent, 0, 100),
                        number(given, "burst", burstMillis, 0, 3_600_000),
                        onOff(given, "sessions", sessions),
                        onOff(given, "cas", cas),
                        number(given, "writes", writesPerKey, 1, 100_000),
                        onOff(given, "repeat", repeats),
                        number(given, "length", length, 1, 100),
                        given.containsKey("isolation")
                                ? Isolation.parse(given.remove("isolation"))
                                : isolation,
                        number(given, "deletes", deletePercent, 0, 99),
                        number(given, "kb", kilobytes, 1, LargeValue.KILOBYTES_MAX));
        if (!given.isEmpty()) {
            throw new IllegalArgumentException(
                    "a workload has no option '"
                            + given.keySet().iterator().next()
                            + "'; choose from keys, per-key, writes, reads, hot, burst, sessions,"
                            + " cas, repeat, deletes, kb, length, isolation");
        }
        return chosen;
    }

    /** Returns whether an option for transactions differs from its default. */
    boolean shapesTransactions() {
        return length != USUAL_LENGTH || isolation != Isolation.STRICT_SERIALIZABLE;
    }

    private static int number(Map<String, String> given, String name, int usual, int min, int max) {
        String word = given.remove(name);
        if (word == null) {
            return usual;
        }
        try {
            int number = Integer.parseInt(word);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number that is out of range.
        }
        throw new IllegalArgumentException(
                "the workload's option "
                        + name
                        + " must be a number from "
                        + min
                        + " to "
                        + max
                        + ", not '"
                        + word
                        + "'");
    }

    private static boolean onOff(Map<String, String> given, String name, boolean usual) {
        String word = given.remove(name);
        return switch (word) {
            case null -> usual;
            case "on" -> true;
            case "off" -> false;
            default ->
                    throw new IllegalArgumentException(
                            "the workload's option "
                                    + name
                                    + " must be on or off, not '"
                                    + word
                                    + "'");
        };
    }
}
