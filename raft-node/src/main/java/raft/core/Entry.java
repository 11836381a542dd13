package raft.core;

import raft.base.Bytes;

/**
 * One entry of the replicated log (§5.3).
 *
 * @param index position in the log, ≥ 1
 * @param term the term of the leader that created it, ≥ 1
 * @param kind what the payload is
 * @param payload the command or configuration; empty for a no-op
 */
public record Entry(long index, long term, Kind kind, Bytes payload) {
    /** Size of an entry without its payload, as counted against byte limits. */
    public static final int OVERHEAD_BYTES = 32;

    /** What an entry carries. Codes are part of the disk and wire formats: never reuse one. */
    public enum Kind {
        /**
         * The first entry of a new leader (§8). It lets the leader commit entries of earlier terms.
         */
        NOOP(0),
        /** A command of the state machine. */
        COMMAND(1),
        /**
         * A {@link Configuration}, which applies as soon as the entry is in the log (thesis §4.1).
         */
        CONFIGURATION(2),
        /**
         * A {@link Configuration} that an operator wrote to a stopped node's log after a quorum was
         * lost ({@link LostQuorum}). It replaces the old members without the agreement of their
         * majority.
         */
        RECOVERY(3);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /** Whether the payload says who the members are. */
        public boolean isConfiguration() {
            return this == CONFIGURATION || this == RECOVERY;
        }

        /**
         * @throws IllegalArgumentException if no kind has this code
         */
        public static Kind ofCode(int code) {
            return switch (code) {
                case 0 -> NOOP;
                case 1 -> COMMAND;
                case 2 -> CONFIGURATION;
                case 3 -> RECOVERY;
                default -> throw new IllegalArgumentException("no entry kind has code " + code);
            };
        }
    }

    public Entry {
        if (index < 1 || term < 1) {
            throw new IllegalArgumentException(
                    "index and term start at 1, got index " + index + ", term " + term);
        }
    }

    public int sizeBytes() {
        return OVERHEAD_BYTES + payload.sizeBytes();
    }
}
