package raft.checker.history;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates the lab's temporary files, and removes those of killed processes. They can hold secrets.
 *
 * <p>In each place, such as /tmp or the cache, a process has one folder {@code raftlab-tmp-ID}. It
 * locks the file {@code raftlab-tmp-ID.lock} before it creates the folder. The system releases that
 * lock when the process ends, so the lock is right in every PID namespace and with a reused PID.
 *
 * <p>A caller still deletes what it has created.
 */
public final class TemporaryFiles {
    private static final String PREFIX = "raftlab-tmp-";
    private static final String LOCK = ".lock";
    private static final Pattern NAME = Pattern.compile("(" + PREFIX + "[0-9a-f]{16})(\\.lock)?");
    private static final LinkOption NO_LINKS = LinkOption.NOFOLLOW_LINKS;
    private static final int IDENTITY_BYTES_MAX = 100;

    /** The file stays open, because closing it releases the lock. */
    private record Claim(Path folder, RandomAccessFile lock) {}

    /** The current folder of this process in each place. */
    private static final Map<Path, Path> FOLDERS = new HashMap<>();

    private static final List<Claim> CLAIMS = new ArrayList<>();

    private TemporaryFiles() {}

    /** Returns the system's place for temporary files. */
    public static Path system() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /** Creates a folder in the system's place. Only its owner may read it. */
    public static Path folder(String prefix) throws IOException {
        return folder(system(), prefix);
    }

    /** As {@link #folder(String)}, in a place that {@link #removeAbandoned} is called for. */
    public static Path folder(Path place, String prefix) throws IOException {
        return Files.createTempDirectory(ofProcess(place), prefix);
    }

    /** Creates an empty file in the system's place. Only its owner may read it. */
    public static Path file(String prefix, String suffix) throws IOException {
        return file(system(), prefix, suffix);
    }

    /** As {@link #file(String, String)}, in a place that {@link #removeAbandoned} is called for. */
    public static Path file(Path place, String prefix, String suffix) throws IOException {
        return Files.createTempFile(ofProcess(place), prefix, suffix);
    }

    /** Returns the folder that has all temporary files of this process in a place. */
    public static synchronized Path ofProcess(Path place) throws IOException {
        Path folder = FOLDERS.get(place);
        // The user may delete the cache at any time.
        while (folder == null || !Files.isDirectory(folder, NO_LINKS)) {
            if (!Files.isDirectory(place)) {
                Files.createDirectories(place);
            }
            String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
            folder = place.resolve(PREFIX + id);
            claim(folder);
        }
        FOLDERS.put(place, folder);
        return folder;
    }

    /** Creates no folder if another process has mistaken the new lock file for a leftover. */
    private static void claim(Path folder) throws IOException {
        Path file = lockOf(folder);
        Files.createFile(file);
        // A channel would close, and so release the lock, if an interrupted thread wrote to it.
        var lock = new RandomAccessFile(file.toFile(), "rw");
        CLAIMS.add(new Claim(folder, lock));
        file.toFile().deleteOnExit();
        if (!tryLock(lock.getChannel()) || !Files.exists(file)) {
            return;
        }
        lock.write(identity(ProcessHandle.current()).getBytes(StandardCharsets.UTF_8));
        Files.createDirectory(folder);
        // If the folder is not empty by then, the next run removes it.
        folder.toFile().deleteOnExit();
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            // Under sudo, the programs that the lab has built run as another user.
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    private static boolean tryLock(FileChannel lock) {
        try {
            return lock.tryLock() != null;
        } catch (IOException e) {
            // This file system has no locks. Other processes fail too, and leave the folder alone.
            return true;
        }
    }

    private static Path lockOf(Path folder) {
        return folder.resolveSibling(folder.getFileName() + LOCK);
    }

    private static String identity(ProcessHandle process) {
        return process.pid() + " " + process.info().startInstant().orElse(Instant.EPOCH);
    }

    /** Returns whether a file or folder in a place belongs to this class. */
    public static boolean isManaged(Path path) {
        return NAME.matcher(String.valueOf(path.getFileName())).matches();
    }

    /**
     * Removes what the dead processes of this user have left in a place. Whatever cannot be removed
     * stays for the next call.
     */
    public static synchronized void removeAbandoned(Path place) {
        Set<String> names = new TreeSet<>();
        for (String entry : Objects.requireNonNullElse(place.toFile().list(), new String[0])) {
            Matcher name = NAME.matcher(entry);
            if (name.matches()) {
                names.add(name.group(1));
            }
        }
        // Opening and closing its own lock file would release the lock of this process.
        CLAIMS.forEach(claim -> names.remove(String.valueOf(claim.folder().getFileName())));
        for (String name : names) {
            try {
                removeIfAbandoned(place.resolve(name), Files.getOwner(ofProcess(place)));
            } catch (IOException | DirectoryIteratorException e) {
                // Another process was faster, or a child of the dead one still writes there.
            }
        }
    }

    private static void removeIfAbandoned(Path folder, UserPrincipal user) throws IOException {
        Path file = lockOf(folder);
        if (Files.notExists(file, NO_LINKS)) {
            removeFolder(folder, user);
            return;
        }
        if (!Files.isRegularFile(file, NO_LINKS) || !Files.getOwner(file, NO_LINKS).equals(user)) {
            return;
        }
        try (FileChannel lock =
                FileChannel.open(
                        file, StandardOpenOption.READ, StandardOpenOption.WRITE, NO_LINKS)) {
            if (lock.tryLock() != null && !namesLivingProcess(lock)) {
                removeFolder(folder, user);
                Files.delete(file);
            }
        }
    }

    /** A process also loses its lock if it reads the lock file, as in a copy of all of /tmp. */
    private static boolean namesLivingProcess(FileChannel lock) throws IOException {
        var bytes = ByteBuffer.allocate(IDENTITY_BYTES_MAX);
        lock.read(bytes);
        String written = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
        return written.matches("\\d{1,18} .*")
                && ProcessHandle.of(Long.parseLong(written.substring(0, written.indexOf(' '))))
                        // A zombie has no command.
                        .filter(process -> process.info().command().isPresent())
                        .filter(process -> identity(process).equals(written))
                        .isPresent();
    }

    private static void removeFolder(Path folder, UserPrincipal user) throws IOException {
        if (Files.isDirectory(folder, NO_LINKS) && Files.getOwner(folder, NO_LINKS).equals(user)) {
            remove(folder, device(folder));
        }
    }

    /** Follows no link, and enters no other file system that is mounted in the folder. */
    private static void remove(Path path, Object device) throws IOException {
        if (Files.isDirectory(path, NO_LINKS) && device(path).equals(device)) {
            // Tools such as Go make their folders read-only.
            if (!Files.isWritable(path)) {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
            }
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
                for (Path entry : entries) {
                    try {
                        remove(entry, device);
                    } catch (IOException e) {
                        // The other entries must still go. Deleting this folder fails below.
                    }
                }
            }
        }
        Files.deleteIfExists(path);
    }

    private static Object device(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev", NO_LINKS);
    }
}
