package raft.harness.cluster;

/**
 * The data that one node has sent to another in about a second, whether the lab could decode it or
 * not. It is a line of {@value #FILE}. The last line has no nodes, and says until when the lab has
 * seen all packets.
 *
 * @param firstMicros when the first packet was sent
 * @param isDecoded false if some data may be messages of Raft that the run's file lacks
 */
public record LinkTraffic(
        String from, String to, long firstMicros, long lastMicros, long bytes, boolean isDecoded) {
    /** Its times count from 1970. */
    public static final String FILE = "links.jsonl";

    public static LinkTraffic end(long micros) {
        return new LinkTraffic("", "", micros, micros, 0, true);
    }

    /** Returns the same traffic with times that count from a moment. */
    public LinkTraffic since(long beginMicros) {
        return new LinkTraffic(
                from, to, firstMicros - beginMicros, lastMicros - beginMicros, bytes, isDecoded);
    }
}
