package raft.shell.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.system.ImageSource;
import raft.harness.system.Placement;
import raft.harness.system.Start;
import raft.harness.system.SystemClients;
import raft.harness.system.SystemUnderTest;
import raft.shell.subject.SystemLoader;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

final class SystemLoaderTest {
    @TempDir private Path folder;

    /** A driver as a user would put it into a jar. */
    public static final class Mine implements SystemUnderTest {
        @Override
        public String name() {
            return "mine";
        }

        @Override
        public ImageSource image() {
            return new ImageSource.Named("mine:latest");
        }

        @Override
        public Start start(Placement placement) {
            return new Start(List.of("/mine", placement.address()), Map.of());
        }

        @Override
        public SystemClients clients(
                Map<String, InetSocketAddress> nodes,
                LongSupplier nowNanos,
                Consumer<Completion> sink) {
            throw new UnsupportedOperationException("not needed here");
        }

        @Override
        public CompletableFuture<NodeStatus> status(
                HttpClient http, String node, InetSocketAddress address, long timeoutMillis) {
            return CompletableFuture.completedFuture(NodeStatus.unreachable(node));
        }

        @Override
        public boolean serves(String function) {
            return function.equals("read");
        }
    }

    private String pathWith(String className) throws IOException {
        Path services = Files.createDirectories(folder.resolve("META-INF/services"));
        Files.writeString(services.resolve(SystemUnderTest.class.getName()), className);
        return folder.toString();
    }

    @Test
    void etcdTakesSettingsAfterAColon() {
        assertThat(SystemLoader.load("etcd").name()).isEqualTo("etcd");
        assertThat(SystemLoader.load("etcd:reads=serializable").name()).isEqualTo("etcd");
    }

    @Test
    void aDriverIsLoadedFromItsJarOrFolder() throws IOException {
        String path = pathWith(Mine.class.getName());
        SystemUnderTest system = SystemLoader.load(path);
        assertThat(system).isInstanceOf(Mine.class);
        assertThat(system.cannot()).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SystemLoader.load(path + ":fast=yes"))
                .withMessage("the system mine has no options, but was given fast");
    }

    @Test
    void anErrorNamesTheBadValue() throws IOException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SystemLoader.load("etcdd"))
                .withMessageStartingWith(
                        "unknown system 'etcdd'; use raft, antietcd, etcd, hazelcast,");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SystemLoader.load(pathWith("no.such.Class")))
                .withMessageContaining("cannot be loaded")
                .withMessageContaining("no.such.Class");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SystemLoader.load(pathWith("")))
                .withMessageContaining("contains no driver");
    }
}
