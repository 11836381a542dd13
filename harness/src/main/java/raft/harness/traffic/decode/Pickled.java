package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * A container or an object in a pickle. Other values are a JsonNode, a byte array or a {@link
 * Global}. Instances can be shared and can form cycles.
 */
final class Pickled {
    /** The name of a class or a function, which is never loaded. */
    record Global(String module, String name) {}

    /** The class or function that would make this object; null for a plain container. */
    final @Nullable Global maker;

    final boolean isDict;
    final List<Object> arguments = new ArrayList<>(0);
    final List<Object> items = new ArrayList<>(0);

    /** Keys and values in turns. */
    final List<Object> entries = new ArrayList<>(0);

    @Nullable Object state;

    /** Whether the maker is called. Python makes an ordinary object without calling its class. */
    boolean isCall;

    private Pickled(@Nullable Global maker, boolean isDict) {
        this.maker = maker;
        this.isDict = isDict;
    }

    static Pickled list(List<Object> items) {
        Pickled list = new Pickled(null, false);
        list.items.addAll(items);
        return list;
    }

    static Pickled dict(List<Object> entries) {
        Pickled dict = new Pickled(null, true);
        dict.entries.addAll(entries);
        return dict;
    }

    static Pickled object(Global maker, List<Object> arguments) {
        Pickled object = new Pickled(maker, false);
        object.arguments.addAll(arguments);
        return object;
    }
}
