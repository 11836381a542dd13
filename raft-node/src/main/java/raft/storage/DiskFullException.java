package raft.storage;

import java.io.IOException;

/**
 * The disk has no room for a write (ENOSPC). This is the only error after which the write may be
 * repeated: durable data is intact, and the node has sent no vote or acknowledgement that depends
 * on this write.
 */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1;

    public DiskFullException(String message) {
        super(message);
    }
}
