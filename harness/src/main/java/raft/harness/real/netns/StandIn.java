package raft.harness.real.netns;

import raft.harness.support.os.User;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/**
 * A copy of a folder that cannot get an overlay. What is too large to copy becomes a link to the
 * read-only original.
 */
final class StandIn {
    private static final long BYTES_MAX = 32L << 20;
    private static final int FILES_MAX = 2_000;

    private final Layers layers;
    private final Path original;
    private final Path copy;
    private final List<Path> folders = new ArrayList<>();
    private final List<Path> linked = new ArrayList<>();
    private long bytesLeft;
    private int filesLeft = FILES_MAX;

    private StandIn(Layers layers, Path original, Path copy, long roomBytes) {
        this.layers = layers;
        this.original = original;
        this.copy = copy;
        this.bytesLeft = Math.min(BYTES_MAX, roomBytes / 4);
    }

    /**
     * Fills the empty folder {@code copy}, with the upper folders first.
     *
     * @param roomBytes the free space for the node's files
     * @return the files and folders that stay read-only
     */
    static List<Path> make(Layers layers, Path original, Path copy, long roomBytes)
            throws IOException {
        StandIn standIn = new StandIn(layers, original, copy, roomBytes);
        standIn.folders.add(original);
        for (int next = 0; next < standIn.folders.size(); next++) {
            for (Path entry : WritableFolders.entries(standIn.folders.get(next))) {
                standIn.add(entry);
            }
        }
        for (Path folder : standIn.folders.reversed()) {
            imitate(folder, standIn.copyOf(folder));
        }
        return standIn.linked;
    }

    private Path copyOf(Path path) {
        return copy.resolve(original.relativize(path));
    }

    private void add(Path entry) throws IOException {
        if (layers.isAt(entry)) {
            imitate(entry, Files.createDirectory(copyOf(entry)));
        } else if (layers.existBelow(entry) || (filesLeft > 0 && layers.isOrdinaryFolder(entry))) {
            Files.createDirectory(copyOf(entry));
            folders.add(entry);
            filesLeft--;
        } else if (!copyFile(entry)) {
            Files.createSymbolicLink(copyOf(entry), LocalDisk.original(entry));
            linked.add(entry);
        }
    }

    private boolean copyFile(Path entry) {
        try {
            BasicFileAttributes file =
                    Files.readAttributes(
                            entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (!file.isSymbolicLink()
                    && !(file.isRegularFile() && file.size() <= bytesLeft && filesLeft > 0)) {
                return false;
            }
            Files.copy(
                    entry,
                    copyOf(entry),
                    StandardCopyOption.COPY_ATTRIBUTES,
                    LinkOption.NOFOLLOW_LINKS);
            bytesLeft -= file.size();
            filesLeft--;
            return true;
        } catch (IOException e) { // Through the link, the node meets the same obstacle.
            return false;
        }
    }

    /** Gives a new folder the rights and the time of its original, and the owner if possible. */
    static void imitate(Path original, Path copy) throws IOException {
        if (!Files.exists(original)) {
            return; // Another program has just removed it.
        }
        if (User.ofProcess().isRoot()) {
            try {
                Files.setAttribute(copy, "unix:uid", Files.getAttribute(original, "unix:uid"));
                Files.setAttribute(copy, "unix:gid", Files.getAttribute(original, "unix:gid"));
            } catch (IOException e) { // The lab is in a container that lacks this user.
            }
        }
        Files.setLastModifiedTime(copy, Files.getLastModifiedTime(original));
        Files.setAttribute(copy, "unix:mode", Files.getAttribute(original, "unix:mode"));
    }
}
