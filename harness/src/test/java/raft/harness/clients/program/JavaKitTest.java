package raft.harness.clients.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class JavaKitTest extends KitContract {
    /** The key says what a request does. */
    private static final String CLIENT =
"""
import java.util.*;
import java.util.concurrent.*;
import raftlab.*;
public class Client {
    static Object act(Node node, String key) throws Exception {
        System.out.println("noise");
        switch (key) {
            case "pid": return ProcessHandle.current().pid();
            case "refuse": throw new NotLeader("no");
            case "wrapped": throw new ExecutionException(new NotLeader());
            case "abort": throw new Aborted();
            case "lost": throw new LeadershipLost();
            case "broken": throw new java.io.IOException(new NotLeader());
            case "hang": new Semaphore(0).acquireUninterruptibly();
            case "crash": throw new AssertionError("fill me in");
            case "ask": return node.ask("x");
            case "http": return node.http("GET", "/", null).text();
            case "kept": return node.keep(() -> UUID.randomUUID().toString());
            case "cluster": return node.secret() + " " + node.all().get(1).port();
            default: return key.equals("empty") ? "" : key.getBytes();
        }
    }
    public static void main(String[] arguments) {
        new RaftLab().read(Client::act).write((node, key, value) -> act(node, key))
            .readLocal(Client::act).delete(Client::act).maintain(node -> {})
                        .cas((node, key, old, value) -> old.equals("4"))
            .txn((node, steps) -> List.of(List.of(steps.get(0).element(), "8")))
            .decode(data -> data.length < 2 ? null : new RaftLab.Decoded(data[0] == 0 ? null : Map.of("term", 9 / data[1]), 2))
                        .status(node -> "{\\"role\\":\\"leader\\",\\"term\\":3}").serve();
    }
}
""";

    @Override
    Program program(Path scratch) throws IOException {
        Path source = Files.writeString(scratch.resolve("Client.java"), CLIENT);
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        Program client = Kits.around(Kits.client(java + " -cp none/* " + source), scratch);
        return ClientCompiler.compiled(client, scratch);
    }
}
