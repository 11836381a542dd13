package raft.kv;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.ClientCodec;
import raft.client.Limits;
import raft.client.ProtocolException;
import raft.client.Request;
import raft.client.Result;
import raft.kv.Item.Kind;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The replicated state machine (Raft paper, §2): the keys, what they hold, and the clients'
 * sessions (Ongaro's thesis, §6.3).
 *
 * <p>The state, the answers and {@link #stateHash} depend only on the sequence of applied commands.
 * {@link #apply} never throws because of a command's content, since every node must handle a
 * committed entry in the same way. In a session, a write runs at most once. Not thread-safe: owned
 * by the thread that applies entries.
 */
public final class KeyValueStore {
    /** Default maximum number of sessions. */
    public static final int SESSION_COUNT_MAX = 10_000;

    /** Estimated memory for the objects of one key and its item, in addition to their bytes. */
    private static final int ITEM_OVERHEAD_BYTES = 160;

    private static final Result DONE = new Result.Done();
    private static final Result ABSENT = new Result.Absent();
    private static final Result COMPARE_FAILED = new Result.CompareFailed();

    /** Sorted, for listings and so that equal states give equal snapshots. */
    private TreeMap<Bytes, Item> items = new TreeMap<>();

    private Sessions sessions;
    private final int sessionCountMax;
    private long lastIndex;
    private long itemsHash;
    private long itemsBytes;
    private long duplicateCount;

    /** The current state does not allow the request. Nothing was changed. */
    private static final class Rejection extends Exception {
        private static final long serialVersionUID = 1;
        final Refusal reason;

        Rejection(Refusal reason, String message) {
            super(message, null, false, false);
            this.reason = reason;
        }
    }

    public KeyValueStore() {
        this(SESSION_COUNT_MAX);
    }

    /**
     * @param sessionCountMax must be equal on all nodes, because they must evict the same sessions
     */
    public KeyValueStore(int sessionCountMax) {
        this.sessionCountMax = sessionCountMax;
        this.sessions = new Sessions(sessionCountMax);
    }

    /**
     * Applies one committed command.
     *
     * @param index index of its log entry; greater than the previous one. Entries without a command
     *     leave gaps
     * @param command as {@link ClientCodec#encodeCommand} writes it
     * @throws IllegalStateException if an entry is applied twice or out of order
     */
    public Applied apply(long index, Bytes command) {
        if (index <= lastIndex) {
            throw new IllegalStateException("entry " + index + " applied after entry " + lastIndex);
        }
        lastIndex = index;
        Request request;
        try {
            request = ClientCodec.decodeCommand(command);
        } catch (ProtocolException e) {
            return new Applied.Rejected(e.reason(), String.valueOf(e.getMessage()));
        }
        return switch (request) {
            case Request.Read read -> read(read);
            case Request.Write write -> carryOut(index, write);
            case Request.InSession inSession -> once(index, inSession);
            case Request.Session.Register() ->
                    new Applied.Answered(new Result.Number(sessions.register(index)));
            case Request.Session.KeepAlive(long id) ->
                    sessions.use(id, index) ? new Applied.Answered(DONE) : Sessions.expired(id);
            case Request.Session.Close(long id) ->
                    sessions.close(id) ? new Applied.Answered(DONE) : Sessions.expired(id);
            case Request.Admin _ ->
                    new Applied.Rejected(
                            Refusal.UNSUPPORTED,
                            "The store does not execute administrative requests.");
        };
    }

    /** Answers a read from the current state. Changes nothing. */
    public Applied read(Request.Read read) {
        try {
            return new Applied.Answered(
                    switch (read) {
                        case Request.Get get -> get(items.get(get.key()));
                        case Request.GetVersioned get -> versioned(get.key());
                        case Request.ListKeys list -> list(list);
                    });
        } catch (Rejection e) {
            return new Applied.Rejected(e.reason, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns a hash of the sessions, the keys and their content; 0 for an empty store. Equal
     * states have equal hashes, whatever their history, so nodes that applied the same index can be
     * compared. Not cryptographic.
     */
    public long stateHash() {
        return itemsHash + sessions.hash();
    }

    /**
     * Returns the approximate memory use of the state. Equal states give equal results. The store
     * itself enforces no memory limit, because nodes with different limits would diverge. Instead,
     * a leader whose store is too large refuses requests that would make the store larger ({@link
     * #isGrownBy}).
     */
    public long sizeBytes() {
        return itemsBytes + sessions.sizeBytes();
    }

    /**
     * Returns whether a request may make the state larger. Opening a session does not count: the
     * number of sessions is limited, and clients need sessions to retry the deletes that free
     * space.
     */
    public static boolean isGrownBy(Request request) {
        return switch (request) {
            case Request.InSession inSession -> isGrownBy(inSession.write());
            case Request.Delete _, Request.Dequeue _, Request.Release _ -> false;
            case Request.Write _ -> true;
            case Request.Read _, Request.Session _, Request.Admin _ -> false;
        };
    }

    public int keyCount() {
        return items.size();
    }

    public int sessionCount() {
        return sessions.count();
    }

    /**
     * Returns how many repeated writes got the answer that their session had stored. Rejections do
     * not count. The count starts when this object is created and is not part of the replicated
     * state.
     */
    public long duplicateCount() {
        return duplicateCount;
    }

    // ---- snapshots

    /**
     * Returns a copy of the current state. It copies references, not the bytes of keys and values.
     * Any thread can then encode the copy with {@link Image#bytes}.
     */
    public Image image() {
        List<Image.Held> held = new ArrayList<>(items.size());
        items.forEach((key, item) -> held.add(new Image.Held(key, item.copy())));
        List<Sessions.Session> copies = new ArrayList<>(sessions.count());
        sessions.all().forEach(session -> copies.add(session.copy()));
        return new Image(lastIndex, stateHash(), held, copies);
    }

    /** Returns the encoded state. Equal states give equal bytes. */
    public Bytes snapshot() {
        return image().bytes();
    }

    /**
     * Replaces the whole state by that of a snapshot, which is read piece by piece. If this method
     * throws, the state is unchanged.
     *
     * @param snapshot what {@link Image#writeTo} wrote, on any node
     * @throws IOException if the snapshot cannot be read to its end
     * @throws UnreadableSnapshotException if it is damaged or has another format
     */
    public void restore(InputStream snapshot, long sizeBytes)
            throws IOException, UnreadableSnapshotException {
        Image image = Image.read(snapshot, sizeBytes);
        TreeMap<Bytes, Item> newItems = new TreeMap<>();
        long newHash = 0;
        long newBytes = 0;
        for (Image.Held held : image.items()) {
            newItems.put(held.key(), held.item());
            newHash += hash(held.key(), held.item());
            newBytes += bytes(held.key(), held.item());
        }
        Sessions newSessions = new Sessions(sessionCountMax);
        image.sessions().forEach(newSessions::restore);
        if (newHash + newSessions.hash() != image.stateHash()) {
            throw new UnreadableSnapshotException("the snapshot's content does not match its hash");
        }
        items = newItems;
        sessions = newSessions;
        itemsHash = newHash;
        itemsBytes = newBytes;
        lastIndex = image.lastIndex();
    }

    /**
     * Replaces the whole state by that of another store, which must not be used afterwards. This
     * call is fast. Another thread can fill the other store beforehand with the slow {@link
     * #restore}.
     */
    public void takeOver(KeyValueStore restored) {
        items = restored.items;
        sessions = restored.sessions;
        sessions.limit(sessionCountMax);
        itemsHash = restored.itemsHash;
        itemsBytes = restored.itemsBytes;
        lastIndex = restored.lastIndex;
    }

    // ---- reads

    private static Result get(@Nullable Item item) {
        return switch (item) {
            case null -> ABSENT;
            case Item.Plain plain -> new Result.Found(plain.value());
            case Item.Counter counter -> new Result.Number(counter.total());
            case Item.Lock lock -> new Result.Held(lock.token(), lock.owner());
            case Item.Sequence sequence -> new Result.Elements(sequence.elements());
            case Item.Members members -> new Result.Elements(members.elements());
        };
    }

    private Result versioned(Bytes key) throws Rejection {
        Item.Plain plain = plain(key);
        return plain == null ? ABSENT : new Result.Versioned(plain.version(), plain.value());
    }

    private Result list(Request.ListKeys list) {
        boolean inside = list.startAfter().compareTo(list.prefix()) >= 0;
        NavigableMap<Bytes, Item> rest =
                inside
                        ? items.tailMap(list.startAfter(), list.startAfter().sizeBytes() == 0)
                        : items.tailMap(list.prefix(), true);
        List<Bytes> keys = new ArrayList<>();
        for (Bytes key : rest.keySet()) {
            if (!key.startsWith(list.prefix())) {
                break;
            }
            if (keys.size() == list.limit()) {
                return new Result.Keys(keys, true);
            }
            keys.add(key);
        }
        return new Result.Keys(keys, false);
    }

    // ---- writes

    private Applied once(long index, Request.InSession request) {
        boolean[] carriedOut = {false};
        Applied answer =
                sessions.once(
                        index,
                        request,
                        () -> {
                            carriedOut[0] = true;
                            return carryOut(index, request.write());
                        });
        if (!carriedOut[0] && answer instanceof Applied.Answered) {
            duplicateCount++;
        }
        return answer;
    }

    private Applied carryOut(long index, Request.Write write) {
        try {
            return new Applied.Answered(change(index, write));
        } catch (Rejection e) {
            return new Applied.Rejected(e.reason, String.valueOf(e.getMessage()));
        }
    }

    private Result change(long index, Request.Write write) throws Rejection {
        Bytes key = write.key();
        return switch (write) {
            case Request.Put put -> {
                Item.Plain present = plain(key);
                set(key, Item.Plain.of(put.value(), present == null ? 1 : present.version() + 1));
                yield DONE;
            }
            case Request.Cas cas -> {
                Item.Plain present = plain(key);
                Bytes expected = cas.expected();
                boolean same =
                        present == null ? expected == null : present.value().equals(expected);
                if (!same) {
                    yield COMPARE_FAILED;
                }
                set(key, Item.Plain.of(cas.value(), present == null ? 1 : present.version() + 1));
                yield DONE;
            }
            case Request.PutIfVersion put -> {
                Item.Plain present = plain(key);
                long version = present == null ? 0 : present.version();
                if (put.version() != version && put.version() != Request.PutIfVersion.ANY_VERSION) {
                    yield COMPARE_FAILED;
                }
                set(key, Item.Plain.of(put.value(), version + 1));
                yield new Result.Number(version + 1);
            }
            case Request.Delete _ -> delete(key);
            case Request.Append append -> add(key, Kind.LIST, append.element());
            case Request.Enqueue enqueue -> add(key, Kind.QUEUE, enqueue.element());
            case Request.Increment increment -> increment(key, increment.delta());
            case Request.AddToSet add -> addToSet(key, add.element());
            case Request.Dequeue _ -> dequeue(key);
            case Request.Acquire acquire -> acquire(key, acquire.owner(), index);
            case Request.Release release -> release(key, release);
        };
    }

    private Result delete(Bytes key) {
        Item removed = items.remove(key);
        if (removed == null) {
            return ABSENT;
        }
        itemsHash -= hash(key, removed);
        itemsBytes -= bytes(key, removed);
        return DONE;
    }

    private Result add(Bytes key, Kind kind, Bytes element) throws Rejection {
        Item.Sequence present = sequence(key, kind);
        Item.Sequence sequence = present == null ? new Item.Sequence(kind) : present;
        if (!sequence.hasRoomFor(element)) {
            throw full(kind);
        }
        beforeChange(key, present);
        sequence.add(element);
        afterChange(key, sequence);
        return new Result.Number(sequence.count());
    }

    private Result addToSet(Bytes key, Bytes element) throws Rejection {
        Item.Members present =
                switch (items.get(key)) {
                    case null -> null;
                    case Item.Members members -> members;
                    case Item other -> throw clash(other, Kind.SET);
                };
        Item.Members members = present == null ? new Item.Members() : present;
        if (!members.hasRoomFor(element)) {
            throw full(Kind.SET);
        }
        beforeChange(key, present);
        members.add(element);
        afterChange(key, members);
        return new Result.Number(members.count());
    }

    private Result dequeue(Bytes key) throws Rejection {
        Item.Sequence queue = sequence(key, Kind.QUEUE);
        if (queue == null || queue.count() == 0) {
            return ABSENT;
        }
        beforeChange(key, queue);
        Bytes taken = queue.take();
        afterChange(key, queue);
        return new Result.Found(taken);
    }

    private Result increment(Bytes key, long delta) throws Rejection {
        long total =
                switch (items.get(key)) {
                    case null -> 0;
                    case Item.Counter counter -> counter.total();
                    case Item other -> throw clash(other, Kind.COUNTER);
                };
        long after = total + delta;
        if (((total ^ after) & (delta ^ after)) < 0) {
            throw new Rejection(Refusal.TOO_LARGE, "The counter would leave the range of 64 bits.");
        }
        set(key, new Item.Counter(after));
        return new Result.Number(after);
    }

    /**
     * Acquires a lock. The fencing token is the log entry's index. So the token is greater than all
     * earlier tokens of any lock, even after a release, a delete or a restored snapshot.
     */
    private Result acquire(Bytes key, Bytes owner, long index) throws Rejection {
        Item.Lock held = lock(key);
        if (held != null) {
            return held.owner().equals(owner) ? new Result.Number(held.token()) : COMPARE_FAILED;
        }
        set(key, new Item.Lock(owner, index));
        return new Result.Number(index);
    }

    private Result release(Bytes key, Request.Release release) throws Rejection {
        Item.Lock held = lock(key);
        boolean holds =
                held != null
                        && held.owner().equals(release.owner())
                        && (release.token() == 0 || release.token() == held.token());
        return holds ? delete(key) : COMPARE_FAILED;
    }

    // ---- what a key holds

    private Item.@Nullable Plain plain(Bytes key) throws Rejection {
        return switch (items.get(key)) {
            case null -> null;
            case Item.Plain plain -> plain;
            case Item other -> throw clash(other, Kind.PLAIN);
        };
    }

    private Item.@Nullable Sequence sequence(Bytes key, Kind kind) throws Rejection {
        return switch (items.get(key)) {
            case null -> null;
            case Item.Sequence sequence when sequence.kind() == kind -> sequence;
            case Item other -> throw clash(other, kind);
        };
    }

    private Item.@Nullable Lock lock(Bytes key) throws Rejection {
        return switch (items.get(key)) {
            case null -> null;
            case Item.Lock lock -> lock;
            case Item other -> throw clash(other, Kind.LOCK);
        };
    }

    private static Rejection clash(Item present, Kind wanted) {
        return new Rejection(
                Refusal.WRONG_TYPE,
                "The key holds " + present.kind().words + ", not " + wanted.words + ".");
    }

    private static Rejection full(Kind kind) {
        return new Rejection(
                Refusal.TOO_LARGE,
                "The key holds "
                        + kind.words
                        + ", which would grow to more than "
                        + Limits.COLLECTION_BYTES_MAX
                        + " bytes.");
    }

    private void set(Bytes key, Item item) {
        Item replaced = items.put(key, item);
        // The hash is a sum, so it does not depend on the order in which the items were written.
        itemsHash += hash(key, item) - (replaced == null ? 0 : hash(key, replaced));
        itemsBytes += bytes(key, item) - (replaced == null ? 0 : bytes(key, replaced));
    }

    private void beforeChange(Bytes key, @Nullable Item present) {
        itemsHash -= present == null ? 0 : hash(key, present);
        itemsBytes -= present == null ? 0 : bytes(key, present);
    }

    private void afterChange(Bytes key, Item changed) {
        items.put(key, changed);
        itemsHash += hash(key, changed);
        itemsBytes += bytes(key, changed);
    }

    private static long bytes(Bytes key, Item item) {
        return ITEM_OVERHEAD_BYTES + key.sizeBytes() + item.sizeBytes();
    }

    private static long hash(Bytes key, Item item) {
        return Hash.mix(Hash.mix(item.kind().code, key), item.contentHash());
    }
}
