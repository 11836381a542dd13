package raft.harness.support.os;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Gives the files that the lab made under sudo to the user who called it. Otherwise the user could
 * neither delete them nor save another run beside them.
 */
public final class SudoFiles {
    private static final Set<Path> FOLDERS = ConcurrentHashMap.newKeySet();

    private final User user;
    private final Instant began;

    /**
     * @param began files that are older belong to someone else
     */
    SudoFiles(User user, Instant began) {
        this.user = user;
        this.began = began;
    }

    /** Notes that this process writes in a folder. */
    public static void writesIn(Path folder) {
        FOLDERS.add(folder);
    }

    /** Hands over the new files in all noted folders. Does nothing without sudo. */
    public static void handOver() {
        if (System.getenv("SUDO_UID") == null || User.atKeyboard().equals(User.ofProcess())) {
            return;
        }
        Instant began = Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime());
        FOLDERS.forEach(new SudoFiles(User.atKeyboard(), began)::handOver);
    }

    /** Leaves the folder alone unless it is in a place of the user, or open to all like /tmp. */
    void handOver(Path folder) {
        try {
            Path old = folder.toRealPath();
            Path top = old;
            while (isNew(facts(old)) && old.getParent() != null) {
                top = old;
                old = old.getParent();
            }
            boolean isOpenToAll = ((Integer) Files.getAttribute(old, "unix:mode") & 2) != 0;
            if (user.owns(old) || isOpenToAll) {
                handOverTree(top);
            }
        } catch (IOException | UncheckedIOException e) { // The rest stays with root.
        }
    }

    private void handOverTree(Path path) throws IOException {
        BasicFileAttributes facts = facts(path);
        if (facts.isDirectory() && !facts.lastModifiedTime().toInstant().isBefore(began)) {
            try (Stream<Path> entries = Files.list(path)) {
                for (Path entry : entries.toList()) {
                    handOverTree(entry);
                }
            }
        }
        if (isNew(facts) && User.ofProcess().owns(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.setAttribute(path, "unix:uid", user.uid(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:gid", user.gid(), LinkOption.NOFOLLOW_LINKS);
        }
    }

    private static BasicFileAttributes facts(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    private boolean isNew(BasicFileAttributes facts) {
        return !facts.creationTime().toInstant().isBefore(began);
    }
}
