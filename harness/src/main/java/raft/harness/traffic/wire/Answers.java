package raft.harness.traffic.wire;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;

/**
 * Spots the answers of one tap in its raw output. So a restart can go on at once, even if the
 * thread that reads the packets is far behind.
 */
final class Answers {
    private final ByteBuffer header = ByteBuffer.allocate(Tap.HEADER_BYTES);
    private final Deque<CountDownLatch> expected = new ArrayDeque<>();
    private long contentLeft;

    /** Returns a latch that opens at the answer to the next question. */
    synchronized CountDownLatch expect() {
        expected.add(new CountDownLatch(1));
        return expected.getLast();
    }

    synchronized void scan(byte[] output) {
        for (int at = 0; at < output.length; ) {
            if (contentLeft > 0) {
                int skipped = (int) Math.min(contentLeft, output.length - at);
                contentLeft -= skipped;
                at += skipped;
            } else if (!header.put(output[at++]).hasRemaining()) {
                contentLeft = header.getInt(Tap.LENGTH_AT);
                if (header.get(0) == Tap.MARK && !expected.isEmpty()) {
                    expected.removeFirst().countDown();
                }
                header.clear();
            }
        }
    }
}
