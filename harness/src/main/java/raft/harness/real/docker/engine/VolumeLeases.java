package raft.harness.real.docker.engine;

import com.google.common.util.concurrent.Uninterruptibles;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Says which volumes a living lab still needs. The engine knows that only while a container has
 * them, and a search has none between two runs. A lease is a shared lock on one byte of a file, so
 * it ends with its process.
 */
final class VolumeLeases {
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Map<String, FileLock> OWN = new HashMap<>();

    /** It stays open, because closing any channel to a file ends all locks of the process on it. */
    private static @Nullable FileChannel file;

    private VolumeLeases() {}

    private static @Nullable FileLock tryLock(String volume, boolean isShared) throws IOException {
        if (file == null) {
            file =
                    FileChannel.open(
                            Files.createDirectories(ProjectFolder.cache()).resolve("leases"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE);
        }
        return file.tryLock(Integer.toUnsignedLong(volume.hashCode()), 1, isShared);
    }

    /** Keeps a volume until this process ends. */
    static synchronized void take(String volume) throws IOException {
        while (!OWN.containsKey(volume)) {
            FileLock lease = tryLock(volume, true);
            if (lease == null) {
                // Another lab is removing it.
                Uninterruptibles.sleepUninterruptibly(PAUSE);
            } else {
                OWN.put(volume, lease);
            }
        }
    }

    static synchronized Set<String> own() {
        return Set.copyOf(OWN.keySet());
    }

    /** Returns the result of the action, or null if a lab needs the volume. */
    static synchronized <T> @Nullable T ifUnused(String volume, Supplier<T> action)
            throws IOException {
        try (FileLock lock = OWN.containsKey(volume) ? null : tryLock(volume, false)) {
            return lock == null ? null : action.get();
        }
    }
}
