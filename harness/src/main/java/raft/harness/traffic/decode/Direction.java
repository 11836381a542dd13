package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Connection.Side;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;

/**
 * Finds the encoding of one direction by letting several readers try the same bytes.
 *
 * <p>The message that ends first wins, so the result does not depend on how the bytes are split
 * into reads. Readers that agree with the winner stay, because a short message cannot tell a varint
 * from a one-byte length. A weak message wins only when no other reader still waits for bytes. If
 * all readers fail, the next group of readers starts at the end of the last message.
 *
 * <p>A wrong reader may wait for a first message of megabytes. So the last group tries the same
 * bytes meanwhile, as a reserve. Its readers win only with a strong message, and nobody waits for
 * them.
 */
final class Direction {
    /** Makes readers that start at a position. */
    interface Group {
        List<Reader> readers(Buffer buffer, long position);
    }

    private static final int SLICE_BYTES = 256 << 10;
    private static final String CUT_SHORT = "it ends in the middle of a message";

    private static final class Candidate {
        final Reader reader;
        boolean isInReserve;
        @Nullable Decoded message;

        Candidate(Reader reader, boolean isInReserve) {
            this.isInReserve = isInReserve;
            this.reader = reader;
        }
    }

    private final Side side;
    private final Backlog backlog;
    private final Connection.Listener listener;
    private final Deque<Group> groups;
    private final Buffer buffer = new Buffer();
    private final List<Candidate> candidates = new ArrayList<>();

    /** Position up to which the bytes are read for good. */
    private long settled;

    private @Nullable String cause;
    private boolean hasBegun;
    private boolean mayCallReserve;
    private boolean isOver;

    Direction(Side side, List<Group> groups, Backlog backlog, Connection.Listener listener) {
        this.side = side;
        this.backlog = backlog;
        this.groups = new ArrayDeque<>(groups);
        this.listener = listener;
    }

    void read(byte[] bytes, int from, int length) {
        for (int done = 0; done < length && !isOver; done += SLICE_BYTES) {
            buffer.append(bytes, from + done, Math.min(SLICE_BYTES, length - done));
            deliver();
            if (buffer.size() > Limits.BUFFERED_BYTES) {
                fail("a message is larger than 16 MB");
            }
            account();
        }
    }

    private void account() {
        long bytes = buffer.capacity();
        for (Candidate candidate : candidates) {
            bytes += candidate.reader.heldBytes();
        }
        backlog.hold(
                this,
                bytes,
                () ->
                        fail(
                                "the unfinished messages of all connections take more than "
                                        + (Backlog.BYTES_MAX >> 20)
                                        + " MB"));
    }

    void close() {
        buffer.close();
        if (buffer.end() > 0) {
            deliver();
        }
        end();
    }

    private void end() {
        isOver = true;
        candidates.clear();
        buffer.forgetBefore(buffer.end());
        account();
    }

    void fail(String why) {
        if (!isOver) {
            end();
            listener.unreadable(side, why);
        }
    }

    private void deliver() {
        while (!isOver) {
            boolean wasCertain = advanceAll();
            if (candidates.stream().anyMatch(one -> !one.isInReserve)) {
                Candidate winner = winner();
                Decoded message = winner == null ? null : winner.message;
                boolean isOpen = winner == null || message == null || winner.reader.isWeak(message);
                if (isOpen && !wasCertain && callReserve()) {
                    continue;
                }
                if (winner == null || message == null) {
                    break;
                }
                accept(message, winner.isInReserve);
            } else if (wasCertain || groups.isEmpty()) {
                fail(cause != null ? cause : unknown());
            } else {
                mayCallReserve = !hasBegun;
                hasBegun = true;
                candidates.clear();
                for (Reader reader : groups.removeFirst().readers(buffer, settled)) {
                    candidates.add(new Candidate(reader, false));
                }
            }
        }
        if (!isOver) {
            buffer.forgetBefore(settled);
        }
    }

