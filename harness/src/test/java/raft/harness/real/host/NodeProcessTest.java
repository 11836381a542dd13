package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.clients.protocol.StatusProbe;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.support.files.OutputFile;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;

/** Restarts a node that always ends before the lab looks at it. */
final class NodeProcessTest {
    @TempDir private Path folder;

    @Test
    void aFailingDiskExplainsWhyARestartedNodeEndsAtOnce() throws Exception {
        FaultOutcome outcome = restart(true);

        assertThat(outcome.status()).as("%s", outcome).isEqualTo(Status.INSTALLED);
        assertThat(outcome.evidence().getFirst()).contains("another fault fails its disk");
    }

    @Test
    void withAWorkingDiskItsRestartIsNotProven() throws Exception {
        FaultOutcome outcome = restart(false);

        assertThat(outcome.status()).as("%s", outcome).isEqualTo(Status.INDETERMINATE);
        assertThat(outcome.evidence().getFirst()).contains("did not start");
    }

    private FaultOutcome restart(boolean hasFailingDisk) throws Exception {
        var system = ProtocolSystem.ofImage("unused");
        var settings =
                new HostCluster.Settings(
                        system,
                        null,
                        60_000,
                        HostCluster.Presence.STATUS_PORT,
                        null,
                        Equipment.NONE);
        // A bound socket that never listens refuses clients, and no other test can take its port.
        try (Socket port = new Socket()) {
            port.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            var address = (InetSocketAddress) port.getLocalSocketAddress();
            try (var statuses = new StatusProbe(system, Map.of("n1", address), null)) {
                var process = new NodeProcess(host(), statuses, settings, () -> false, _ -> {});
                process.watchDisk(() -> hasFailingDisk);
                assertThat(process.keepDown(1, () -> {}).status()).isEqualTo(Status.INSTALLED);
                return process.restart(1);
            }
        }
    }

    private NodeHost host() {
        var process = new EndingProcess(OutputFile.of(folder.resolve("n1.log")));
        InvocationHandler answers =
                (_, method, _) ->
                        switch (method.getName()) {
                            case "node" -> "n1";
                            case "process" -> process;
                            default -> throw new AssertionError("unexpected call of " + method);
                        };
        return (NodeHost)
                Proxy.newProxyInstance(
                        NodeHost.class.getClassLoader(), new Class<?>[] {NodeHost.class}, answers);
    }

    private static final class EndingProcess implements NodeControl {
        private final OutputFile output;
        private int startCount;

        EndingProcess(OutputFile output) {
            this.output = output;
        }

        @Override
        public State state() {
            return new State(false, false, 3L, 0L, "start " + startCount, false, "it has exited");
        }

        @Override
        public void start() {
            startCount++;
        }

        @Override
        public void kill() {}

        @Override
        public void stop(int seconds) {}

        @Override
        public void pause() {}

        @Override
        public void resume() {}

        @Override
        public boolean askForStacks() {
            return false;
        }

        @Override
        public String pauseEvidence() {
            return "";
        }

        @Override
        public OutputFile output(boolean complete) {
            return output;
        }

        @Override
        public @Nullable Limits limits() {
            return null;
        }
    }
}
