package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The mark of a file that has only a part of a history. It says what is missing, but not what
 * follows from that, because the user may check the file with any model.
 *
 * @param clients the number of clients in the whole history; 0 if it is unknown
 */
public record HistoryPart(Set<Missing> missing, int clients) {
    /** The name of the mark's field in every format. */
    static final String FIELD = "part";

    /** The kinds of events that a part can lack. */
    public enum Missing {
        /** Events of the nemesis. */
        FAULTS,
        /** Operations on keys that the part does not have. */
        KEYS,
        /** Reads, and operations that failed. Neither changes the store. */
        READS,
        /** Writes and cas of values that no operation of the part writes to the same key. */
        WRITES,
        /** Deletes, and writes of nil or of the empty text. */
        DELETES,
        /** Appends and adds of elements that no operation of the part puts into the same key. */
        ELEMENTS,
        /** Any other operations. */
        OTHERS;

        private String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** A later release may know more kinds. They must not lead to an accusation here. */
        private static Missing of(Value label) {
            return Stream.of(values())
                    .filter(kind -> kind.label().equals(Value.plain(label)))
                    .findFirst()
                    .orElse(OTHERS);
        }
    }

    public HistoryPart {
        missing =
                Collections.unmodifiableSet(
                        missing.isEmpty() ? EnumSet.of(Missing.OTHERS) : EnumSet.copyOf(missing));
    }

    /** Reads the value of the field. A mark without details means that anything may be missing. */
    static @Nullable HistoryPart of(Value field) {
        if (field instanceof Value.Nil || field.equals(new Value.Bool(false))) {
            return null;
        }
        JsonObject mark = JsonObject.of(field);
        Set<Missing> missing =
                Json.elements(mark.take("missing")).stream()
                        .map(Missing::of)
                        .collect(Collectors.toSet());
        long clients = mark.take("clients") instanceof Value.Int(long count) ? count : 0;
        return new HistoryPart(missing, Math.clamp(clients, 0, Integer.MAX_VALUE));
    }

    /** Returns the field with its name, as a member of a JSON object. */
    String json() {
        String kinds =
                missing.stream()
                        .map(kind -> '"' + kind.label() + '"')
                        .collect(Collectors.joining(","));
        String count = clients == 0 ? "" : ",\"clients\":" + clients;
        return "\"" + FIELD + "\":{\"missing\":[" + kinds + "]" + count + "}";
    }
}
