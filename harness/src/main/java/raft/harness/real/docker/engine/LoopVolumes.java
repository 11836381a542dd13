package raft.harness.real.docker.engine;

import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Volume;

import org.jspecify.annotations.Nullable;

import raft.harness.real.host.PowerSwitch;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Volumes whose power can be cut: each is an ext4 image on a loop device. One container holds the
 * images and keeps the devices open. So the kernel frees them when the run's containers are
 * removed, by whomever. Thread-safe.
 */
public final class LoopVolumes implements AutoCloseable {

    private static final long COMMAND_MILLIS = 60_000;

    private final Engine engine;
    private final Errands errands;
    private final Map<String, String> labels;
    private @Nullable PodShell keeper;
    private String folderInEngine = "";
    private String problem = "";

    public LoopVolumes(Engine engine, Errands errands, Map<String, String> labels) {
        this.engine = engine;
        this.errands = errands;
        this.labels = labels;
    }

    /** Returns the name of a volume's image, which harness/native/powercut.c demands. */
    static String image(String volume) {
        return volume + ".power";
    }

    /**
     * Creates a volume whose name begins with "raftlab-". Returns why this machine does not allow
     * that, or "".
     */
    public synchronized String create(String volume) {
        if (!problem.isEmpty()) {
            return problem;
        }
        try {
            keeper = keeper == null ? startKeeper() : keeper;
            keeper.check(
                    "make_image " + file(volume) + " && attach " + file(volume), COMMAND_MILLIS);
            String device = folderInEngine + "/" + image(volume) + ".device";
            engine.commands()
                    .createVolumeCmd()
                    .withName(volume)
                    .withLabels(labels)
                    .withDriverOpts(
                            Map.of(
                                    "type",
                                    "ext4",
                                    "device",
                                    device,
                                    "o",
                                    PowerSwitch.MOUNT_OPTIONS))
                    .exec();
        } catch (IOException | RuntimeException e) {
            problem =
                    "a power loss needs loop devices, which this Docker daemon does not give to"
                            + " containers ("
                            + Engine.rootMessage(e)
                            + ")";
        }
        return problem;
    }

    /** Makes a volume usable again after its power was cut. No container may use it. */
    synchronized void renew(String volume) throws IOException {
        Objects.requireNonNull(keeper).check("renew " + file(volume), COMMAND_MILLIS);
    }

    private static String file(String volume) {
        return "/images/" + image(volume);
    }

    private PodShell startKeeper() throws IOException {
        String id =
                errands.create(
                        List.of("sh", "-c", Containers.NET_LOOP),
                        HostConfig.newHostConfig()
                                .withCapAdd(Capability.MKNOD)
                                .withDevices(Device.parse("/dev/loop-control"))
                                .withDeviceCgroupRules(List.of("b 7:* rwm")),
                        new Volume("/images"));
        engine.commands().startContainerCmd(id).exec();
        folderInEngine =
                String.valueOf(
                        Objects.requireNonNull(
                                        engine.commands()
                                                .inspectContainerCmd(id)
                                                .exec()
                                                .getMounts())
                                .getFirst()
                                .getSource());
        PodShell shell = new PodShell(engine, id);
        shell.check(". /opt/faults/power", COMMAND_MILLIS);
        return shell;
    }

    @Override
    public synchronized void close() {
        if (keeper != null) {
            keeper.close();
        }
    }
}
