package raft.harness.subject.follow;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Guest;
import raft.harness.explain.report.RunList;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.run.RunFolder;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A run that a process of this machine is still writing.
 *
 * @param kind see {@link ClusterTraits#kind}
 */
public record RunningRun(Guest.Host host, String kind, List<String> nodes) {
    /** A run that is still going on is among the newest. */
    private static final int NEWEST = 50;

    /** Returns the runs of other processes below a folder. */
    public static List<RunningRun> below(Path root) throws IOException {
        return new RunList(root)
                .newest(NEWEST).runs().stream()
                        .map(run -> at(root.resolve(run.name())))
                        .filter(Objects::nonNull)
                        .toList();
    }

    /** Returns the run in this folder, or null if no other process is writing it. */
    public static @Nullable RunningRun at(Path folder) {
        RunParameters test = new SavedRun(folder).parameters();
        RunParameters.Source source = test.source();
        if (source == null
                || source.pid() == ProcessHandle.current().pid()
                || !Files.exists(folder.resolve(RunFolder.RUNNING))
                || !RunParameters.Source.isAlive(source.pid(), source.processStart())) {
            return null;
        }
        List<String> nodes = nodesOf(folder);
        return nodes.isEmpty()
                ? null
                : new RunningRun(
                        new Guest.Host(
                                test.run(), source.pid(), folder.toAbsolutePath().toString()),
                        test.cluster(),
                        nodes);
    }

    /** Returns the nodes whose status a run has saved, sorted. */
    public static List<String> nodesOf(Path folder) {
        File[] nodes =
                folder.resolve("nodes")
                        .toFile()
                        .listFiles(node -> new File(node, "status.jsonl").exists());
        return nodes == null ? List.of() : Stream.of(nodes).map(File::getName).sorted().toList();
    }
}
