package raft.harness.cluster;

import java.util.Map;

/**
 * A change of a file that the end of a node has hit, in virtual time. It is a line of {@value
 * #FILE}.
 *
 * @param verb what the call does, such as "write" or "rename". Of a file's lost writes, it is the
 *     first
 * @param number counts the node's changes; a replay has the same numbers. It is 0 for a write to
 *     mapped memory, which is no call
 * @param micros when the node made the call
 * @param endMicros when the node ended
 * @param loss how a power loss has left the file
 */
public record FileChange(
        String node,
        Fate fate,
        String verb,
        String path,
        long number,
        long micros,
        long endMicros,
        LossSeverity loss) {
    /** It lies beside the node's log. Its times count from 1970. */
    public static final String FILE = "files.jsonl";

    /** In schema 1, each loss was whole. */
    public static final Map<String, String> ADDED_FIELDS =
            Map.of("loss", LossSeverity.WHOLE.name());

    /** What has become of a change. */
    public enum Fate {
        /** It was not synced when the power failed. */
        UNDONE,
        /** It is the last before one that was prevented. */
        BEGUN,
        /** The node was killed just before it. */
        PREVENTED
    }

    /** Returns the same change with times that count from a moment. */
    public FileChange since(long beginMicros) {
        return new FileChange(
                node,
                fate,
                verb,
                path,
                number,
                micros - beginMicros,
                endMicros - beginMicros,
                loss);
    }
}
