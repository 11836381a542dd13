package raft.storage;

import raft.core.LogEnd;
import raft.core.LogWrite.HardState;
import raft.storage.Mark.Promised;

import java.nio.ByteBuffer;

/**
 * Reads the part of a log that cannot be replayed, because it begins with damage. Its records still
 * show what the node may have promised to others. After a power loss, that can be more than the
 * {@link Mark} says.
 */
final class LostRecords {
    private final Mark.Reading mark;
    private Promised promised = Promised.NOTHING;

    // The state of the log before the next record.
    private long lastIndex;
    private long lastTerm;
    private long term;

    /** How far the records with an unreadable header may reach, if no entry follows them. */
    private LogEnd unreadable = LogEnd.EMPTY;

    LostRecords(Mark.Reading mark) {
        this.mark = mark;
        this.term = mark.known().hardState().term();
    }

    /** Returns the newest term, vote and log end in these records. */
    Promised promised() {
        return promised.max(new Promised(HardState.INITIAL, unreadable));
    }

    /** Notes the state of the log before the records that are read next. */
    void follow(HardState hardState, LogEnd end) {
        term = Math.max(term, hardState.term());
        lastIndex = end.index();
        lastTerm = end.term();
    }

    /** Reads a whole segment, even if its header is damaged. */
    void readSegment(ByteBuffer bytes) {
        WalFormat.SegmentHeader header = WalFormat.decodeHeader(bytes);
        if (header != null) {
            WalFormat.Before before = header.before();
            promised = promised.max(new Promised(before.hardState(), LogEnd.EMPTY));
            follow(before.hardState(), new LogEnd(before.baseTerm(), before.lastIndex()));
        }
        if (bytes.limit() >= WalFormat.SEGMENT_HEADER_BYTES) {
            read(bytes, WalFormat.SEGMENT_HEADER_BYTES, WalFormat.salt(bytes));
        }
    }

    /**
     * @param from the offset of a record
     */
    void read(ByteBuffer bytes, int from, long salt) {
        int dataEnd = WalFormat.dataEnd(bytes);
        boolean isAtRecord = true;
        for (int at = from; at < dataEnd; ) {
            int sizeBytes = WalFormat.validRecordBytes(bytes, at, salt);
            if (sizeBytes >= 0) {
                readValid(bytes, at, salt);
                at += sizeBytes;
            } else {
                if (isAtRecord && !mark.isFinal()) {
                    readBroken(bytes, at, salt, dataEnd);
                }
                at += Long.BYTES;
            }
            isAtRecord = sizeBytes >= 0;
        }
    }

    private void readValid(ByteBuffer bytes, int at, long salt) {
        if (WalFormat.type(bytes, at) == WalFormat.HARD_STATE) {
            HardState state = WalFormat.hardState(bytes, at, salt);
            promised = promised.max(new Promised(state, LogEnd.EMPTY));
            term = Math.max(term, state.term());
        } else {
            readHeader(bytes, at);
        }
    }

    /** Reads the damaged records that follow each other from this offset on. */
    private void readBroken(ByteBuffer bytes, int from, long salt, int dataEnd) {
        for (int at = from; WalFormat.validRecordBytes(bytes, at, salt) < 0; ) {
            BrokenRecord record = new BrokenRecord(bytes, at, salt);
            if (!record.isDamaged()) {
                return;
            }
            ByteBuffer content = record.content();
            if (WalFormat.validRecordBytes(content, 0, salt) >= 0) {
                readValid(content, 0, salt);
            } else if (isNextEntry(content)) {
                readHeader(content, 0);
            } else if (!isHardState(content)) {
                assumeEntries(Math.ceilDiv(dataEnd - at, WalFormat.RECORD_HEADER_BYTES));
                return;
            }
            at = record.sizeBytes() < 0 ? bytes.limit() : at + record.sizeBytes();
        }
    }

    /** The mark has each term and vote that the node has acted on. */
    private static boolean isHardState(ByteBuffer record) {
        return WalFormat.type(record, 0) == WalFormat.HARD_STATE && WalFormat.index(record, 0) == 0;
    }

    private boolean isNextEntry(ByteBuffer record) {
        LogEnd end = WalFormat.end(record, 0);
        return WalFormat.type(record, 0) == WalFormat.ENTRY
                && end.index() == lastIndex + 1
                && end.term() >= lastTerm
                && end.term() <= term;
    }

    /** An exact mark that accounts for a lost entry is better than this upper bound. */
    private void assumeEntries(int count) {
        boolean isMarked = mark.isExact() && mark.known().end().index() > lastIndex;
        if (!isMarked && term > 0) {
            unreadable = unreadable.max(new LogEnd(term, lastIndex + count));
        }
    }

    private void readHeader(ByteBuffer bytes, int at) {
        LogEnd end = WalFormat.end(bytes, at);
        if (WalFormat.type(bytes, at) == WalFormat.TRUNCATE) {
            lastIndex = end.index() - 1;
            lastTerm = 0;
            return;
        }
        promised = promised.max(new Promised(HardState.INITIAL, end));
        if (WalFormat.type(bytes, at) == WalFormat.ENTRY
                || !WalFormat.start(bytes, at).keepsSuffix()) {
            follow(HardState.INITIAL, end);
            unreadable = LogEnd.EMPTY;
        }
    }
}
