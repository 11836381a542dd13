package raft.harness.real.docker;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.command.SyncDockerCmd;

import org.jspecify.annotations.Nullable;

import raft.harness.real.docker.engine.Containers;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Freezer;
import raft.harness.real.docker.engine.Pod;
import raft.harness.real.docker.engine.PodShell;
import raft.harness.real.host.Instruments;
import raft.harness.real.host.Limits;
import raft.harness.real.host.NodeControl;
import raft.harness.real.host.NodeHost;
import raft.harness.real.host.OpenPort;
import raft.harness.real.host.Shell;
import raft.harness.support.files.OutputFile;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** A pod as the host of a node. The Docker engine controls the node's container. */
final class PodHost implements NodeHost, NodeControl {
    private final Engine engine;
    private final Pod pod;
    private final Instruments instruments;
    private final Quotas quotas;
    private @Nullable Shell watching;

    PodHost(Containers containers, Pod pod) {
        this.engine = containers.engine();
        this.pod = pod;
        this.instruments = containers.instruments(pod);
        this.quotas = new Quotas(engine, pod, containers.memoryBytes(pod));
    }

    @Override
    public String node() {
        return pod.node();
    }

    @Override
    public String address() {
        return pod.address();
    }

    @Override
    public String address6() {
        return pod.address6();
    }

    @Override
    public int port() {
        return pod.port();
    }

    @Override
    public InetSocketAddress client() {
        return pod.client();
    }

    @Override
    public InetSocketAddress http() {
        return pod.http();
    }

    @Override
    public Shell shell() {
        return pod.shell();
    }

    @Override
    public Shell openShell() {
        return new PodShell(engine, pod.netContainer());
    }

    @Override
    public synchronized Set<OpenPort> openPorts() throws IOException {
        // The main shell may be busy with a fault.
        watching = watching == null ? openShell() : watching;
        Set<OpenPort> ports = new HashSet<>();
        for (String line :
                watching.run(
                                "cd /proc/net; grep -H ':0000 0[A7] ' "
                                        + String.join(" ", OpenPort.TABLES),
                                10_000)
                        .output()
                        .lines()
                        .toList()) {
            String[] parts = line.split(":", 2);
            OpenPort open =
                    OpenPort.TABLES.contains(parts[0]) ? OpenPort.parse(parts[0], parts[1]) : null;
            if (open != null) {
                ports.add(open);
            }
        }
        return ports;
    }

    @Override
    public NodeControl process() {
        return this;
    }

    @Override
    public Instruments instruments() {
        return instruments;
    }

    @Override
    public State state() {
        ContainerState state = inspect().getState();
        return new State(
                Boolean.TRUE.equals(state.getRunning()),
                Boolean.TRUE.equals(state.getPaused()),
                state.getExitCodeLong(),
                state.getPidLong(),
                String.valueOf(state.getStartedAt()),
                Boolean.TRUE.equals(state.getOOMKilled()),
                "container is " + state.getStatus());
    }

    @Override
    public void start() {
        run(engine.commands().startContainerCmd(pod.nodeContainer()));
        pod.log().follow();
    }

    @Override
    public void kill() {
        run(engine.commands().killContainerCmd(pod.nodeContainer()).withSignal("KILL"));
    }

    @Override
    public void stop(int seconds) {
        // The wait may be longer than the limit for a command's answer.
        run(engine.streams().stopContainerCmd(pod.nodeContainer()).withTimeout(seconds));
    }

    @Override
    public void pause() {
        try {
            Freezer.pause(engine, pod.nodeContainer());
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    @Override
    public void resume() {
        run(engine.commands().unpauseContainerCmd(pod.nodeContainer()));
    }

    @Override
    public boolean askForStacks() {
        String script =
                "cd /proc; for pid in [0-9]*; do grep -q '"
                        + HANDLES_QUIT
                        + "' $pid/status && kill -QUIT $pid; done";
        try {
            // With the processes of another container or of the machine, the signal would reach
            // those too.
            if (!List.of("", "private")
                    .contains(
                            Objects.requireNonNullElse(
                                    inspect().getHostConfig().getPidMode(), ""))) {
                return false;
            }
            String exec =
                    run(engine.commands()
                                    .execCreateCmd(pod.nodeContainer())
                                    .withCmd("sh", "-c", script))
                            .getId();
            engine.commands().execStartCmd(exec).withDetach(true).start().awaitCompletion();
            return true;
        } catch (RuntimeException e) {
            return false; // The container has ended, or has no shell.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public String pauseEvidence() {
        InspectContainerResponse seen = inspect();
        String said =
                new ControlGroup()
                        .text(
                                seen.getId(),
                                seen.getState().getPidLong(),
                                ControlGroup.Fact.FREEZER);
        return said.isEmpty() ? "" : ", its cgroup's freezer state is " + said;
    }

    @Override
    public OutputFile output(boolean complete) {
        return complete ? pod.log().complete() : pod.log().output();
    }

    @Override
    public Limits limits() {
        return quotas;
    }

    private InspectContainerResponse inspect() {
        return run(engine.commands().inspectContainerCmd(pod.nodeContainer()));
    }

    private static <T> T run(SyncDockerCmd<T> command) {
        try {
            return command.exec();
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    /** Leaves out the cause, whose message is the engine's raw answer. */
    private static IllegalStateException failure(RuntimeException cause) {
        return new IllegalStateException("the Docker daemon failed: " + Engine.rootMessage(cause));
    }
}
