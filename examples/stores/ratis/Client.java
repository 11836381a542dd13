import raftlab.*;

import java.util.List;

public class Client {
    public static void main(String[] args) {
        new RaftLab()
                .read((node, key) -> ask(node, "read", key))
                .write((node, key, value) -> ask(node, "write", key, value))
                .cas((node, key, old, value) -> ask(node, "cas", key, old, value).equals("true"))
                .status(node -> ask(node, "status"))
                .members(node -> List.of(ask(node, "members").split(" ")))
                .addMember((node, other) -> ask(node, "add", other.name()))
                .removeMember((node, other) -> ask(node, "remove", other.name()))
                .transferLeader((node, other) -> ask(node, "transfer", other.name()))
                .rejoinsEmpty()
                .rejoinsRunning()
                .serve();
    }

    static String ask(Node node, String... words) throws Exception {
        String answer = node.ask(String.join(" ", words));
        if (answer.equals("not leader")) throw new NotLeader();
        if (answer.startsWith("error")) throw new LeadershipLost(answer);
        return answer;
    }
}
