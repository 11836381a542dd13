package raft.harness.traffic.wire;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Joins the fragments of the large datagrams that reach one host. */
final class Fragments {
    private static final int DATAGRAMS_MAX = 256;

    private final Map<List<Integer>, TreeMap<Integer, Packet>> begun = new Newest<>(DATAGRAMS_MAX);

    /** Returns the whole packet, if this fragment completes it. */
    @Nullable Packet add(Packet fragment) {
        List<Integer> key = List.of(fragment.source(), fragment.id(), fragment.protocol());
        TreeMap<Integer, Packet> parts = begun.computeIfAbsent(key, _ -> new TreeMap<>());
        parts.put(fragment.fragmentOffset(), fragment);
        if (!parts.lastEntry().getValue().isLastFragment()) {
            return null;
        }
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (Packet part : parts.values()) {
            if (part.fragmentOffset() != content.size()) {
                return null;
            }
            content.write(part.bytes, part.headerEnd(), part.end() - part.headerEnd());
        }
        begun.remove(key);
        return parts.firstEntry().getValue().whole(content.toByteArray(), fragment.nanos);
    }
}
