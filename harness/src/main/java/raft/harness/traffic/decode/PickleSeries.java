package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

/**
 * The pickles of one direction. If one Pickler writes them all, the second already refers to values
 * of the first.
 */
final class PickleSeries {
    private byte @Nullable [] first;
    private boolean hasRead;
    private @Nullable Unpickler shared;

    Decoded read(byte[] bytes) {
        if (shared != null) {
            return shared.read(bytes);
        }
        byte[] earlier = first;
        first = hasRead || bytes.length > Limits.HEADER_BYTES ? null : bytes;
        hasRead = true;
        try {
            return new Unpickler().read(bytes);
        } catch (Unreadable e) {
            if (earlier == null || e.isLimit) {
                throw e;
            }
            shared = new Unpickler();
            var _ = shared.read(earlier);
            return shared.read(bytes);
        }
    }

    long heldBytes() {
        return shared == null ? 0 : shared.heldBytes();
    }
}
