package raft.kv;

import raft.base.Bytes;
import raft.client.Limits;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * What a key holds. The {@link KeyValueStore} owns all items and changes collections in place. Use
 * {@link #copy} to keep an item's current content.
 */
sealed interface Item {
    /** The type of an item. Snapshots contain the codes: never change one. */
    enum Kind {
        PLAIN(0, "a plain value"),
        COUNTER(1, "a counter"),
        LIST(2, "a list"),
        SET(3, "a set"),
        QUEUE(4, "a queue"),
        LOCK(5, "a lock");

        final int code;
        final String words;

        Kind(int code, String words) {
            this.code = code;
            this.words = words;
        }
    }

    /**
     * Estimated memory for the objects of one element of a collection, in addition to its bytes.
     */
    int ELEMENT_OVERHEAD_BYTES = 72;

    Kind kind();

    /** Returns a fingerprint that depends only on the content, not on how it was built. */
    long contentHash();

    /** Returns a copy that later changes of this item do not affect. */
    Item copy();

    /** Returns the approximate memory use. */
    long sizeBytes();

    /**
     * A value with its version.
     *
     * @param contentHash the hash of value and version; it is kept so that a write need not hash
     *     the old value again
     */
    record Plain(Bytes value, long version, long contentHash) implements Item {
        @Override
        public long sizeBytes() {
            return value.sizeBytes();
        }

        static Plain of(Bytes value, long version) {
            return new Plain(value, version, Hash.mix(version, value));
        }

        @Override
        public Kind kind() {
            return Kind.PLAIN;
        }

        @Override
        public Item copy() {
            return this;
        }
    }

    record Counter(long total) implements Item {
        @Override
        public long sizeBytes() {
            return Long.BYTES;
        }

        @Override
        public Kind kind() {
            return Kind.COUNTER;
        }

        @Override
        public long contentHash() {
            return Hash.mix(total);
        }

        @Override
        public Item copy() {
            return this;
        }
    }

    record Lock(Bytes owner, long token) implements Item {
        @Override
        public long sizeBytes() {
            return owner.sizeBytes();
        }

        @Override
        public Kind kind() {
            return Kind.LOCK;
        }

        @Override
        public long contentHash() {
            return Hash.mix(token, owner);
        }

        @Override
        public Item copy() {
            return this;
        }
    }

    /** A list or a queue. */
    final class Sequence implements Item {
        private final Kind kind;
        private final ArrayDeque<Bytes> elements = new ArrayDeque<>();
        private int sizeBytes;
        private long hash;

        Sequence(Kind kind) {
            this.kind = kind;
        }

        /**
         * Returns whether the element can be added without exceeding {@link
         * Limits#COLLECTION_BYTES_MAX}.
         */
        boolean hasRoomFor(Bytes element) {
            return sizeBytes + bytes(element) <= Limits.COLLECTION_BYTES_MAX;
        }

        void add(Bytes element) {
            elements.addLast(element);
            sizeBytes += bytes(element);
            hash = Hash.appended(hash, Hash.mix(0, element));
        }

        /** Removes and returns the first element; there must be one. */
        Bytes take() {
            int count = elements.size();
            Bytes first = elements.removeFirst();
            sizeBytes -= bytes(first);
            hash = Hash.withoutFirst(hash, Hash.mix(0, first), count);
            return first;
        }

        int count() {
            return elements.size();
        }

        @Override
        public long sizeBytes() {
            return sizeBytes + (long) ELEMENT_OVERHEAD_BYTES * elements.size();
        }

        List<Bytes> elements() {
            return new ArrayList<>(elements);
        }

        @Override
        public Kind kind() {
            return kind;
        }

        @Override
        public long contentHash() {
            return Hash.mix(hash, elements.size());
        }

        @Override
        public Item copy() {
            Sequence copy = new Sequence(kind);
            copy.elements.addAll(elements);
            copy.sizeBytes = sizeBytes;
            copy.hash = hash;
            return copy;
        }
    }

    final class Members implements Item {
        private final TreeSet<Bytes> elements = new TreeSet<>();
        private int sizeBytes;
        private long hash;

        boolean hasRoomFor(Bytes element) {
            return elements.contains(element)
                    || sizeBytes + bytes(element) <= Limits.COLLECTION_BYTES_MAX;
        }

        void add(Bytes element) {
            if (elements.add(element)) {
                sizeBytes += bytes(element);
                hash += Hash.mix(0, element);
            }
        }

        int count() {
            return elements.size();
        }

        @Override
        public long sizeBytes() {
            return sizeBytes + (long) ELEMENT_OVERHEAD_BYTES * elements.size();
        }

        List<Bytes> elements() {
            return new ArrayList<>(elements);
        }

        @Override
        public Kind kind() {
            return Kind.SET;
        }

        @Override
        public long contentHash() {
            return Hash.mix(hash, elements.size());
        }

        @Override
        public Item copy() {
            Members copy = new Members();
            copy.elements.addAll(elements);
            copy.sizeBytes = sizeBytes;
            copy.hash = hash;
            return copy;
        }
    }

    /** Returns an element's size in a reply, including its length field. */
    private static int bytes(Bytes element) {
        return Integer.BYTES + element.sizeBytes();
    }
}
