package raft.node;

import java.util.List;

/**
 * Where requests spend their time on this node, in nanoseconds, and how large batches are.
 *
 * <p>A write goes through the stages {@link #queue}, {@link #append}, {@link #quorum}, {@link
 * #apply} and {@link #reply}. In the quorum stage, all nodes write to their disks in parallel.
 * {@link #durable} and {@link #fsync} show how long this node's disk takes.
 */
final class Timings {
    /** From reading a request until the event loop takes it. */
    final Histogram queue = new Histogram();

    /**
     * From the moment the event loop takes a write until its entry is handed to the disk and the
     * peers. The Raft algorithm runs in this time.
     */
    final Histogram append = new Histogram();

    /** From handing an entry to the disk until the entry is committed. */
    final Histogram quorum = new Histogram();

    /** From the moment the event loop takes a write until its commit: append plus quorum. */
    final Histogram commit = new Histogram();

    /** From the commit until the answer is ready. This includes the state machine. */
    final Histogram apply = new Histogram();

    /** From the moment an answer is ready until it is written to the socket. */
    final Histogram reply = new Histogram();

    /** From receiving a read request until its answer is ready. */
    final Histogram read = new Histogram();

    /** From handing entries to the storage thread until they are durable here. */
    final Histogram durable = new Histogram();

    /** Time to write one batch to the log file and fsync it. */
    final Histogram fsync = new Histogram();

    /** Number of inputs that the event loop took in one turn. */
    final Histogram turnInputs = new Histogram();

    /** Entries that one fsync made durable. */
    final Histogram fsyncEntries = new Histogram();

    /** Bytes that one fsync made durable. */
    final Histogram fsyncBytes = new Histogram();

    /**
     * A histogram with its description.
     *
     * @param name name in the status; together with {@code unit} it gives the name of the metric
     * @param unit nanos, inputs, entries or bytes
     */
    record Named(String name, String unit, String help, Histogram histogram) {}

    List<Named> all() {
        return List.of(
                new Named("queue", "nanos", "Time a request waits for the event loop.", queue),
                new Named("append", "nanos", "Time to hand a write to disk and peers.", append),
                new Named("quorum", "nanos", "Time that a write waits for a majority.", quorum),
                new Named("commit", "nanos", "Time of append and quorum together.", commit),
                new Named("apply", "nanos", "Time from commit to answer.", apply),
                new Named("reply", "nanos", "Time until a ready answer is sent.", reply),
                new Named("read", "nanos", "Time from receiving a read to its answer.", read),
                new Named("durable", "nanos", "Time that entries wait for this disk.", durable),
                new Named("fsync", "nanos", "Time to write and fsync one batch.", fsync),
                new Named("turn", "inputs", "Inputs taken by one turn of the loop.", turnInputs),
                new Named("fsync", "entries", "Entries made durable by one fsync.", fsyncEntries),
                new Named("fsync", "bytes", "Bytes made durable by one fsync.", fsyncBytes));
    }
}
