import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.*;
import org.apache.ratis.statemachine.*;
import org.apache.ratis.statemachine.impl.*;
import org.apache.ratis.util.*;

import java.io.*;
import java.net.*;
import java.nio.channels.FileChannel;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.zip.*;

/**
 * A key-value store on Apache Ratis. It answers each line of a client with one line.
 *
 * <p>Arguments: name, port for clients, data folder, and NAME=HOST:PORT for each node. System
 * properties override the settings of Ratis. The variable RPC is GRPC (the default) or NETTY.
 *
 * <p>The variable READS selects how reads work. By default they go through the log, because the
 * linearizable reads of Ratis 3.3.0 can be stale. "linearizable" and "default" select the read
 * options of Ratis with these names, and "lease" is "linearizable" with a leader lease.
 */
public class Server {
    static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
    static final String READS = System.getenv().getOrDefault("READS", "log");
    static final Map<String, RaftPeer> peers = new TreeMap<>();
    static RaftServer server;
    static RaftServer.Division division;

    public static void main(String[] args) throws Exception {
        for (String peer : Arrays.copyOfRange(args, 3, args.length)) {
            String[] parts = peer.split("=", -1);
            peers.put(parts[0], RaftPeer.newBuilder().setId(parts[0]).setAddress(parts[1]).build());
        }
        RaftPeer self = peers.get(args[0]);
        Path data = Path.of(args[2]);
        // A node that joins starts without members, and learns them from the leader.
        boolean joins = Files.exists(data.resolve(".joins"));
        server =
                RaftServer.newBuilder()
                        .setServerId(self.getId())
                        .setGroup(RaftGroup.valueOf(GROUP, joins ? List.of() : peers.values()))
                        .setProperties(settings(self, data))
                        .setOption(RaftStorage.StartupOption.RECOVER)
                        .setStateMachine(new Store())
                        .build();
        try (var listener = new ServerSocket()) {
            server.start();
            division = server.getDivision(GROUP);
            listener.bind(
                    new InetSocketAddress(
                            InetAddress.getLoopbackAddress(), Integer.parseInt(args[1])));
            while (true) {
                Socket socket = listener.accept();
                new Thread(() -> serve(socket)).start();
            }
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    static RaftProperties settings(RaftPeer self, Path data) throws IOException {
        var values = new Properties();
        values.load(
                new StringReader(
                        """
                        raft.server.rpc.timeout.min = 300ms
                        raft.server.rpc.timeout.max = 600ms
                        raft.server.rpc.first-election.timeout.min = 300ms
                        raft.server.rpc.first-election.timeout.max = 600ms
                        raft.server.leaderelection.leader.step-down.wait-time = 1s
                        raft.server.snapshot.auto.trigger.enabled = true
                        raft.server.snapshot.auto.trigger.threshold = 100
                        raft.server.snapshot.retention.file.num = 2
                        raft.server.log.purge.upto.snapshot.index = true
                        raft.server.log.purge.gap = 1
                        raft.server.log.segment.size.max = 8KB
                        raft.server.log.preallocated.size = 8KB
                        raft.grpc.server.host = 127.0.0.1
                        raft.netty.server.host = 127.0.0.1
                        """));
        values.put("raft.grpc.server.port", self.getAddress().split(":", -1)[1]);
        values.put("raft.netty.server.port", self.getAddress().split(":", -1)[1]);
        values.put("raft.rpc.type", System.getenv().getOrDefault("RPC", "GRPC"));
        values.put("raft.server.storage.dir", data.resolve("ratis").toString());
        values.put("raft.server.read.option", READS.equals("default") ? "DEFAULT" : "LINEARIZABLE");
        values.put("raft.server.read.leader.lease.enabled", String.valueOf(READS.equals("lease")));
        values.putAll(System.getProperties());
        var settings = new RaftProperties();
        values.forEach((name, value) -> settings.set((String) name, (String) value));
        return settings;
    }

    static void serve(Socket socket) {
        try (socket) {
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            for (String line; (line = in.readLine()) != null; ) {
                String answer;
                try {
                    answer = answer(line);
                } catch (IOException | RuntimeException e) {
                    answer = "error " + e.toString().replace('\n', ' ');
                }
                socket.getOutputStream().write((answer + "\n").getBytes(UTF_8));
            }
        } catch (IOException e) {
            // The client has closed the connection.
        }
    }

    static String answer(String line) throws IOException {
        String[] words = line.split(" ", -1);
        DivisionInfo info = division.getInfo();
        var members = new ArrayList<>(division.getRaftConf().getCurrentPeers());
        if (words[0].equals("status")) {
            return "{\"role\":\"%s\",\"term\":%d}"
                    .formatted(info.getCurrentRole(), info.getCurrentTerm());
        } else if (words[0].equals("read") && !READS.equals("log")) {
            return submit(line, RaftClientRequest.readRequestType());
        } else if (!info.isLeader()) {
            // Only this refusal is certain. Ratis also sends NotLeaderException for appended
            // entries.
            return "not leader";
        }
        switch (words[0]) {
            case "members":
                return String.join(
                        " ", members.stream().map(peer -> peer.getId().toString()).toList());
            case "add", "remove":
                members.remove(peers.get(words[1]));
                if (words[0].equals("add")) {
                    members.add(peers.get(words[1]));
                }
                return setMembers(members);
            case "transfer":
                return transfer(RaftPeerId.valueOf(words[1]));
            default:
                return submit(line, RaftClientRequest.writeRequestType());
        }
    }

    static String setMembers(List<RaftPeer> members) throws IOException {
        try {
            return text(
                    server.setConfiguration(
                            new SetConfigurationRequest(
                                    ClientId.randomId(), server.getId(), GROUP, 1, members)));
        } catch (IllegalStateException e) {
            // A leader that was elected during a removal cannot add that node again. The next one
            // can.
            e.printStackTrace();
            transfer(null);
            throw e;
        }
    }

    /** Without a successor, the leader only steps down. */
    static String transfer(RaftPeerId successor) throws IOException {
        return text(
                server.transferLeadership(
                        new TransferLeadershipRequest(
                                ClientId.randomId(), server.getId(), GROUP, 1, successor, 2000)));
    }

    static String submit(String line, RaftClientRequest.Type type) throws IOException {
        return text(
                server.submitClientRequest(
                        RaftClientRequest.newBuilder()
                                .setClientId(ClientId.randomId())
                                .setServerId(server.getId())
                                .setGroupId(GROUP)
                                .setMessage(Message.valueOf(line))
                                .setType(type)
                                .build()));
    }

    static String text(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException());
        }
        return reply.getMessage() == null ? "" : reply.getMessage().getContent().toStringUtf8();
    }

