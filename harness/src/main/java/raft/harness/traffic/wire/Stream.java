package raft.harness.traffic.wire;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeMap;

/** One direction of a TCP connection. It puts the bytes in order, and knows which have arrived. */
final class Stream {
    private static final int EARLY_BYTES_MAX = 16 << 20;
    private static final int UNDERWAY_MAX = 100_000;

    /** Takes the next bytes of the stream. */
    interface Reader {
        void read(byte[] bytes, int from, int length);
    }

    private record Underway(long end, Runnable onArrival) {}

    /** The sequence number of the segment that opened the stream. */
    final int opening;

    /** The life of the process that opened or accepted the connection. */
    final int life;

    /** Segments behind a gap, by their position. */
    private final TreeMap<Long, Packet> early = new TreeMap<>();

    private final Deque<Underway> underway = new ArrayDeque<>();
    private long earlyBytes;
    private long readCount;
    private long arrivedCount;
    private long length = Long.MAX_VALUE;

    Stream(int opening, int life) {
        this.opening = opening;
        this.life = life;
    }

    /** Returns the position of a segment's data. Sequence numbers wrap around. */
    long position(Packet segment) {
        int ahead = segment.sequence() + (segment.opens() ? 0 : -1) - opening - (int) readCount;
        return readCount + ahead;
    }

    /**
     * Takes the receiver's acknowledgement. Returns false if it is for bytes that the lab lacks.
     */
    boolean acknowledged(int sequence) {
        int ahead = sequence - 1 - opening - (int) readCount;
        arrivedUpTo(readCount + ahead);
        return ahead <= 1; // The end of a stream counts as a byte.
    }

    /** Takes a segment. Returns false if too much is waiting to go on. */
    boolean add(Packet segment, Reader reader) {
        long position = position(segment);
        if (segment.closes()) {
            length = position + segment.dataLength();
        }
        if (segment.dataLength() == 0) {
            return true;
        }
        Packet rival = early.get(position);
        if (rival == null || rival.dataLength() < segment.dataLength()) {
            early.put(position, segment);
            earlyBytes += segment.dataLength() - (rival == null ? 0 : rival.dataLength());
        }
        while (!early.isEmpty() && early.firstKey() <= readCount) {
            var next = early.pollFirstEntry();
            Packet packet = next.getValue();
            earlyBytes -= packet.dataLength();
            long known = readCount - next.getKey();
            if (known < packet.dataLength()) {
                int count = (int) (packet.dataLength() - known);
                readCount += count;
                reader.read(packet.bytes, packet.end() - count, count);
            }
        }
        return earlyBytes <= EARLY_BYTES_MAX && underway.size() <= UNDERWAY_MAX;
    }

    long earlyBytes() {
        return earlyBytes;
    }

    boolean isClosed() {
        return readCount >= length;
    }

    long readCount() {
        return readCount;
    }

    /** Runs an action as soon as the bytes before a position have arrived. */
    void whenArrived(long end, Runnable action) {
        underway.add(new Underway(end, action));
        arrivedUpTo(arrivedCount);
    }

    /** A segment may overtake a lost one. The lab then counts both, which harms no rule. */
    void arrivedUpTo(long end) {
        arrivedCount = Math.max(arrivedCount, end);
        while (!underway.isEmpty() && underway.getFirst().end <= arrivedCount) {
            underway.removeFirst().onArrival.run();
        }
    }
}
