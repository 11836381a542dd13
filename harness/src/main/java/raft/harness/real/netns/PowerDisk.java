package raft.harness.real.netns;

import raft.harness.real.host.PowerSwitch;
import raft.harness.real.host.Shell;
import raft.harness.real.host.Tool;
import raft.harness.support.os.User;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * An ext4 image in memory for the files of one node, whose power can be cut. Only root may mount
 * it. The kernel frees its loop device when the node's namespaces end.
 */
final class PowerDisk implements AutoCloseable {
    private static final String NAME = "raftlab-node.power";
    private static final String FOLDER = LocalDisk.SCRATCH + "/image";
    private static final String IMAGE = FOLDER + "/" + NAME;
    private static final String MOUNT =
            "mount --no-mtab -t ext4 -o loop,%s %s %s"
                    .formatted(PowerSwitch.MOUNT_OPTIONS, IMAGE, LocalDisk.DISK);

    /** For the journal and the tables of ext4. */
    private static final long OVERHEAD_BYTES = 32L << 20;

    private static final long COMMAND_MILLIS = 60_000;

    /** A shell in the node's mounts with the rights of this machine's root. */
    private final LocalShell root;

    private PowerDisk(LocalShell root) {
        this.root = root;
    }

    /**
     * Mounts a new image at {@link LocalDisk#DISK}.
     *
     * @param pid a process in the node's mounts
     */
    static Tool<PowerDisk> mount(long pid, long bytes) throws IOException {
        String otherwise = "; name an image that can run your command with --image";
        if (!User.ofProcess().isRoot()) {
            return Tool.missing(
                    "without containers, a power loss needs root; use sudo, or name an image that"
                            + " can run your command with --image");
        }
        LocalShell root =
                LocalShell.start(
                        "the disk",
                        List.of("nsenter", "--target", Long.toString(pid), "--mount"),
                        Map.of("TMPDIR", LocalDisk.SCRATCH));
        // The image must always find room: a failed write to it would lose synced data.
        long size = bytes + OVERHEAD_BYTES;
        Shell.Answer answer =
                root.run(
                        String.join(
                                " && ",
                                ". " + LocalDisk.TOOLS + "/power",
                                "mkdir " + FOLDER,
                                "mount --no-mtab -t tmpfs -o size=" + 2 * size + " none " + FOLDER,
                                "make_image " + IMAGE + " " + size,
                                MOUNT,
                                ": >" + LocalDisk.SCRATCH + "/power"),
                        COMMAND_MILLIS);
        if (answer.ok()) {
            return Tool.of(new PowerDisk(root));
        }
        root.close();
        return Tool.missing(
                "a power loss needs e2fsprogs and loop devices ("
                        + answer.output().strip()
                        + ")"
                        + otherwise);
    }

    Shell shell() {
        return root;
    }

    void flush() throws IOException {
        root.check("sync -f " + LocalDisk.DISK, COMMAND_MILLIS);
    }

    void cut() throws IOException {
        root.check(
                "cut_power " + LocalDisk.TOOLS + "/powercut " + LocalDisk.DISK + " " + NAME,
                COMMAND_MILLIS);
    }

    /** See {@link PowerSwitch#restore}. No layer may be mounted. */
    boolean restore() throws IOException {
        // The mounts of the killed node may live a moment longer than its processes.
        root.check(
                """
                umount --no-mtab --lazy %s
                for _ in {1..100}; do [ -n "$(losetup -j %s)" ] || break; sleep 0.05; done
                %s\
                """
                        .formatted(LocalDisk.DISK, IMAGE, MOUNT),
                COMMAND_MILLIS);
        return root.run("check_loss " + LocalDisk.DISK, COMMAND_MILLIS).ok();
    }

    @Override
    public void close() {
        root.close();
    }
}
