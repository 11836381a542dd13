package raft.kv;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;
import raft.client.ClientCodec;
import raft.client.Limits;
import raft.client.Request;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The clients' sessions. Each stores the answers to recent writes, so that a write that arrives
 * twice runs only once (thesis §6.3).
 *
 * <p>If there are too many sessions, or their answers take too much memory, the least recently used
 * session is evicted. Log order decides which session that is, so all nodes evict the same one.
 *
 * <p>Thesis §6.3 also suggests expiring sessions by a time that the leader puts into each entry.
 * This class does not, because a leader whose clock is ahead could then expire all sessions.
 */
final class Sessions {
    /** Maximum size of all stored answers together. Beyond this size, sessions are evicted. */
    static final long ANSWER_BYTES_MAX = 64L << 20;

    /**
     * A session with this many bytes of answers refuses new writes until the client confirms that
     * it has received some of these answers.
     */
    static final long ANSWER_BYTES_PER_SESSION_MAX = 16L << 20;

    private static final long ANSWER_OVERHEAD_BYTES = 64;
    private static final int SESSION_OVERHEAD_BYTES = 256;

    /** Beyond this number of sessions, the least recently used one is evicted. */
    private int countMax;

    /** Sessions by id, least recently used first. */
    private final LinkedHashMap<Long, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

    private long answerBytes;
    private long hash;

    Sessions(int countMax) {
        this.countMax = countMax;
    }

    /**
     * Changes the limit. Excess sessions are evicted when a client next opens a session or writes
     * in one.
     */
    void limit(int newCountMax) {
        countMax = newCountMax;
    }

    /** Returns the approximate memory use. */
    long sizeBytes() {
        return answerBytes + (long) SESSION_OVERHEAD_BYTES * sessions.size();
    }

    int count() {
        return sessions.size();
    }

    /** Returns the hash of all sessions, or 0 if there are none. */
    long hash() {
        return hash;
    }

    /**
     * Returns all sessions, least recently used first. The result is invalid after the next change.
     */
    Iterable<Session> all() {
        return sessions.values();
    }

    /**
     * Opens a session. Its id is the index of the log entry that opens it, so the id is unique.
     *
     * @return the id
     */
    long register(long index) {
        restore(new Session(index, index));
        evict();
        return index;
    }

    /** Marks a session as used. Returns false if it does not exist. */
    boolean use(long id, long index) {
        Session session = sessions.get(id);
        if (session == null) {
            return false;
        }
        hash -= session.hash();
        session.lastUsedIndex = index;
        hash += session.hash();
        return true;
    }

    /** Ends a session. Returns false if it does not exist. */
    boolean close(long id) {
        Session session = sessions.remove(id);
        if (session == null) {
            return false;
        }
        hash -= session.hash();
        answerBytes -= session.answerBytes;
        return true;
    }

    /**
     * Runs a write at most once, and stores its answer for duplicates of the request.
     *
     * @param write runs the write; called at most once
     */
    Applied once(long index, Request.InSession request, Supplier<Applied> write) {
        if (!use(request.session(), index)) {
            return expired(request.session());
        }
        Session session = sessions.get(request.session());
        if (session == null) {
            throw new IllegalStateException("session " + request.session() + " has disappeared");
        }
        hash -= session.hash();
        answerBytes -= session.answerBytes;
        Applied answer = session.once(request, write);
        hash += session.hash();
        answerBytes += session.answerBytes;
        evict();
        return answer;
    }

    static Applied expired(long id) {
        return new Applied.Rejected(
                Refusal.SESSION_EXPIRED,
                "Session " + Long.toUnsignedString(id) + " has expired or never existed.");
    }

    /** Adds a session that was used more recently than all others. */
    void restore(Session session) {
        sessions.put(session.id, session);
        hash += session.hash();
        answerBytes += session.answerBytes;
    }

    private void evict() {
        while (sessions.size() > countMax || answerBytes > ANSWER_BYTES_MAX) {
            close(sessions.firstEntry().getKey());
        }
    }

    /** The session of one client. */
    static final class Session {
        final long id;
        private long lastUsedIndex;

        /** The client has confirmed all answers below this sequence number. */
        private long lowestOpen = 1;

        private final TreeMap<Long, Applied> answers = new TreeMap<>();
        private long answerBytes;
        private long answersHash;

        Session(long id, long lastUsedIndex) {
            this.id = id;
            this.lastUsedIndex = lastUsedIndex;
        }

        long lastUsedIndex() {
            return lastUsedIndex;
        }

        long lowestOpen() {
            return lowestOpen;
        }

        /** Returns the stored answers by sequence number. */
        Map<Long, Applied> answers() {
            return answers;
        }

        Session copy() {
            Session copy = new Session(id, lastUsedIndex);
            copy.lowestOpen = lowestOpen;
            copy.answers.putAll(answers);
            copy.answerBytes = answerBytes;
            copy.answersHash = answersHash;
            return copy;
        }

        private long hash() {
            return Hash.mix(Hash.mix(id, lastUsedIndex), Hash.mix(lowestOpen, answersHash));
        }

        private Applied once(Request.InSession request, Supplier<Applied> write) {
            forgetBelow(request.lowestOpen());
            long sequence = request.sequence();
            if (sequence < lowestOpen) {
                return new Applied.Forgotten();
            }
            @Nullable Applied kept = answers.get(sequence);
            if (kept != null) {
                return kept;
            }
            boolean keepsTooMany =
                    sequence - lowestOpen >= Limits.SESSION_ANSWERS_MAX
                            || answerBytes >= ANSWER_BYTES_PER_SESSION_MAX;
            // Store this refusal like any answer, or a delayed duplicate might still run.
            Applied answer = keepsTooMany ? tooManyAnswers() : write.get();
            keep(sequence, answer);
            return answer;
        }

        private Applied tooManyAnswers() {
            return new Applied.Rejected(
                    Refusal.TOO_LARGE,
                    "Session " + Long.toUnsignedString(id) + " has too many unconfirmed answers.");
        }

        void forgetBelow(long lowest) {
            while (!answers.isEmpty() && answers.firstKey() < lowest) {
                Map.Entry<Long, Applied> first = answers.pollFirstEntry();
                answerBytes -= bytes(first.getValue());
                answersHash -= hash(first.getKey(), first.getValue());
            }
            lowestOpen = Math.max(lowestOpen, lowest);
        }

        void keep(long sequence, Applied answer) {
            answers.put(sequence, answer);
            answerBytes += bytes(answer);
            answersHash += hash(sequence, answer);
        }

        private static long bytes(Applied answer) {
            return ANSWER_OVERHEAD_BYTES
                    + switch (answer) {
                        case Applied.Answered(var result) ->
                                ClientCodec.encodeResult(result).sizeBytes();
                        case Applied.Rejected(_, String message) -> message.length();
                        case Applied.Forgotten() -> 0;
                    };
        }

        /** Leaves out the text of a refusal, which may differ between software versions. */
        private static long hash(long sequence, Applied answer) {
            return switch (answer) {
                case Applied.Answered(var result) ->
                        Hash.mix(sequence, ClientCodec.encodeResult(result));
                case Applied.Rejected(Refusal reason, _) -> Hash.mix(sequence, reason.code());
                case Applied.Forgotten() -> Hash.mix(sequence);
            };
        }
    }
}
