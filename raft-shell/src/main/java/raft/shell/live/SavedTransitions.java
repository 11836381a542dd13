package raft.shell.live;

import raft.harness.cluster.Transition;
import raft.harness.run.TransitionFile;
import raft.harness.subject.follow.GrowingFile;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the changes of the shell's own nodes from the run's file. A node forgets them when it ends,
 * but the file does not. Thread-safe.
 */
final class SavedTransitions {
    private final GrowingFile file;
    private final Map<String, List<Transition>> byNode = new TreeMap<>();

    SavedTransitions(Path runFolder) {
        this.file = new GrowingFile(runFolder.resolve(TransitionFile.FILE));
    }

    /**
     * @param after the last known change of each node
     */
    synchronized List<Transition> after(Map<String, Transition> after) throws IOException {
        for (String line : file.newLines()) {
            Transition change = TransitionFile.parse(line);
            byNode.computeIfAbsent(change.node(), _ -> new ArrayList<>()).add(change);
        }
        List<Transition> found = new ArrayList<>();
        byNode.forEach((node, changes) -> {
            // The numbers do not help here, because they begin again after a restart.
            Transition last = after.get(node);
            int known = last == null ? 0 : changes.lastIndexOf(last) + 1;
            found.addAll(changes.subList(known, changes.size()));
        });
        return found;
    }
}
