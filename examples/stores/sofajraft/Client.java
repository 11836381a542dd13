import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import raftlab.*;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.*;

public class Client {
    static String ask(Node node, String line) throws IOException {
        String answer = node.ask(line);
        if (answer.equals("not leader")) throw new NotLeader();
        if (answer.startsWith("error")) throw new LeadershipLost(answer);
        return answer;
    }

    /** Reads one frame of Bolt: a header, the name of a class, and that class as protobuf. */
    static RaftLab.Decoded decode(byte[] data) throws Exception {
        if (data.length < 20) return null;
        ByteBuffer in = ByteBuffer.wrap(data);
        if (in.get(0) != 1) throw new IOException("it is not version 1 of Bolt");
        boolean isAnswer = in.get(1) == 0;
        int name = isAnswer ? 20 : 22;
        if (data.length < name) return null;
        int content = name + in.getShort(name - 8) + in.getShort(name - 6);
        int end = content + in.getInt(name - 4);
        if (data.length < end) return null;
        String type = new String(data, name, in.getShort(name - 8), StandardCharsets.UTF_8);
        if (!type.matches(".*RpcRequests.(RequestVote|AppendEntries|InstallSnapshot).*")) {
            return new RaftLab.Decoded(null, end);
        }
        Object body = Arrays.copyOfRange(data, content, end);
        Object message =
                Class.forName(type).getMethod("parseFrom", byte[].class).invoke(null, body);
        Map<String, Object> fields = fields((Message) message);
        fields.remove("data");
        fields.put("type", message.getClass().getSimpleName());
        fields.put(isAnswer ? "__answer__" : "__request__", in.getInt(5));
        return new RaftLab.Decoded(fields.containsKey("errorResponse") ? null : fields, end);
    }

    static Map<String, Object> fields(Message message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        message.getAllFields().forEach((field, value) -> fields.put(field.getName(), plain(value)));
        return fields;
    }

    static Object plain(Object value) {
        if (value instanceof List<?> list) return list.stream().map(Client::plain).toList();
        if (value instanceof ByteString bytes) return bytes.toByteArray();
        return value instanceof Message message ? fields(message) : value;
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
                .decode(Client::decode)
                .rejoinsEmpty()
                .rejoinsRunning()
                .serve();
    }
}
