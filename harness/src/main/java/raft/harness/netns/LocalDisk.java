package raft.harness.netns;

import raft.harness.faults.Needs;
import raft.harness.files.ShellWords;
import raft.harness.host.NodeFiles;
import raft.harness.host.PowerSwitch;
import raft.harness.host.Shell;
import raft.harness.host.Tool;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The files of one node. They are in memory, and end with the run. For a power loss, they are on an
 * ext4 image there, which only root may mount. The kernel frees its loop device when the node's
 * namespaces end.
 */
final class LocalDisk implements NodeFiles, PowerSwitch, AutoCloseable {
    static final String SCRATCH = "/dev/shm/raftlab";
    static final String TOOLS = SCRATCH + "/tools";
    private static final String DISK = SCRATCH + "/disk";
    static final String FILES = DISK + "/files";
    private static final String IMAGE = "raftlab-node.power";
    private static final long COMMAND_MILLIS = 60_000;
    private static final long KEPT_BYTES_MAX = 4L << 20;

    /**
     * The tools are copied, because a running program would hold the layer from which it was
     * started.
     */
    private static final String PREPARE =
"""
cd "$RAFT_WORK" && mount -t tmpfs -o mode=1777 none /dev/shm && mkdir -p $RAFT_SCRATCH/{source,disk,tools} && mkdir -m 777 $RAFT_SCRATCH/launcher &&
mount --no-canonicalize --rbind . $RAFT_SCRATCH/source && cd / && : >$RAFT_SCRATCH/began && export TMPDIR=$RAFT_SCRATCH &&
cp "$RAFT_SCRIPTS"/{damage,power} ${RAFT_TOOLS:+"$RAFT_TOOLS"/*} $RAFT_SCRATCH/tools &&
printf %s "$RAFT_HOSTS" >$RAFT_SCRATCH/hosts && mount --bind $RAFT_SCRATCH/hosts /etc/hosts\
""";

    /**
     * Gives the node a private layer over the working folder, so that it reads the user's files and
     * changes none. The same is tried for other places in which programs leave files. Without
     * overlays, the node gets a folder of links, and the originals are read-only.
     */
    private static final String LAYERS =
"""
disk=$RAFT_SCRATCH/disk mounted=()
layer() {
  mkdir -p $disk/{files,spare}/$3
  local options=lowerdir=$1,upperdir=$disk/files/$3,workdir=$disk/spare/$3
  { mount -t overlay -o "$options,userxattr" overlay "$2" || mount -t overlay -o "$options" overlay "$2"; } 2>/dev/null && mounted=("$2" "${mounted[@]}")
}
mkdir -p $disk/files/data
layer /tmp /tmp tmp; layer /var/tmp /var/tmp var-tmp; [ "${HOME:-/}" = / ] || layer "$HOME" "$HOME" home
mkdir -p "$RAFT_WORK"
layer $RAFT_SCRATCH/source "$RAFT_WORK" work || {
  mount -o remount,bind,ro $RAFT_SCRATCH/source &&
  find $RAFT_SCRATCH/source -mindepth 1 -maxdepth 1 -exec ln -sf -t $disk/files/work {} + &&
  mount --bind $disk/files/work "$RAFT_WORK" && mounted=("$RAFT_WORK" "${mounted[@]}")
}\
""";

    private static final String MOUNT =
            "mount -t ext4 -o loop,"
                    + PowerSwitch.MOUNT_OPTIONS
                    + " "
                    + SCRATCH
                    + "/"
                    + IMAGE
                    + " "
                    + DISK;

    private final LocalShell shell;

    /**
     * A shell in the node's mounts with the rights of this machine's root, if the power can be cut.
     */
    private final Tool<LocalShell> root;

    LocalDisk(LocalShell shell, Map<String, String> variables, Tool<Path> tools, boolean needsPower)
            throws IOException {
        this.shell = shell;
        shell.check(PREPARE, COMMAND_MILLIS);
        this.root =
                !needsPower
                        ? Tool.missing(Needs.UNPREPARED)
                        : tools.value() == null
                                ? Tool.missing(tools.whyNot())
                                : mountImage(shell, variables);
        if (root.value() == null) {
            shell.check(LAYERS, COMMAND_MILLIS);
        } else {
            root.get().check(LAYERS + " && : >" + SCRATCH + "/power", COMMAND_MILLIS);
        }
    }

