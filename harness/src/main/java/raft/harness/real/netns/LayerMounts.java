package raft.harness.real.netns;

import raft.harness.real.host.Shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Mounts the layers of one node. The commands reach the user's folders through numbered links,
 * because the options of an overlay cannot hold every path.
 */
final class LayerMounts {
    private static final String LINKS = LocalDisk.SCRATCH + "/links";
    private static final String MOUNT = "mount --no-mtab --internal-only ";
    private static final long COMMAND_MILLIS = 60_000;

    /**
     * @param changes the folder that receives what the node writes in this layer
     */
    record Mounted(Layer layer, String changes, String target, String command) {}

    private final Shell shell;
    private final Layers layers;
    private final Function<String, Path> outside;
    private final List<Mounted> mounted = new ArrayList<>();
    private final List<Path> readOnly = new ArrayList<>();

    /**
     * @param shell a shell in the node's mounts
     * @param outside returns the path at which the lab reaches a file of the node
     */
    LayerMounts(Shell shell, Layers layers, Function<String, Path> outside) throws IOException {
        this.shell = shell;
        this.layers = layers;
        this.outside = outside;
        Files.createDirectories(outside.apply(LINKS));
        for (Layer layer : layers.all()) {
            try {
                mounted.add(mount(layer, mounted.size()));
            } catch (IOException e) {
                throw new IOException(
                        "the lab cannot give the nodes their own copy of "
                                + layer.folder()
                                + ": "
                                + String.valueOf(e.getMessage()).strip(),
                        e);
            }
        }
    }

    private Mounted mount(Layer layer, int number) throws IOException {
        String original = LINKS + "/original-" + number;
        String target = LINKS + "/target-" + number;
        String changes = LocalDisk.DISK + "/changes/" + number;
        String spare = LocalDisk.DISK + "/spare/" + number;
        Files.createSymbolicLink(outside.apply(original), LocalDisk.original(layer.folder()));
        Files.createSymbolicLink(outside.apply(target), layer.folder());
        Files.createDirectories(outside.apply(changes));
        Files.createDirectories(outside.apply(spare));
        if (layer.folder().startsWith(LocalDisk.SHARED_MEMORY)) {
            Files.createDirectories(outside.apply(layer.folder().toString()));
        }
        if (layers.takesOverlay(layer)) {
            String overlay =
                    "%s-t overlay overlay %s -o lowerdir=%s,upperdir=%s,workdir=%s"
                            .formatted(MOUNT, target, original, changes, spare);
            // Kernels before 5.11 do not know userxattr.
            String command = "{ " + overlay + ",userxattr || " + overlay + "; }";
            StandIn.imitate(layer.folder(), outside.apply(changes));
            if (shell.run(command, COMMAND_MILLIS).ok()) {
                return new Mounted(layer, changes, target, command);
            }
        }
        Path copy = outside.apply(changes);
        // It may already have the rights of a folder in which nobody can write.
        Files.setAttribute(copy, "unix:mode", 0700);
        List<Path> linked =
                StandIn.make(layers, layer.folder(), copy, copy.toFile().getUsableSpace());
        if (layer.use() == Layer.Use.STATE) {
            readOnly.addAll(linked);
        }
        String command = MOUNT + "--bind " + changes + " " + target;
        shell.check(command, COMMAND_MILLIS);
        return new Mounted(layer, changes, target, command);
    }

    List<Mounted> all() {
        return List.copyOf(mounted);
    }

    /** Returns the files and folders among the node's state that it cannot change. */
    List<Path> readOnly() {
        return List.copyOf(readOnly);
    }

    void unmount() throws IOException {
        for (Mounted one : mounted.reversed()) {
            shell.check("umount --no-mtab --internal-only --lazy " + one.target, COMMAND_MILLIS);
        }
    }

    void mountAgain() throws IOException {
        for (Mounted one : mounted) {
            shell.check(one.command, COMMAND_MILLIS);
        }
    }
}
