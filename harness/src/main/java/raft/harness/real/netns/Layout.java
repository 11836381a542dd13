package raft.harness.real.netns;

import com.sun.management.OperatingSystemMXBean;

import raft.harness.real.netns.Layer.Use;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What the nodes of a cluster have in common.
 *
 * @param work the real path of the folder in which they start
 * @param limitBytes how much each node may write
 */
record Layout(Path work, Layers layers, long limitBytes, NodeUser user) {
    /** Without a limit from the user, the files of all nodes get this share of the memory. */
    private static final double MEMORY_SHARE = 1.0 / 3;

    /**
     * @throws IOException with one sentence for the user
     */
    static Layout of(Workplace place, List<LocalNode> nodes, Mounts mounts) throws IOException {
        NodeUser user = NodeUser.find().appearingAs(place.ids());
        WritableFolders folders = new WritableFolders(place.folder(), place.data());
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.putAll(user.variables());
        folders.addUsual(environment);
        // Java takes the home folder from the user's account.
        folders.offer(System.getProperty("user.home"), Use.OTHER);
        for (LocalNode node : nodes) {
            folders.addPathsIn(node.command());
            node.environment().values().forEach(folders::addPathsIn);
            node.files().values().forEach(folders::addPathsIn);
        }
        folders.addTargetsOfLinks();
        return new Layout(
                folders.work(),
                new Layers(folders.layers(), mounts),
                Objects.requireNonNullElseGet(place.limitBytes(), () -> share(nodes.size())),
                user);
    }

    private static long share(int nodeCount) {
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();
        long megabytes = (long) (memory * MEMORY_SHARE / nodeCount) >> 20;
        return megabytes << 20;
    }
}
