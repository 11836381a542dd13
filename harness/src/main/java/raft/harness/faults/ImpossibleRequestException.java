package raft.harness.faults;

import java.io.IOException;

/** A node has refused an administrative request, and would do so again. The fault is skipped. */
public final class ImpossibleRequestException extends IOException {
    private static final long serialVersionUID = 1;

    public ImpossibleRequestException(String message) {
        super(message);
    }
}