    private static Tool<LocalShell> mountImage(LocalShell shell, Map<String, String> variables)
            throws IOException {
        String otherwise = "; name an image that can run your command with --image";
        if (!UserIds.isRoot()) {
            return Tool.missing("without containers, a power loss needs root" + otherwise);
        }
        LocalShell root =
                LocalShell.start(
                        "the disk",
                        List.of("nsenter", "--target", Long.toString(shell.pid()), "--mount"),
                        variables);
        Shell.Answer answer =
                root.run(
                        ". "
                                + TOOLS
                                + "/power && make_image "
                                + SCRATCH
                                + "/"
                                + IMAGE
                                + " && "
                                + MOUNT,
                        COMMAND_MILLIS);
        if (answer.ok()) {
            return Tool.of(root);
        }
        root.close();
        return Tool.missing(
                "a power loss needs e2fsprogs and loop devices ("
                        + answer.output().strip()
                        + ")"
                        + otherwise);
    }

    Tool<PowerSwitch> power() {
        return root.value() == null ? Tool.missing(root.whyNot()) : Tool.of(this);
    }

    /** Returns the path at which the lab reaches a file of the node. */
    Path outside(String path) {
        return Path.of("/proc", Long.toString(shell.pid()), "root", path);
    }

    @Override
    public Shell.Answer change(List<String> arguments) throws IOException {
        // A layer must be changed only through its overlay.
        Shell.Answer answer =
                shell.run(
                        "bash "
                                + TOOLS
                                + "/damage "
                                + ShellWords.line(arguments)
                                + " "
                                + SCRATCH
                                + " "
                                + FILES
                                + "/data "
                                + FILES
                                + "/data "
                                + FILES
                                + "/work \"$RAFT_WORK\" "
                                + FILES
                                + "/tmp /tmp",
                        COMMAND_MILLIS);
        return new Shell.Answer(
                answer.status(), answer.output().replace(FILES + "/data/", "{data}/"));
    }

    @Override
    public void flush() throws IOException {
        root.get().check("sync -f " + DISK, COMMAND_MILLIS);
    }

    @Override
    public void cut() throws IOException {
        root.get().check("cut_power " + TOOLS + "/powercut " + DISK + " " + IMAGE, COMMAND_MILLIS);
    }

    @Override
    public boolean restore() throws IOException {
        // The mounts of the killed node may live a moment longer than its processes.
        root.get()
                .check(
                        "umount -n -l \"${mounted[@]}\" "
                                + DISK
                                + "; for _ in {1..100}; do [ -n \"$(losetup -j "
                                + SCRATCH
                                + "/"
                                + IMAGE
                                + ")\" ] || break; sleep 0.05; done; "
                                + MOUNT,
                        COMMAND_MILLIS);
        boolean lost = root.get().run("check_loss " + DISK, COMMAND_MILLIS).ok();
        root.get().check(LAYERS, COMMAND_MILLIS);
        return lost;
    }

    /** Copies what the node has written, unless that is much. */
    void keepFiles(Path folder) {
        Path files = outside(FILES);
        try (Stream<Path> all = Files.walk(files)) {
            List<Path> written =
                    all.filter(
                                    file ->
                                            Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                                                    && !file.toString().contains("/__pycache__/"))
                            .filter(
                                    file ->
                                            file.startsWith(files.resolve("work"))
                                                    || file.startsWith(files.resolve("data")))
                            .toList();
            if (written.stream().mapToLong(file -> file.toFile().length()).sum()
                    <= KEPT_BYTES_MAX) {
                for (Path file : written) {
                    Path copy = folder.resolve(files.relativize(file).toString());
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy);
                }
            }
        } catch (IOException | UncheckedIOException e) { // The copy only helps with debugging.
        }
    }

    @Override
    public void close() {
        if (root.value() != null) {
            root.get().close();
        }
    }
}
