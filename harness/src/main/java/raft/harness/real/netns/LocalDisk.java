package raft.harness.real.netns;

import raft.harness.faults.Needs;
import raft.harness.real.host.NodeFiles;
import raft.harness.real.host.PowerSwitch;
import raft.harness.real.host.Shell;
import raft.harness.real.host.Tool;
import raft.harness.real.netns.Layer.Use;
import raft.harness.support.files.ShellWords;
import raft.harness.support.files.UploadablePath;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The files of one node. All mounts of the machine are read-only for it. What it writes in its
 * {@link Layers} stays in memory, and ends with the run.
 */
final class LocalDisk implements NodeFiles, PowerSwitch, AutoCloseable {
    static final String SHARED_MEMORY = "/dev/shm";
    static final String SCRATCH = SHARED_MEMORY + "/raftlab";
    static final String TOOLS = SCRATCH + "/tools";
    static final String DISK = SCRATCH + "/disk";
    static final String DATA = DISK + "/files/data";

    /** Here the node's layers find the machine's files. */
    private static final String ORIGINALS = SCRATCH + "/originals";

    private static final long COMMAND_MILLIS = 60_000;
    private static final long KEPT_BYTES_MAX = 4L << 20;
    private static final long TOOL_BYTES = 16L << 20;

    /**
     * Among the originals, the machine's /dev/shm is uncovered again. The tools are copied, because
     * a running program would hold the layer from which it was started.
     */
    private static final String PREPARE =
"""
mount -n -t tmpfs -o mode=1777,$limit none /dev/shm &&
mkdir -p $RAFT_SCRATCH/{originals,disk,tools} && mkdir -m 777 $RAFT_SCRATCH/launcher && originals=$RAFT_SCRATCH/originals &&
mount -n --rbind / $originals && umount -n -l "$originals$(realpath /dev/shm)" &&
: >$RAFT_SCRATCH/began && export TMPDIR=$RAFT_SCRATCH && printf %s "$RAFT_HOSTS" >$RAFT_SCRATCH/hosts &&
cp -RL "$originals$RAFT_SCRIPTS"/{damage,power,python} ${RAFT_TOOLS:+"$originals$RAFT_TOOLS"/*} $RAFT_SCRATCH/tools &&
chmod -R a+rX $RAFT_SCRATCH/{tools,hosts} && chmod a+rx $RAFT_SCRATCH\
""";

    private static final String MOUNT_HOSTS = "mount -n --bind " + SCRATCH + "/hosts /etc/hosts";

    private final LocalShell shell;
    private final Layout layout;
    private final Tool<PowerDisk> power;
    private final LayerMounts mounts;

