import raftlab.*;

import java.io.IOException;
import java.util.List;

public class Client {
    static String ask(Node node, String line) throws IOException {
        String answer = node.ask(line);
        if (answer.equals("not leader")) throw new NotLeader();
        if (answer.startsWith("error")) throw new LeadershipLost(answer);
        return answer;
    }

    public static void main(String[] args) {
        new RaftLab()
                .read((node, key) -> ask(node, "read " + key))
                .write((node, key, value) -> ask(node, "write " + key + " " + value))
                .cas((n, k, old, v) -> ask(n, "cas " + k + " " + old + " " + v).equals("true"))
                .status(node -> ask(node, "status"))
                .members(node -> List.of(ask(node, "members").split(" ")))
                .addMember((node, other) -> ask(node, "add " + other.name()))
                .removeMember((node, other) -> ask(node, "remove " + other.name()))
                .transferLeader((node, other) -> ask(node, "transfer " + other.name()))
                .rejoinsEmpty()
                .rejoinsRunning()
                .serve();
    }
}
