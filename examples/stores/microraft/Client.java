import raftlab.*;

public class Client {
    static String ask(Node node, String line) throws Exception {
        String answer = node.ask(line);
        if (answer.equals("refused")) throw new NotLeader();
        if (!answer.startsWith("ok")) throw new LeadershipLost(answer);
        return answer.substring(2).strip();
    }

    public static void main(String[] args) {
        new RaftLab()
                .rejoinsEmpty()
                .read((node, key) -> ask(node, "read " + key))
                .write((node, key, value) -> ask(node, "write " + key + " " + value))
                .cas((n, key, a, b) -> ask(n, String.join(" ", "cas", key, a, b)).equals("true"))
                .status(node -> ask(node, "status"))
                .members(node -> java.util.List.of(ask(node, "leader members").split(" ")))
                .addMember((node, other) -> ask(node, "leader add " + other.name()))
                .removeMember((node, other) -> ask(node, "leader remove " + other.name()))
                .transferLeader((node, other) -> ask(node, "transfer " + other.name()))
                .serve();
    }
}
