package raft.harness.cluster;

import java.util.List;
import java.util.stream.Stream;

/**
 * What has become of the nodes' processes by the end of a run.
 *
 * @param crashes those that no injected fault explains
 * @param failedRestarts the nodes that end whenever they are started again
 * @param refusing the members that are down for good, because they refuse to run with damaged files
 * @param hindrances a sentence for each node that met a limit which the lab set and no fault asked
 *     for. The run then ends
 * @param warnings what the user should know about the lab's treatment of the nodes
 */
public record ClusterReport(
        List<NodeCrash> crashes,
        List<NodeCrash> failedRestarts,
        List<String> refusing,
        List<String> hindrances,
        List<String> warnings) {
    public static final ClusterReport EMPTY =
            new ClusterReport(List.of(), List.of(), List.of(), List.of(), List.of());

    public ClusterReport plus(Stream<String> moreHindrances, Stream<String> moreWarnings) {
        return new ClusterReport(
                crashes,
                failedRestarts,
                refusing,
                Stream.concat(hindrances.stream(), moreHindrances).toList(),
                Stream.concat(warnings.stream(), moreWarnings).toList());
    }
}
