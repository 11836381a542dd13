package raft.storage;

import java.io.IOException;

/**
 * The log is damaged in a way that a crash cannot explain. If {@link Wal#open} throws this, the
 * node must not start: it may have lost votes or entries that it promised to others.
 */
public final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1;

    private final String file;
    private final long offsetBytes;

    /**
     * Describes the first damaged place.
     *
     * @param file name of the segment or snapshot
     * @param offsetBytes position in the file
     * @param record the part that is damaged, for example "segment header"
     */
    public CorruptLogException(String file, long offsetBytes, String record, String reason) {
        super(file + ", offset " + offsetBytes + ", " + record + ": " + reason);
        this.file = file;
        this.offsetBytes = offsetBytes;
    }

    public String file() {
        return file;
    }

    public long offsetBytes() {
        return offsetBytes;
    }
}
