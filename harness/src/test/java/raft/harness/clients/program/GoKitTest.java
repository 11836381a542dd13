package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

@NeedsPrograms("go")
final class GoKitTest extends KitContract {
    private static final Path KITS = Path.of("../kit").toAbsolutePath().normalize();

    /** The key says what a request does. */
    private static final String CLIENT =
            """
            package main

            import ("errors"; "fmt"; "io"; "os"; "time"; . "raftlab")

            type stamp int64
            func (stamp) Close() error { return nil }

            func act(node *Node, key string) (string, error) {
                fmt.Println("noise")
                switch key {
                case "pid": return fmt.Sprint(os.Getpid()), nil
                case "refuse": return "", ErrNotLeader
                case "wrapped": return "", fmt.Errorf("no: %w", ErrNotLeader)
                case "abort": return "", ErrAborted
                case "lost": return "", ErrLeadershipLost
                case "broken": return "", errors.New(ErrNotLeader.Error())
                case "hang": time.Sleep(time.Hour)
                case "crash": panic("fill me in")
                case "ask": return node.Ask("x")
                case "http": _, text, err := node.HTTP("GET", "/", ""); return text, err
                case "kept":
                    kept, err := node.Keep(func() (io.Closer, error) { return stamp(time.Now().UnixNano()), nil })
                    return fmt.Sprint(kept), err
                case "cluster": return fmt.Sprint(node.Secret, " ", node.All()[1].Port), nil
                case "empty": return "", nil
                }
                return key, nil
            }

            func decode(data []byte) (interface{}, int, error) {
                if len(data) < 2 { return nil, 0, nil }
                if data[0] == 0 { return nil, 2, nil }
                return map[string]byte{"term": 9 / data[1]}, 2, nil
            }

            func main() {
                Serve(Client{Read: act, ReadLocal: act, Decode: decode,
                Delete: func(node *Node, key string) error { _, err := act(node, key); return err },
                Maintain: func(*Node) error { return nil },
                    Write: func(node *Node, key, _ string) error { _, err := act(node, key); return err },
                    Cas: func(_ *Node, _, old, _ string) (bool, error) { return old == "4", nil },
                    Txn: func(_ *Node, steps []Step) ([][]string, error) { return [][]string{{steps[0].Element, "8"}}, nil },
                    Status: func(*Node) (map[string]interface{}, error) { return map[string]interface{}{"type": "own", "role": "leader", "term": 3}, nil }})
            }
            """;

    @Override
    Program program(Path scratch) throws IOException {
        Path source = Files.writeString(scratch.resolve("client.go"), CLIENT);
        return ClientCompiler.compiled(Kits.client(source.toString()), KITS);
    }

    @Test
    void aMistakeIsShownInTheUsersOwnFile(@TempDir Path project) throws IOException {
        Files.writeString(project.resolve("go.mod"), "module store\n");
        Path source =
                Files.writeString(
                        project.resolve("client.go"),
"""
package main
import "raftlab"
func main() { raftlab.Serve(missing) }
""");
        assertThatThrownBy(() -> ClientCompiler.compiled(Kits.client("go run " + source), KITS))
                .hasMessageContainingAll(source + ":3", "missing");
        assertThat(project.toFile().list()).containsExactlyInAnyOrder("go.mod", "client.go");
    }
}
