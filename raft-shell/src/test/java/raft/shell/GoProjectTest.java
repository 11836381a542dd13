package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.netns.Namespaces;
import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;

/** Follows the guide with a store in Go whose clients use net/rpc. */
@Tag("containers") // Like containers, namespaces need real time and the built lab.
@NeedsPrograms({"go", "gcc"})
final class GoProjectTest {
    /** All nodes forward to the first, which keeps the values. */
    private static final String STORE =
            """
            package main

            import ("net"; "net/rpc"; "os"; "sync"; "store/client")

            type KV struct{ values sync.Map }

            func (kv *KV) Do(pair client.Pair, value *string) error {
                if os.Args[1] != ":7001" { return client.Do(":7001", pair, value) }
                if pair.Value != "" { kv.values.Store(pair.Key, pair.Value) }
                found, _ := kv.values.Load(pair.Key)
                *value, _ = found.(string)
                return nil
            }

            func main() {
                rpc.Register(&KV{})
                listener, _ := net.Listen("tcp", os.Args[1])
                rpc.Accept(listener)
            }
            """;

    private static final String LIBRARY =
            """
            package client

            import "net/rpc"

            type Pair struct{ Key, Value string }

            func Do(address string, pair Pair, value *string) error {
                server, err := rpc.Dial("tcp", "127.0.0.1" + address)
                if err != nil { return err }
                defer server.Close()
                return server.Call("KV.Do", pair, value)
            }
            """;

    @TempDir private Path folder;

    private static Commands.Ended run(Path project, String line, int status) {
        Commands.Ended run = Commands.inFolder(project, line);
        assertThat(run.status()).as(run.said()).isEqualTo(status);
        return run;
    }

    @Test
    void theDraftStartsTheNodesAndARunRepeats() throws Exception {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        Path project = Files.createDirectories(folder.resolve("my store/client")).getParent();
        Files.writeString(project.resolve("go.mod"), "module store\n\ngo 1.15\n");
        Files.writeString(project.resolve("main.go"), STORE);
        Files.writeString(project.resolve("client/client.go"), LIBRARY);
        Files.writeString(project.resolve("README.md"), "go run . :7001\ngo run . :7002\n");

        String build = "go build -o bin/store .";
        assertThat(run(project, "init", 0).out()).contains(build, "raftlab_client.go");
        assertThat(
                        new ProcessBuilder(build.split(" "))
                                .directory(project.toFile())
                                .start()
                                .waitFor())
                .isZero();
        Path client = project.resolve("raftlab_client.go");
        Files.writeString(
                client,
                Files.readString(client)
                        .replace("import \"raftlab\"", "import (\"store/client\"; \"raftlab\")")
                        .replaceFirst(
                                "panic.*",
                                "var value string; err := node.Call(\"KV.Do\", client.Pair{key,"
                                        + " \"\"}, &value); return value, err")
                        .replaceFirst(
                                "panic.*",
                                "return node.Call(\"KV.Do\", client.Pair{key, value},"
                                        + " new(string))"));

        run(project, "test --virtual-time --faults none --time-limit 2s", 0);
        assertThat(run(project.resolve("client"), "replay", 0).out())
                .contains("has the same history and messages");
    }
}