    /** Returns whether that has added readers. A length often comes alone, and needs none. */
    private boolean callReserve() {
        if (!mayCallReserve || settled > 0 || buffer.size() <= Long.BYTES || hasFavourite()) {
            return false;
        }
        groups.getLast()
                .readers(buffer, 0)
                .forEach(reader -> candidates.add(new Candidate(reader, true)));
        mayCallReserve = false;
        return true;
    }

    private boolean hasFavourite() {
        return candidates.stream()
                .anyMatch(one ->
                        !one.isInReserve
                                && (one.message == null
                                        ? one.reader.isPromising()
                                        : !one.reader.isWeak(one.message)));
    }

    /** Lets each reader look for its next message. Returns whether one of them is certain. */
    private boolean advanceAll() {
        for (int i = candidates.size() - 1; i >= 0; i--) {
            Candidate scout = candidates.get(i);
            List<Reader> more = scout.reader.suggestions();
            if (!more.isEmpty()) {
                candidates.addAll(
                        i,
                        more.stream().map(one -> new Candidate(one, scout.isInReserve)).toList());
            }
        }
        for (Iterator<Candidate> all = candidates.iterator(); all.hasNext(); ) {
            Candidate candidate = all.next();
            boolean isAlive = advance(candidate);
            if (candidate.reader.isCertain() && !candidate.isInReserve) {
                candidates.clear();
                if (isAlive) {
                    candidates.add(candidate);
                    settled = candidate.reader.in.position();
                }
                return true;
            }
            if (!isAlive) {
                all.remove();
            }
        }
        return false;
    }

    private boolean advance(Candidate candidate) {
        Reader reader = candidate.reader;
        try {
            if (candidate.message == null) {
                Decoded message = reader.next();
                if (message != null) {
                    candidate.message = message.endingAt(reader.in.position());
                } else if (buffer.isClosed()) {
                    Unreadable.unless(reader.isBetweenMessages(), CUT_SHORT);
                }
            }
            return true;
        } catch (RuntimeException e) {
            boolean isLimit =
                    e instanceof Unreadable known && known.isLimit && !candidate.isInReserve;
            boolean isFirstOfOwn = reader instanceof PrivateReader && settled == 0 && cause == null;
            if ((reader.isCertain() && !candidate.isInReserve) || isFirstOfOwn || isLimit) {
                cause = e instanceof Unreadable ? e.getMessage() : "a message is malformed";
            } else if (settled > 0 && cause == null) {
                cause =
                        buffer.isClosed()
                                ? CUT_SHORT
                                : "the lab lost the framing; " + Decoded.REMEDY;
            }
            return false;
        }
    }

    private @Nullable Candidate winner() {
        Candidate strong = null;
        Candidate weak = null;
        long strongEnd = Long.MAX_VALUE;
        boolean isAnyWaiting = false;
        for (Candidate candidate : candidates) {
            Decoded message = candidate.message;
            if (message == null) {
                isAnyWaiting |= !buffer.isClosed() && !candidate.isInReserve;
            } else if (candidate.reader.isWeak(message)) {
                weak = weak == null && !candidate.isInReserve ? candidate : weak;
            } else if (message.end() < strongEnd && !(candidate.isInReserve && hasFavourite())) {
                strong = candidate;
                strongEnd = message.end();
            }
        }
        return strong != null || isAnyWaiting ? strong : weak;
    }

    private void accept(Decoded message, boolean isOfReserve) {
        candidates.removeIf(other -> other.isInReserve != isOfReserve);
        candidates.forEach(other -> other.isInReserve = false);
        if (isOfReserve) {
            groups.clear();
        }
        candidates.removeIf(other -> other.message == null || other.message.end() != message.end());
        candidates.getFirst().reader.chosen();
        candidates.forEach(candidate -> candidate.message = null);
        settled = message.end();
        cause = null;
        if (!Payloads.isSkipped(message)) {
            listener.message(side, message);
        }
    }

    private String unknown() {
        Input in = new Input(buffer, settled);
        if (in.has(0, "\026\003")) {
            return "it is TLS";
        }
        String start = HexFormat.ofDelimiter(" ").formatHex(in.copy(0, Math.min(4, in.size())));
        return "its encoding is unknown (it starts with " + start + ")";
    }
}
