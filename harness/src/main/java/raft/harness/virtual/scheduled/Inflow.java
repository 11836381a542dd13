package raft.harness.virtual.scheduled;

import raft.harness.cluster.Timeline;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/** Bytes from the scheduler. A reader waits for them in virtual time. */
final class Inflow extends InputStream {
    private final VirtualTimeline timeline;
    private final Queue<ByteBuffer> chunks = new ArrayDeque<>();
    private boolean isOver;

    Inflow(VirtualTimeline timeline) {
        this.timeline = timeline;
    }

    void add(byte[] bytes) {
        chunks.add(ByteBuffer.wrap(bytes));
    }

    void end() {
        isOver = true;
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        timeline.joinCondition(() -> isOver || !chunks.isEmpty(), Timeline.FOREVER);
        ByteBuffer first = chunks.peek();
        if (first == null) {
            return -1;
        }
        int count = Math.min(length, first.remaining());
        first.get(into, offset, count);
        if (!first.hasRemaining()) {
            chunks.remove();
        }
        return count;
    }
}
