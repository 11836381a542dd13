package raft.checker.txn;

import raft.checker.collect.IntList;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The keys of a history and the lists that were read from them, as numbers.
 *
 * <p>In a correct store, every list that is read from a key is the beginning of the longest one.
 * Only that one is kept, as the key's <em>order</em>. A list is known by its <em>version</em>: its
 * length, or a negative number if it does not fit the order.
 */
final class Lists {

    /**
     * Whole numbers from 0 up to this one stand for themselves. Other elements get higher numbers.
     */
    private static final int FIRST_NAMED = 1 << 30;

    private static final int ENTRY_BYTES = 128;

    /** Gives each value a number. */
    private final class Names {
        private final Map<Value, Integer> numbers = new HashMap<>();
        private final List<Value> values = new ArrayList<>();

        int number(Value value) {
            Integer known = numbers.get(value);
            if (known != null) {
                return known;
            }
            numbers.put(value, values.size());
            values.add(value);
            bytes +=
                    ENTRY_BYTES + (value instanceof Value.Int ? 0 : 2L * value.toString().length());
            return values.size() - 1;
        }
    }

    private final Names keys = new Names();
    private final Names elements = new Names();
    private final List<IntList> orders = new ArrayList<>();
    private final List<IntList> misfits = new ArrayList<>();
    private long bytes;

    int key(Value name) {
        int key = keys.number(name);
        if (key == orders.size()) {
            orders.add(new IntList(0));
            bytes += ENTRY_BYTES;
        }
        return key;
    }

    int keyCount() {
        return orders.size();
    }

    Value keyName(int key) {
        return keys.values.get(key);
    }

    int element(Value name) {
        return name instanceof Value.Int(long number) && number >= 0 && number < FIRST_NAMED
                ? (int) number
                : FIRST_NAMED + elements.number(name);
    }

    Value elementName(int element) {
        return element < FIRST_NAMED
                ? Value.of(element)
                : elements.values.get(element - FIRST_NAMED);
    }

    /** Records that a list was read, and returns its version. */
    int read(int key, List<Value> list) {
        IntList order = orders.get(key);
        for (int i = 0; i < list.size(); i++) {
            int element = element(list.get(i));
            if (i == order.length()) {
                order.add(element);
                bytes += 6;
            } else if (order.at(i) != element) {
                return misfit(list);
            }
        }
        return list.size();
    }

    private int misfit(List<Value> list) {
        var kept = new IntList(list.size());
        list.forEach(name -> kept.add(element(name)));
        misfits.add(kept);
        bytes += ENTRY_BYTES / 2 + kept.sizeBytes();
        return -misfits.size();
    }

    /** Returns the version of a key's longest list. */
    int longest(int key) {
        return orders.get(key).length();
    }

    int length(int version) {
        return version < 0 ? misfits.get(~version).length() : version;
    }

    int at(int key, int version, int position) {
        return (version < 0 ? misfits.get(~version) : orders.get(key)).at(position);
    }

    long sizeBytes() {
        return bytes;
    }
}
