package raft.harness.explain.report;

import raft.harness.cluster.FileChange;
import raft.harness.cluster.LinkTraffic;
import raft.harness.cluster.MessageProgress;
import raft.harness.explain.why.RecordedFacts;
import raft.harness.explain.why.SentMessage;
import raft.harness.support.files.FileFormat;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * Reads the low-level records of a run: the traffic on each link, and the changes of files on the
 * nodes' disks.
 *
 * @param beginMicros when the run began, since 1970; Long.MIN_VALUE if that is unknown
 */
record TrafficAndDiskRecords(Path folder, long beginMicros) {
    /** Returns whether the messages may end before the nodes' last one. */
    boolean isFull(NearFailure<SentMessage> messages) {
        return messages.endsEarly()
                || folder.resolve(NodeMessages.FILE).toFile().length()
                        > MessageProgress.RECORDED_CHARS_MAX;
    }

    /**
     * @param isProgram whether the nodes can send nothing but these messages
     */
    RecordedFacts.Links links(NearFailure<SentMessage> messages, boolean isProgram) {
        List<LinkTraffic> lines =
                beginMicros == Long.MIN_VALUE
                        ? List.of()
                        : FileFormat.LINK_LINES
                                .readLines(folder.resolve(LinkTraffic.FILE), LinkTraffic.class)
                                .stream()
                                .map(line -> line.since(beginMicros))
                                .toList();
        boolean hasEnd = !lines.isEmpty() && lines.getLast().from().isEmpty();
        long seenNanos = hasEnd ? lines.getLast().lastMicros() * 1000 : Long.MIN_VALUE;
        List<LinkTraffic> traffic = hasEnd ? lines.subList(0, lines.size() - 1) : lines;
        List<SentMessage> sent = List.copyOf(messages.items());
        if (sent.isEmpty()) {
            return new RecordedFacts.Links(traffic, seenNanos, Long.MAX_VALUE, Long.MIN_VALUE);
        }
        SentMessage last = sent.getLast();
        long keptNanos = isProgram ? Long.MAX_VALUE : seenNanos;
        if (messages.endsEarly()) {
            keptNanos = Math.min(keptNanos, last.nanos());
        }
        return new RecordedFacts.Links(
                traffic,
                isProgram ? keptNanos : seenNanos,
                messages.startsLate() ? sent.getFirst().nanos() : Long.MIN_VALUE,
                keptNanos);
    }

    List<FileChange> fileChanges(Collection<String> nodes) {
        return nodes.stream()
                .map(node -> NodeOutput.file(folder, node).resolveSibling(FileChange.FILE))
                .flatMap(file ->
                        FileFormat.FILE_CHANGE_LINES
                                .readLines(file, FileChange.class, FileChange.ADDED_FIELDS)
                                .stream())
                .map(change -> change.since(beginMicros))
                .toList();
    }
}
