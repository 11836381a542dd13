import static io.microraft.MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
import static io.microraft.MembershipChangeMode.REMOVE_MEMBER;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.*;

import io.microraft.*;
import io.microraft.exception.*;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.impl.groupop.*;
import io.microraft.model.impl.log.*;
import io.microraft.model.log.*;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.persistence.*;
import io.microraft.persistence.RaftStoreSerializer;
import io.microraft.report.*;
import io.microraft.statemachine.StateMachine;
import io.microraft.store.sqlite.RaftSqliteStore;
import io.microraft.transport.Transport;

import java.io.*;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;

/**
 * A key-value store on MicroRaft. Usage: Server NAME FOLDER NAME=PORT...
 *
 * <p>Clients send lines of words to PORT. Raft's messages are JSON lines to PORT + 100.
 */
public class Server {
    static final QueryPolicy READS =
            QueryPolicy.valueOf(System.getenv().getOrDefault("READS", "LINEARIZABLE"));
    static final Map<String, Integer> PORTS = new TreeMap<>();
    static final Gson JSON = json();
    static RaftNode raft;

    /** A node that returns without its files needs a new identity: a new generation. */
    record Member(String name, long generation) implements RaftEndpoint {
        @Override
        public Object getId() {
            return name + "." + generation;
        }
    }

    public static void main(String[] args) throws Exception {
        System.setProperty("org.jooq.no-logo", "true");
        System.setProperty("org.jooq.no-tips", "true");
        for (String node : List.of(args).subList(2, args.length)) {
            PORTS.put(node.split("=", -1)[0], Integer.valueOf(node.split("=", -1)[1]));
        }
        var config =
                RaftConfig.newBuilder()
                        .setLeaderElectionTimeoutMillis(500)
                        .setLeaderHeartbeatPeriodSecs(1)
                        .setLeaderHeartbeatTimeoutSecs(2)
                        .setCommitCountToTakeSnapshot(100);
        var file = new File(args[1], "raft.db");
        var store = RaftSqliteStore.create(file, new DefaultRaftModelFactory(), new Formats());
        var builder =
                RaftNode.newBuilder()
                        .setGroupId("store")
                        .setConfig(config.build())
                        .setStore(store)
                        .setTransport(new Network())
                        .setStateMachine(new Values())
                        .setRaftNodeReportListener(Server::exitAfterFatalFailure);
        var restored = store.getRestoredRaftState(true);
        if (restored.isPresent()) {
            builder.setRestoredState(restored.get());
        } else {
            boolean joins = new File(args[1], ".joins").exists();
            builder.setLocalEndpoint(joins ? askForIdentity(args[0]) : new Member(args[0], 0));
            builder.setInitialGroupMembers(
                    PORTS.keySet().stream().<RaftEndpoint>map(n -> new Member(n, 0)).toList());
        }
        raft = builder.build();
        raft.start().join();
        new Thread(() -> listen(PORTS.get(args[0]) + 100)).start();
        listen(PORTS.get(args[0]));
    }

