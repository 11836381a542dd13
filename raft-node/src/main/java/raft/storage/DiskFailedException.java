package raft.storage;

import java.io.IOException;

/**
 * A write or an fsync failed, so the disk's content is unknown. The process must halt. A second
 * fsync could falsely report success, because the kernel may have marked the unwritten pages as
 * clean.
 */
public final class DiskFailedException extends IOException {
    private static final long serialVersionUID = 1;

    public DiskFailedException(String message, IOException cause) {
        super(message + ": " + cause, cause);
    }
}
