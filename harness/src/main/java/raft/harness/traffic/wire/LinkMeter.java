package raft.harness.traffic.wire;

import raft.harness.cluster.LinkTraffic;
import raft.harness.faults.Link;
import raft.harness.support.files.FileFormat;
import raft.harness.traffic.messages.ObservedNode;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Records the {@link LinkTraffic} of a run. Unlike its messages, this record never gets full. */
final class LinkMeter implements Closeable {
    private static final long PERIOD_MICROS = 1_000_000;

    private final BufferedWriter out;
    private final Map<Link, LinkTraffic> open = new LinkedHashMap<>();
    private boolean hasGap;

    LinkMeter(Path folder) throws IOException {
        this.out = Files.newBufferedWriter(folder.resolve(LinkTraffic.FILE));
    }

    void count(ObservedNode from, ObservedNode to, long nanos, int bytes, boolean isDecoded) {
        long micros = nanos / 1_000;
        open.merge(
                new Link(from.name(), to.name()),
                new LinkTraffic(from.name(), to.name(), micros, micros, bytes, isDecoded),
                this::continued);
    }

    private LinkTraffic continued(LinkTraffic old, LinkTraffic next) {
        if (next.lastMicros() - old.firstMicros() > PERIOD_MICROS) {
            write(old);
            return next;
        }
        return new LinkTraffic(
                old.from(),
                old.to(),
                old.firstMicros(),
                Math.max(old.lastMicros(), next.lastMicros()),
                old.bytes() + next.bytes(),
                old.isDecoded() && next.isDecoded());
    }

    /** Notes that some packets have passed unseen. The record then proves no silence. */
    void missed() {
        hasGap = true;
    }

    /** Notes that the lab has watched the links up to this moment, and stops now. */
    void end(long nanos) {
        writeOpen();
        if (!hasGap) {
            write(LinkTraffic.end(nanos / 1_000));
        }
    }

    private void writeOpen() {
        open.values().forEach(this::write);
        open.clear();
    }

    private void write(LinkTraffic traffic) {
        try {
            out.write(FileFormat.LINK_LINES.stamped(traffic) + "\n");
        } catch (IOException e) {
            missed(); // The run's other files meet the same full disk, and report it.
        }
    }

    @Override
    public void close() throws IOException {
        writeOpen();
        out.close();
    }
}
