import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * A small server around a library such as Hazelcast or jgroups-raft. It implements get, put, cas
 * and delete from raft-node/PROTOCOL.md. It ignores a request's flags, so clients must not use
 * sessions. For each library, a class {@code Member} implements {@link Store}.
 */
public final class NodeServer {
    private static final String NODE = System.getenv("RAFT_NODE_ID");
    private static final String CLUSTER = System.getenv("RAFT_CLUSTER_ID");

    private final Store store;

    private NodeServer(Store store) {
        this.store = store;
    }

    public static void main(String[] arguments) throws Exception {
        // Each member is "name=address:port".
        NodeServer node =
                new NodeServer(new Member(NODE, System.getenv("RAFT_MEMBERS").split(",")));
        HttpServer status = HttpServer.create(new InetSocketAddress(7002), 0);
        status.createContext(
                "/status",
                exchange -> {
                    byte[] answer = node.status().getBytes(UTF_8);
                    exchange.sendResponseHeaders(200, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        status.start();
        try (ServerSocket server = new ServerSocket(7001, 128)) {
            while (true) {
                Socket client = server.accept();
                new Thread(() -> node.serve(client)).start();
            }
        }
    }

    private String status() {
        Store.Status now = store.status();
        String leader = now.leader() == null ? "null" : '"' + now.leader() + '"';
        return "{\"id\":\"%s\",\"role\":\"%s\",\"term\":%d,\"leader\":%s}"
                .formatted(NODE, now.role(), now.term(), leader);
    }

    private void serve(Socket client) {
        try (client;
                DataInputStream in = new DataInputStream(client.getInputStream());
                DataOutputStream out = new DataOutputStream(client.getOutputStream())) {
            frame(in);
            send(
                    out,
                    hello -> {
                        hello.writeBytes("RAFT");
                        hello.writeShort(1);
                        hello.writeByte(0);
                        hello.writeByte(NODE.length());
                        hello.writeBytes(NODE);
                        hello.writeByte(CLUSTER.length());
                        hello.writeBytes(CLUSTER);
                    });
            while (true) {
                DataInputStream request = frame(in);
                long id = request.readLong();
                Body reply = answer(request);
                send(
                        out,
                        body -> {
                            body.writeLong(id);
                            reply.write(body);
                        });
            }
        } catch (IOException e) {
            // The client is gone.
        }
    }

    private interface Body {
        void write(DataOutputStream out) throws IOException;
    }

    private static DataInputStream frame(DataInputStream in) throws IOException {
        return new DataInputStream(new ByteArrayInputStream(in.readNBytes(in.readInt())));
    }

    private static void send(DataOutputStream out, Body body) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        body.write(new DataOutputStream(frame));
        out.writeInt(frame.size());
        frame.writeTo(out);
        out.flush();
    }

    private Body answer(DataInputStream request) throws IOException {
        int operation = request.readByte();
        request.readByte(); // Ignore the flags: every read uses the library's strongest mode.
        String key = text(request, request.readShort());
        String expected = null;
        if (operation == 3 && request.readByte() != 0) {
            expected = text(request, request.readInt());
        }
        String value = operation == 2 || operation == 3 ? text(request, request.readInt()) : "";
        try {
            switch (operation) {
                case 1:
                    String found = store.get(key);
                    return found == null
                            ? ok(2)
                            : out -> {
                                ok(1).write(out);
                                out.writeInt(found.length());
                                out.writeBytes(found);
                            };
                case 2:
                    store.set(key, value);
                    return ok(0);
                case 3:
                    return ok(store.compareAndSet(key, expected, value) ? 0 : 3);
                case 4:
                    return ok(store.delete(key) ? 0 : 2);
                default:
                    return out -> out.write(new byte[] {1, 5, 0, 0, 0}); // refused: unsupported
            }
        } catch (Exception e) {
            String message = String.valueOf(e);
            return out -> { // unknown: the operation may have taken effect
                out.writeByte(2);
                out.writeShort(Math.min(512, message.length()));
                out.writeBytes(message.substring(0, Math.min(512, message.length())));
            };
        }
    }

    private static Body ok(int result) {
        return out -> {
            out.write(new byte[17]); // ok, without a term and a log index
            out.writeByte(result);
        };
    }

    private static String text(DataInputStream in, int length) throws IOException {
        return new String(in.readNBytes(length), ISO_8859_1);
    }
}
