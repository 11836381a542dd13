package raft.harness.real.docker.engine;

import com.github.dockerjava.api.model.Capability;

import raft.harness.real.host.NodeFiles;
import raft.harness.real.host.PowerSwitch;
import raft.harness.real.host.Shell;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The volumes with the files of one node. Only short-lived containers mount them beside the node,
 * because a filesystem comes back after a power loss only if nobody holds it.
 *
 * @param volumes the name of each volume, by its path in the node's container
 * @param control the volume that the containers of the pod share
 */
record PodVolumes(
        Errands errands, LoopVolumes loops, SortedMap<String, String> volumes, String control)
        implements NodeFiles, PowerSwitch {
    /** The node's paths could hide the tools, so the volumes are mounted below this folder. */
    private static final String ROOT = "/volumes";

    @Override
    public Shell.Answer change(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("bash", "/opt/faults/damage"));
        command.addAll(arguments);
        command.add(Containers.CONTROL_FOLDER);
        volumes.keySet().forEach(path -> command.addAll(List.of(ROOT + path, ROOT + path)));
        Map<String, String> mounts = mounts();
        mounts.put(Containers.CONTROL_FOLDER, control);
        Shell.Answer answer =
                errands.run(
                        command,
                        mounts,
                        Capability.DAC_OVERRIDE,
                        Capability.CHOWN,
                        Capability.FOWNER,
                        Capability.FSETID);
        return new Shell.Answer(answer.status(), answer.output().replace(" " + ROOT + "/", " /"));
    }

    @Override
    public void flush() throws IOException {
        Shell.Answer answer =
                errands.run(
                        Stream.concat(Stream.of("sync", "-f"), mounts().keySet().stream()).toList(),
                        mounts(),
                        Capability.DAC_OVERRIDE);
        if (!answer.ok()) {
            throw new IOException("a node's volume does not work: " + answer.output().strip());
        }
    }

    @Override
    public void cut() throws IOException {
        List<String> command = call("cut_power", "/opt/faults/lib/powercut");
        volumes.forEach(
                (path, volume) -> command.addAll(List.of(ROOT + path, LoopVolumes.image(volume))));
        Shell.Answer answer =
                errands.run(command, mounts(), Capability.DAC_OVERRIDE, Capability.SYS_ADMIN);
        if (!answer.ok()) {
            throw new IOException("its power could not be cut: " + answer.output().strip());
        }
    }

    @Override
    public boolean restore() throws IOException {
        List<String> command = call("check_loss");
        command.addAll(mounts().keySet());
        for (String volume : volumes.values()) {
            loops.renew(volume);
        }
        return errands.run(command, mounts(), Capability.DAC_OVERRIDE).ok();
    }

    private static List<String> call(String... function) {
        List<String> command =
                new ArrayList<>(List.of("bash", "-c", ". /opt/faults/power && \"$@\"", "power"));
        command.addAll(List.of(function));
        return command;
    }

    private Map<String, String> mounts() {
        Map<String, String> mounts = new TreeMap<>();
        volumes.forEach((path, volume) -> mounts.put(ROOT + path, volume));
        return mounts;
    }
}
