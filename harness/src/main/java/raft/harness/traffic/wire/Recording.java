package raft.harness.traffic.wire;

import raft.harness.cluster.MessageProgress;
import raft.harness.cluster.RaftFields;
import raft.harness.traffic.messages.MessageLog;
import raft.harness.traffic.messages.Said;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/** Writes the first messages of a run to its file, in order, each as soon as its fate is known. */
final class Recording implements Closeable {
    private static final long FILE_CHARS_MAX = MessageProgress.RECORDED_CHARS_MAX;
    private static final long WAITING_CHARS_MAX = 8 << 20;

    /** A message that has not arrived after this time is recorded as lost. */
    private static final long PATIENCE_NANOS = 30_000_000_000L;

    /** One message. */
    static final class Line {
        private final long nanos;
        private final String text;
        private final List<RaftFields> gists;
        private long[] arrivals = {};

        private Line(long nanos, String text, List<RaftFields> gists) {
            this.nanos = nanos;
            this.gists = gists;
            this.text = text;
        }

        void arrives(long arrivalNanos) {
            arrivals = Arrays.copyOf(arrivals, arrivals.length + 1);
            arrivals[arrivals.length - 1] = arrivalNanos;
        }
    }

    final LinkMeter links;

    private final MessageLog log;
    private final Deque<Line> waiting = new ArrayDeque<>();
    private long waitingChars;
    private long allChars;

    Recording(Path folder) throws IOException {
        this.log = new MessageLog(folder);
        this.links = new LinkMeter(folder);
    }

    Line sent(Said said, long nanos) {
        while (!waiting.isEmpty()
                && (waiting.getFirst().arrivals.length > 0
                        || nanos - waiting.getFirst().nanos > PATIENCE_NANOS
                        || waitingChars > WAITING_CHARS_MAX)) {
            writeFirst();
        }
        if (isFull()) {
            return new Line(nanos, "", List.of());
        }
        Line line = new Line(nanos, said.json(), said.gists());
        waiting.add(line);
        waitingChars += line.text.length();
        allChars += line.text.length();
        return line;
    }

    boolean isFull() {
        return allChars > FILE_CHARS_MAX;
    }

    boolean isNearlyFull() {
        return allChars > FILE_CHARS_MAX * 3 / 4;
    }

    private void writeFirst() {
        Line line = waiting.removeFirst();
        waitingChars -= line.text.length();
        log.sent(line.nanos, line.text, line.gists, line.arrivals);
    }

    @Override
    public void close() throws IOException {
        try (log;
                links) {
            while (!waiting.isEmpty()) {
                writeFirst();
            }
        }
    }
}
