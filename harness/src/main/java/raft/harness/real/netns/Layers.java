package raft.harness.real.netns;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;

/**
 * The layers of each node. In a user namespace, the kernel refuses an overlay over a folder with a
 * mount below it. Such a folder gets a {@link StandIn}, and its subfolders get their own layers.
 */
final class Layers {
    /** Each layer costs a few milliseconds at the start. Further subfolders are read-only. */
    private static final int PARTS_MAX = 60;

    private final Map<Path, Layer> byFolder = new TreeMap<>();
    private final Mounts mounts;

    Layers(Collection<Layer> wanted, Mounts mounts) {
        this.mounts = mounts;
        wanted.forEach(layer -> byFolder.put(layer.folder(), layer));
        wanted.stream().filter(layer -> !takesOverlay(layer)).forEach(this::addParts);
    }

    private void addParts(Layer whole) {
        List<Path> parts = new ArrayList<>();
        Queue<Path> withMounts = new ArrayDeque<>(List.of(whole.folder()));
        while (!withMounts.isEmpty() && parts.size() < PARTS_MAX) {
            for (Path entry : WritableFolders.entries(withMounts.remove())) {
                if (!byFolder.containsKey(entry) && isOrdinaryFolder(entry)) {
                    (mounts.existBelow(entry) ? withMounts : parts).add(entry);
                }
            }
        }
        parts.stream()
                .limit(PARTS_MAX)
                .forEach(part -> byFolder.put(part, new Layer(part, whole.use())));
    }

    /** Returns whether this is a folder with files that the user can read. */
    boolean isOrdinaryFolder(Path path) {
        return !mounts.isWithoutFiles(path)
                && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                && Files.isReadable(path)
                && Files.isExecutable(path);
    }

    /** Returns all layers, each before those inside it. */
    List<Layer> all() {
        return byFolder.values().stream()
                .sorted(Comparator.comparingInt(layer -> layer.folder().getNameCount()))
                .toList();
    }

    boolean takesOverlay(Layer layer) {
        return !mounts.existBelow(layer.folder());
    }

    boolean isAt(Path folder) {
        return byFolder.containsKey(folder);
    }

    boolean existBelow(Path folder) {
        return byFolder.keySet().stream()
                .anyMatch(other -> other.startsWith(folder) && !other.equals(folder));
    }
}