    /**
     * @param tools the folder with the fault tools
     */
    LocalDisk(LocalShell shell, Layout layout, Tool<Path> tools, boolean needsPower)
            throws IOException {
        this.shell = shell;
        this.layout = layout;
        shell.check(
                "limit=" + limit(layout.limitBytes() + TOOL_BYTES) + "; " + PREPARE,
                COMMAND_MILLIS);
        this.power =
                !needsPower
                        ? Tool.missing(Needs.UNPREPARED)
                        : tools.value() == null
                                ? Tool.missing(tools.whyNot())
                                : PowerDisk.mount(shell.pid(), layout.limitBytes());
        try {
            if (power.value() == null) {
                shell.check(
                        "mount -n -t tmpfs -o " + limit(layout.limitBytes()) + " none " + DISK,
                        COMMAND_MILLIS);
            }
            shell.check(
                    "mkdir -m 755 %s/files %s && chown %s %2$s"
                            .formatted(DISK, DATA, layout.user().owner()),
                    COMMAND_MILLIS);
            this.mounts =
                    new LayerMounts(
                            power.value() == null ? shell : power.get().shell(),
                            layout.layers(),
                            this::outside);
            shell.check(MOUNT_HOSTS, COMMAND_MILLIS);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Returns the options of a tmpfs. An empty file takes about 1 KB of memory too. */
    private static String limit(long bytes) {
        return "size=" + bytes + ",nr_inodes=" + bytes / 1024;
    }

    /** Returns the path at which a node can read a file of the machine, whatever covers it. */
    static Path original(Path file) {
        return Path.of(ORIGINALS).resolve(Path.of("/").relativize(file));
    }

    Tool<PowerSwitch> power() {
        return power.value() == null ? Tool.missing(power.whyNot()) : Tool.of(this);
    }

    /** Returns the path at which the lab reaches a file of the node. */
    Path outside(String path) {
        return Path.of("/proc", Long.toString(shell.pid()), "root", path);
    }

    /** See {@link LayerMounts#readOnly}. */
    List<Path> readOnly() {
        return mounts.readOnly();
    }

    String reasonFor(DiskLimits.Limit limit) {
        return switch (limit) {
            case FULL ->
                    "it has no room for more files: each node may write "
                            + (layout.limitBytes() >> 20)
                            + " MB; raise that with --disk-size";
            case FOREIGN_OWNER ->
                    "without root, a node cannot change a file or folder of another user or group;"
                            + " change its owner, or use sudo";
            case READ_ONLY ->
                    "it tried to write in a folder that is read-only for nodes; name that folder"
                            + " with --data";
        };
    }

    boolean isFull() {
        return Stream.of(DISK, SHARED_MEMORY)
                .map(folder -> outside(folder).toFile())
                .anyMatch(disk ->
                        disk.getUsableSpace() < DiskLimits.FULL_BYTES && disk.getTotalSpace() > 0);
    }

    @Override
    public Shell.Answer change(List<String> arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of("bash", TOOLS + "/damage"));
        words.addAll(arguments);
        words.addAll(List.of(SCRATCH, DATA, DATA));
        for (LayerMounts.Mounted one : mounts.all()) {
            if (one.layer().use() != Use.OTHER) {
                // A layer must be changed only through its overlay.
                words.addAll(List.of(one.changes(), one.layer().folder().toString()));
            }
        }
        Shell.Answer answer = shell.run(ShellWords.line(words), COMMAND_MILLIS);
        return new Shell.Answer(answer.status(), answer.output().replace(DATA + "/", "{data}/"));
    }

    @Override
    public void flush() throws IOException {
        power.get().flush();
    }

    @Override
    public void cut() throws IOException {
        power.get().cut();
    }

    @Override
    public boolean restore() throws IOException {
        mounts.unmount();
        boolean lost = power.get().restore();
        mounts.mountAgain();
        shell.check(MOUNT_HOSTS, COMMAND_MILLIS);
        return lost;
    }

    /** Copies the state that the node has written, unless that is much. */
    void keepFiles(Path folder) {
        try {
            Map<Path, Path> copies = new HashMap<>();
            findWritten(DATA, Path.of("data"), copies);
            for (LayerMounts.Mounted one : mounts.all()) {
                if (one.layer().use() == Use.STATE) {
                    findWritten(one.changes(), keptName(one.layer()), copies);
                }
            }
            if (copies.keySet().stream().mapToLong(file -> file.toFile().length()).sum()
                    <= KEPT_BYTES_MAX) {
                for (Map.Entry<Path, Path> copy : copies.entrySet()) {
                    Path kept = folder.resolve(UploadablePath.of(copy.getValue()));
                    Files.createDirectories(kept.getParent());
                    Files.copy(copy.getKey(), kept);
                }
            }
        } catch (IOException | UncheckedIOException e) { // The copy only helps with debugging.
        }
    }

    private Path keptName(Layer layer) {
        return layer.folder().startsWith(layout.work())
                ? Path.of("work").resolve(layout.work().relativize(layer.folder()))
                : Path.of("other").resolve(Path.of("/").relativize(layer.folder()));
    }

    private void findWritten(String changes, Path kept, Map<Path, Path> copies) throws IOException {
        FileTime began = Files.getLastModifiedTime(outside(SCRATCH + "/began"));
        Path top = outside(changes);
        try (Stream<Path> written =
                Files.find(
                        top,
                        Integer.MAX_VALUE,
                        (file, facts) ->
                                facts.isRegularFile()
                                        && facts.lastModifiedTime().compareTo(began) >= 0
                                        && !file.toString().contains("/__pycache__/"))) {
            written.forEach(file -> copies.put(file, kept.resolve(top.relativize(file))));
        }
    }

    @Override
    public void close() {
        if (power.value() != null) {
            power.get().close();
        }
    }
}