    /** The state machine. Its snapshots use gzip, whose checksum reveals a damaged file. */
    static class Store extends BaseStateMachine {
        final Properties values = new Properties();
        final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

        synchronized CompletableFuture<Message> run(String line) {
            String[] words = line.split(" ", -1);
            String old = values.getProperty(words[1], "");
            if (words[0].equals("read")) {
                return completedFuture(Message.valueOf(old));
            }
            boolean writes = words[0].equals("write") || old.equals(words[2]);
            if (writes) {
                values.put(words[1], words[words.length - 1]);
            }
            return completedFuture(Message.valueOf(String.valueOf(writes)));
        }

        @Override
        public CompletableFuture<Message> query(Message request) {
            return run(request.getContent().toStringUtf8());
        }

        @Override
        public synchronized CompletableFuture<Message> applyTransaction(
                TransactionContext context) {
            var entry = context.getLogEntry();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return run(entry.getStateMachineLogEntry().getLogData().toStringUtf8());
        }

        @Override
        public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
            // After a disk error, Ratis refuses all writes to its log until a restart.
            cause.printStackTrace();
            Runtime.getRuntime().halt(1);
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return storage;
        }

        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage files)
                throws IOException {
            super.initialize(server, group, files);
            storage.init(files);
            reinitialize();
        }

        @Override
        public synchronized void pause() {
            if (getLifeCycle()
                    .compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
                getLifeCycle().transition(LifeCycle.State.PAUSED);
            }
        }

        @Override
        public synchronized void reinitialize() throws IOException {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
            if (snapshot != null) {
                try (var in =
                        new GZIPInputStream(Files.newInputStream(snapshot.getFile().getPath()))) {
                    values.clear();
                    values.load(in);
                }
                setLastAppliedTermIndex(snapshot.getTermIndex());
            }
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }

        @Override
        public synchronized long takeSnapshot() throws IOException {
            if (getLifeCycleState() != LifeCycle.State.RUNNING) {
                return -1; // Ratis is replacing the folder with a snapshot from the leader.
            }
            TermIndex last = getLastAppliedTermIndex();
            File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
            var bytes = new ByteArrayOutputStream();
            try (var out = new GZIPOutputStream(bytes)) {
                values.store(out, null);
            }
            Path temporary = Files.write(Path.of(file + ".tmp"), bytes.toByteArray());
            sync(temporary);
            Files.move(temporary, file.toPath(), StandardCopyOption.ATOMIC_MOVE);
            var info = new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file));
            sync(file.toPath().getParent());
            storage.updateLatestSnapshot(new SingleFileSnapshotInfo(info, last));
            return last.getIndex();
        }

        static void sync(Path path) throws IOException {
            try (var channel = FileChannel.open(path)) {
                channel.force(true);
            }
        }
    }
}
