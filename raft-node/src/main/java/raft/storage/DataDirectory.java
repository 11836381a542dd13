package raft.storage;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A node's data directory. Only one process can open it at a time, and it belongs to one node of
 * one cluster.
 */
public final class DataDirectory implements Closeable {
    private static final String LOCK = "lock";
    private static final String IDENTITY = "identity";
    private static final String DATA_ID = "data-id";

    /** What an operator must do with a node whose data cannot be trusted. */
    static final String REMEDY =
            "remove this node from the cluster, then add it again with an empty data directory";

    private final DirectoryDisk disk;
    private final SmallFiles files;
    private final FileChannel lockChannel;

    private DataDirectory(DirectoryDisk disk, SmallFiles files, FileChannel lockChannel) {
        this.disk = disk;
        this.files = files;
        this.lockChannel = lockChannel;
    }

    /**
     * Opens and locks the directory, and creates it if it is missing.
     *
     * @throws IOException if another process has locked the directory, it belongs to another node
     *     or cluster, it has lost its log or a small file, or it cannot be written
     */
    public static DataDirectory open(Path folder, String clusterId, String nodeId)
            throws IOException {
        createDurably(folder.toAbsolutePath());
        FileChannel channel =
                FileChannel.open(
                        folder.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            lock(channel, folder);
            DirectoryDisk disk = new DirectoryDisk(folder);
            Identity identity = new Identity(clusterId, nodeId);
            return new DataDirectory(disk, prepare(disk, folder.toString(), identity), channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Locks the directory of a stopped node, without checking which node it belongs to.
     *
     * @throws IOException if the folder is not a data directory, or another process has locked it
     */
    public static DataDirectory openStopped(Path folder) throws IOException {
        if (!Files.isRegularFile(folder.resolve(IDENTITY))) {
            throw new IOException(folder + " is not the data directory of a node");
        }
        FileChannel channel = FileChannel.open(folder.resolve(LOCK), StandardOpenOption.WRITE);
        try {
            lock(channel, folder);
            DirectoryDisk disk = new DirectoryDisk(folder);
            return new DataDirectory(disk, SmallFiles.open(disk, folder.toString()), channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * The node that the directory belongs to.
     *
     * @param clusterId id of the node's cluster
     * @param nodeId id of the node
     */
    public record Identity(String clusterId, String nodeId) {
        private String text() {
            return "cluster " + clusterId + "\nnode " + nodeId + "\n";
        }
    }

    /**
     * Returns the node that the directory belongs to.
     *
     * @throws IOException if the identity file is damaged
     */
    public Identity identity() throws IOException {
        String text = String.valueOf(text(IDENTITY));
        List<String> lines = text.lines().toList();
        if (lines.size() == 2
                && lines.get(0).startsWith("cluster ")
                && lines.get(1).startsWith("node ")) {
            return new Identity(lines.get(0).substring(8), lines.get(1).substring(5));
        }
        throw new IOException("the file " + IDENTITY + " is damaged");
    }

    /** Durably changes the cluster and node that the directory belongs to. */
    public void identity(Identity next) throws IOException {
        putText(IDENTITY, next.text());
    }

    /** Returns the files in the directory. */
    public Disk disk() {
        return disk;
    }

    /** Waits for a running {@link #putText}, and unlocks the directory. */
    @Override
    public synchronized void close() throws IOException {
        lockChannel.close();
    }

    /**
     * Creates a folder and its missing parents, and syncs their directory entries. Otherwise a
     * crash could lose the folder, and with it the node's votes.
     */
    private static void createDurably(Path folder) throws IOException {
        Path parent = folder.getParent();
        if (parent == null || Files.isDirectory(folder)) {
            return;
        }
        createDurably(parent);
        Files.createDirectory(folder);
        new DirectoryDisk(parent).syncDirectory();
    }

    private static void lock(FileChannel channel, Path folder) throws IOException {
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            throw new IOException(
                    "data directory " + folder + " is already open in this process", e);
        }
        if (lock == null) {
            throw new IOException("data directory " + folder + " is in use by another process");
        }
    }

    /** Checks everything except the content of the log, and claims a new directory. */
    static SmallFiles prepare(Disk disk, String folder, Identity identity) throws IOException {
        SmallFiles files = SmallFiles.open(disk, folder);
        checkIdentity(disk, files, folder, identity.text());
        checkLogIsThere(disk, folder);
        files.save();
        return files;
    }

    private static void checkIdentity(Disk disk, SmallFiles files, String folder, String expected)
            throws IOException {
        String text = files.text(IDENTITY);
        if (text != null) {
            if (!text.equals(expected)) {
                throw new IOException(
                        "data directory "
                                + folder
                                + " belongs to "
                                + text.strip().replace("\n", ", ")
                                + ", not to "
                                + expected.strip().replace("\n", ", "));
            }
            return;
        }
        if (disk.list().stream().anyMatch(WalFormat::isSegmentName)) {
            throw new IOException("data directory " + folder + " has a log but no identity file");
        }
        files.putText(IDENTITY, expected);
    }

    /**
     * Refuses a directory that has lost its log. The {@link #dataId} is written only after the log
     * has been created. So if the id exists, but there is neither a log nor a readable {@link
     * Mark}, the node has forgotten its votes. The node must not start as if it were new.
     */
    private static void checkLogIsThere(Disk disk, String folder) throws IOException {
        List<String> names = disk.list();
        if (names.contains(DATA_ID)
                && names.stream().noneMatch(WalFormat::isSegmentName)
                && !Mark.read(disk).isReadable()) {
            throw new IOException("data directory " + folder + " has lost its log: " + REMEDY);
        }
    }

    /** Returns the content of a small file, or null if it does not exist. */
    public @Nullable String text(String name) throws IOException {
        return files.text(name);
    }

    /** Replaces a small file atomically and durably. */
    public synchronized void putText(String name, String text) throws IOException {
        // The thread of a connection may outlive its node, and another node may have the lock.
        if (!lockChannel.isOpen()) {
            throw new IOException("cannot write '" + name + "': the data directory is closed");
        }
        files.putText(name, text);
    }

    /**
     * Returns the random number that identifies this directory. A different number tells other
     * nodes that the directory was replaced.
     *
     * @param draw generates the number for a new directory
     */
    public long dataId(LongSupplier draw) throws IOException {
        String text = text(DATA_ID);
        if (text == null) {
            text = HexFormat.of().toHexDigits(draw.getAsLong());
            putText(DATA_ID, text);
        }
        if (!text.matches("[0-9a-fA-F]{16}")) {
            throw new IOException("the file '" + DATA_ID + "' is damaged: " + REMEDY);
        }
        return HexFormat.fromHexDigitsToLong(text);
    }
}
