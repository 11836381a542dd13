package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.virtual.bin.Python;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A client in Python changes the members and the leader of a store that is only a file. */
final class ClientOperatorTest {
    private static final String CLIENT =
            """
            import pathlib, sys
            sys.path.insert(0, "KIT")
            import raftlab
            store = pathlib.Path(__file__).with_name("members")
            with store.with_name("starts").open("a") as starts: starts.write("start\\n")
            def read(node, key): pass
            def write(node, key, value): pass
            def members(node): return store.read_text().split()
            def add_member(node, other): store.write_text(store.read_text() + " " + other.name)
            def remove_member(node, other): store.write_text(store.read_text().replace(other.name, ""))
            def transfer_leader(node, other): raise IOError(f"{node.name} keeps the lead from {other.port}")
            raftlab.serve()
            """;

    @TempDir private Path folder;
    private final List<ClientOperator> operators = new ArrayList<>();

    private ClientOperator operator(String members, String offer) throws IOException {
        Files.writeString(folder.resolve("members"), members);
        Path script =
                Files.writeString(
                        folder.resolve("client.py"),
                        CLIENT.replace("KIT", Path.of("../kit").toAbsolutePath().toString()));
        InetAddress loopback = InetAddress.getLoopbackAddress();
        ClientOperator operator =
                new ClientOperator(
                        new ClientLauncher(
                                Python.program(script),
                                Map.of(
                                        "a",
                                        new InetSocketAddress(loopback, 1),
                                        "b",
                                        new InetSocketAddress(loopback, 2))),
                        folder,
                        () -> Message.JSON.readTree(offer));
        operators.add(operator);
        return operator;
    }

    @AfterEach
    void endClients() {
        operators.forEach(ClientOperator::close);
    }

    @Test
    void removesAndAddsAMember() throws IOException {
        ClientOperator operator =
                operator("a b", "{\"admin\":[\"members\",\"add_member\",\"remove_member\"]}");
        assertThat(operator.changesMembers()).isTrue();
        assertThat(operator.transfersLeadership()).isFalse();

        operator.remove("a", "b");
        assertThat(operator.members("a")).containsExactly("a");
        operator.add("a", "b");
        assertThat(operator.members("a")).containsExactly("a", "b");
    }

    @Test
    void aClientIsNotUsedAfterARestartOrAnError() throws IOException {
        ClientOperator operator = operator("a b", "{}");

        operator.members("a");
        operator.endIdle();
        assertThatThrownBy(() -> operator.transfer("a", "b")).isInstanceOf(IOException.class);
        operator.members("a");

        assertThat(Files.readAllLines(folder.resolve("starts"))).hasSize(3);
    }

    @Test
    void aRequestThatIsRefusedAgainAndAgainStartsFewClients() throws IOException {
        ClientOperator operator = operator("a b", "{}");

        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> operator.transfer("a", "b")).isInstanceOf(IOException.class);
        }

        assertThat(Files.readAllLines(folder.resolve("starts"))).hasSize(6);
    }

    @Test
    void errorsAndUnknownNamesAreReported() throws IOException {
        ClientOperator operator = operator("a z", "{}");

        assertThatThrownBy(() -> operator.transfer("a", "b"))
                .hasMessageContaining("a keeps the lead from 2");
        assertThatThrownBy(() -> operator.members("a"))
                .hasMessageContaining("a list of names from [a, b]");
    }
}