    static void listen(int port) {
        try (var listener = new ServerSocket(port, 200, InetAddress.getLoopbackAddress())) {
            while (true) {
                Socket socket = listener.accept();
                new Thread(() -> serve(socket)).start();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void exitAfterFatalFailure(RaftNodeReport report) {
        // Compares names, because 0.7 lacks this constant.
        if (report.getReason().name().equals("FATAL_FAILURE")) {
            System.exit(1);
        }
    }

    static Member askForIdentity(String name) throws InterruptedException {
        while (true) {
            for (String other : PORTS.keySet()) {
                String answer = ask(other, "generation " + name);
                if (answer.startsWith("ok ")) {
                    return new Member(name, Long.parseLong(answer.substring(3)));
                }
            }
            Thread.sleep(100);
        }
    }

    static void serve(Socket socket) {
        try (socket) {
            var lines = lines(socket);
            for (String line; (line = lines.readLine()) != null; ) {
                if (line.startsWith("{")) {
                    Network.receive(JsonParser.parseString(line).getAsJsonObject());
                } else {
                    socket.getOutputStream().write((answer(line) + "\n").getBytes(UTF_8));
                }
            }
        } catch (IOException | JsonParseException e) {
            // The other side went away, perhaps in the middle of a line.
        }
    }

    /** Returns "ok RESULT", "refused" if nothing was done, or "unknown REASON". */
    static String answer(String line) {
        try {
            String[] words = line.split(" ", -1);
            return switch (words[0]) {
                case "read" -> "ok " + query(line, READS);
                case "write", "cas" -> "ok " + result(raft.replicate(line));
                case "status" -> "ok " + status(result(raft.getReport()));
                case "leader" -> { // Passes the rest of the line to the leader.
                    var leader = (Member) raft.getTerm().getLeaderEndpoint();
                    yield leader == null ? "refused" : ask(leader.name, line.substring(7));
                }
                default -> "ok " + administer(words[0], words[words.length - 1]);
            };
        } catch (Exception e) {
            Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
            boolean refused =
                    cause instanceof NotLeaderException
                            || cause instanceof CannotReplicateException;
            return refused ? "refused" : "unknown " + cause;
        }
    }

    static Object administer(String command, String name) throws Exception {
        if (command.equals("generation")) {
            // Proves that this leader is current. An old one could hand out a used identity.
            query("read any", QueryPolicy.LINEARIZABLE);
        }
        RaftNodeReport report = result(raft.getReport());
        long index = report.getCommittedMembers().getLogIndex();
        boolean changing = index != report.getEffectiveMembers().getLogIndex();
        if (report.getRole() != RaftRole.LEADER || changing) {
            throw new CannotReplicateException(null);
        }
        Map<String, Member> members = new TreeMap<>();
        for (RaftEndpoint each : report.getCommittedMembers().getMembers()) {
            members.put(((Member) each).name, (Member) each);
        }
        Member member = members.getOrDefault(name, new Member(name, index));
        return switch (command) {
            case "members" -> String.join(" ", members.keySet());
            case "generation" -> members.get(name).generation;
            case "add" -> result(raft.changeMembership(member, ADD_OR_PROMOTE_TO_FOLLOWER, index));
            case "remove" -> result(raft.changeMembership(member, REMOVE_MEMBER, index));
            case "transfer" -> result(raft.transferLeadership(member));
            default -> throw new IllegalArgumentException("no such command: " + command);
        };
    }

    static String status(RaftNodeReport report) {
        String role = report.getRole() == RaftRole.LEARNER ? "FOLLOWER" : report.getRole().name();
        return JSON.toJson(Map.of("role", role, "term", report.getTerm().getTerm()));
    }

    static Object query(String line, QueryPolicy policy) throws Exception {
        return result(raft.query(line, policy, Optional.empty(), Optional.empty()));
    }

    static <T> T result(Future<Ordered<T>> future) throws Exception {
        return future.get(10, TimeUnit.SECONDS).getResult();
    }

    static String ask(String name, String line) {
        try (Socket socket = connect(PORTS.get(name))) {
            socket.setSoTimeout(3000);
            socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
            return Objects.requireNonNullElse(lines(socket).readLine(), "unknown");
        } catch (IOException e) {
            return "unknown " + e;
        }
    }

    static Socket connect(int port) throws IOException {
        var socket = new Socket();
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
        return socket;
    }

    static BufferedReader lines(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    static class Values implements StateMachine {
        final Map<Object, Object> values = new TreeMap<>();

        @Override
        public Object runOperation(long index, Object operation) {
            String[] words = ((String) operation).split(" ", -1);
            return switch (words[0]) {
                case "read" -> values.getOrDefault(words[1], "");
                case "write" -> values.put(words[1], words[2]);
                case "cas" -> values.replace(words[1], words[2], words[3]);
                default -> "";
            };
        }

        @Override
        public void takeSnapshot(long index, Consumer<Object> chunks) {
            chunks.accept(new TreeMap<>(values));
        }

        @Override
        public void installSnapshot(long index, List<Object> chunks) {
            values.clear();
            values.putAll((Map<?, ?>) chunks.get(0));
        }

        @Override
        public Object getNewTermOperation() {
            return "nothing";
        }
    }

    /** Sends with one thread and one connection per node. Drops what it cannot deliver. */
    static class Network implements Transport {
        static final long SILENCE_NANOS = 3_000_000_000L;
        static final Map<String, Long> HEARD = new ConcurrentHashMap<>();
        final Map<String, BlockingQueue<String>> queues = new HashMap<>();

        @Override
        public void send(RaftEndpoint target, RaftMessage message) {
            JsonObject json = JSON.toJsonTree(message).getAsJsonObject();
            String model = message.getClass().getSimpleName();
            json.addProperty("type", model.replaceAll("Default|OrBuilder", ""));
            json.addProperty("to", (String) target.getId());
            queues.computeIfAbsent(((Member) target).name, Network::startSender).offer(json + "\n");
        }

        @Override
        public boolean isReachable(RaftEndpoint target) {
            return true;
        }

        static BlockingQueue<String> startSender(String name) {
            var queue = new ArrayBlockingQueue<String>(1000);
            new Thread(() -> deliver(name, queue)).start();
            return queue;
        }

        static void deliver(String name, BlockingQueue<String> queue) {
            while (true) {
                try {
                    String line = queue.take();
                    try (Socket socket = connect(PORTS.get(name) + 100)) {
                        HEARD.put(name, System.nanoTime());
                        socket.getOutputStream().write(line.getBytes(UTF_8));
                        // Reconnects to a silent node: TCP recovers slowly from a partition.
                        while (System.nanoTime() - HEARD.get(name) < SILENCE_NANOS) {
                            socket.getOutputStream().write(queue.take().getBytes(UTF_8));
                        }
                    }
                } catch (IOException | InterruptedException e) {
                    queue.clear();
                }
            }
        }

        static void receive(JsonObject json) {
            String type = json.get("type").getAsString() + "OrBuilder";
            try {
                var model = Class.forName("io.microraft.model.impl.message.Default" + type);
                RaftMessage message = JSON.fromJson(json, model.asSubclass(RaftMessage.class));
                HEARD.put(((Member) message.getSender()).name, System.nanoTime());
                // A message for an earlier generation of this node is dropped.
                if (json.get("to").getAsString().equals(raft.getLocalEndpoint().getId())) {
                    raft.handle(message);
                }
            } catch (ClassNotFoundException e) {
                throw new IllegalArgumentException("no such message: " + type, e);
            }
        }
    }

    /** Returns a Gson that knows the classes behind MicroRaft's interfaces. */
    static Gson json() {
        JsonDeserializer<?> entry = (json, type, context) -> entry(json.getAsJsonObject());
        return new GsonBuilder()
                .registerTypeAdapter(LogEntry.class, entry)
                .registerTypeAdapter(RaftEndpoint.class, as(Member.class))
                .registerTypeAdapter(SnapshotChunk.class, as(DefaultSnapshotChunkOrBuilder.class))
                .registerTypeAdapter(
                        RaftGroupMembersView.class, as(DefaultRaftGroupMembersViewOrBuilder.class))
                .create();
    }

    static JsonDeserializer<?> as(Class<?> model) {
        return (json, type, context) -> context.deserialize(json, model);
    }

    static LogEntry entry(JsonObject json) {
        JsonElement operation = json.get("operation");
        boolean changesMembers = operation.isJsonObject();
        Class<?> type =
                changesMembers ? DefaultUpdateRaftGroupMembersOpOrBuilder.class : String.class;
        return new DefaultLogEntryOrBuilder()
                .setIndex(json.get("index").getAsLong())
                .setTerm(json.get("term").getAsInt())
                .setOperation(JSON.fromJson(operation, type))
                .build();
    }

    record Format<T>(Class<T> type) implements RaftStoreSerializer.Serializer<T> {
        @Override
        public byte[] serialize(T value) {
            return JSON.toJson(value).getBytes(UTF_8);
        }

        @Override
        public T deserialize(byte[] bytes) {
            return JSON.fromJson(new String(bytes, UTF_8), type);
        }
    }

    static class Formats implements RaftStoreSerializer {
        @Override
        public Serializer<RaftGroupMembersView> raftGroupMembersViewSerializer() {
            return new Format<>(RaftGroupMembersView.class);
        }

        @Override
        public Serializer<RaftEndpoint> raftEndpointSerializer() {
            return new Format<>(RaftEndpoint.class);
        }

        @Override
        public Serializer<LogEntry> logEntrySerializer() {
            return new Format<>(LogEntry.class);
        }

        @Override
        public Serializer<SnapshotChunk> snapshotChunkSerializer() {
            return new Format<>(SnapshotChunk.class);
        }

        @Override
        public Serializer<RaftEndpointPersistentState> raftEndpointPersistentStateSerializer() {
            throw new UnsupportedOperationException("the SQLite store keeps this in columns");
        }

        @Override
        public Serializer<RaftTermPersistentState> raftTermPersistentState() {
            throw new UnsupportedOperationException("the SQLite store keeps this in columns");
        }
    }
}
