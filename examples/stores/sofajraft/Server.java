import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.alipay.sofa.jraft.CliService;
import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Describer;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A key-value store on SOFAJRaft. Each request and each answer is one line.
 *
 * <p>Arguments: this node's name, its port for clients, its folder, and NAME=HOST:PORT for each
 * node. Environment: READS=lease turns on lease reads, and SYNC=false turns off fsync.
 */
public class Server extends StateMachineAdapter {
    private static final String GROUP = "lab";
    private static final Pattern STATE = Pattern.compile("(?s)STATE_(\\w+).*?term: (\\d+)");

    private final Map<String, PeerId> peers = new LinkedHashMap<>();
    private volatile Properties values = new Properties();
    private volatile List<String> members;
    private Node node;
    private CliService admin;

    public static void main(String[] args) {
        try {
            var server = new Server();
            for (String peer : args[3].split(",", -1)) {
                server.peers.put(
                        peer.split("=", -1)[0], JRaftUtils.getPeerId(peer.split("=", -1)[1]));
            }
            server.start(args[0], args[2]);
            server.listen(Integer.parseInt(args[1]));
        } catch (Throwable e) {
            halt(e);
        }
    }

    private void start(String name, String folder) {
        var options = new NodeOptions();
        options.setFsm(this);
        options.setLogUri(folder + "/log");
        options.setRaftMetaUri(folder + "/meta");
        options.setSnapshotUri(folder + "/snapshot");
        options.setSnapshotIntervalSecs(2);
        options.setElectionTimeoutMs(500);
        options.getRaftOptions().setMaxElectionDelayMs(500);
        options.getRaftOptions().setSync(!"false".equals(System.getenv("SYNC")));
        if ("lease".equals(System.getenv("READS"))) {
            options.getRaftOptions().setReadOnlyOptions(ReadOnlyOption.ReadOnlyLeaseBased);
        }
        if (!new File(folder, ".joins").exists()) {
            options.setInitialConf(new Configuration(peers.values()));
        }
        members = peers.values().stream().map(PeerId::toString).toList();
        admin = RaftServiceFactory.createAndInitCliService(new CliOptions());
        node = new RaftGroupService(GROUP, peers.get(name), options).start();
    }

    private void listen(int port) throws IOException {
        try (var listener = new ServerSocket(port, 200, InetAddress.getLoopbackAddress())) {
            while (true) {
                Socket client = listener.accept();
                new Thread(() -> serve(client)).start();
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            var in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            for (String line; (line = in.readLine()) != null; ) {
                client.getOutputStream().write((answer(line) + "\n").getBytes(UTF_8));
            }
        } catch (IOException e) {
            // The client has given up.
        }
    }

    private String answer(String line) {
        String[] words = line.split(" ", -1);
        PeerId other = peers.get(words[words.length - 1]);
        // The admin service asks this node for the leader, and sends its request there.
        var via = new Configuration(List.of(node.getNodeId().getPeerId()));
        try {
            return switch (words[0] + "/" + (words.length - 1)) {
                case "read/1" -> read(() -> values.getProperty(words[1], ""));
                case "write/2", "cas/3" -> node.isLeader() ? commit(line) : "not leader";
                case "status/0" -> status();
                case "members/0" -> read(this::memberNames);
                case "add/1" -> await(done -> done.run(admin.addPeer(GROUP, via, other)));
                case "remove/1" -> await(done -> done.run(admin.removePeer(GROUP, via, other)));
                case "transfer/1" ->
                        await(done -> done.run(admin.transferLeader(GROUP, via, other)));
                default -> "error: unknown request";
            };
        } catch (RuntimeException e) {
            return "error: " + e.getMessage();
        }
    }

    private String read(Supplier<String> state) {
        await(done ->
                node.readIndex(
                        new byte[0],
                        new ReadIndexClosure() {
                            @Override
                            public void run(Status status, long index, byte[] context) {
                                done.run(status);
                            }
                        }));
        return state.get();
    }

    private String commit(String command) {
        return await(done -> node.apply(new Task(ByteBuffer.wrap(command.getBytes(UTF_8)), done)));
    }

    /** Returns the role and the term. Only describe() reports both for the same moment. */
    private String status() {
        var text = new StringWriter();
        node.describe(new Describer.DefaultPrinter(new PrintWriter(text)));
        Matcher state = STATE.matcher(text.toString());
        state.find();
        String role =
                switch (state.group(1)) {
                    case "LEADER", "TRANSFERRING" -> "leader";
                    case "CANDIDATE" -> "candidate";
                    default -> "follower";
                };
        return "{\"role\":\"" + role + "\",\"term\":" + state.group(2) + "}";
    }

    private String memberNames() {
        List<String> now = members;
        return peers.keySet().stream()
                .filter(name -> now.contains(peers.get(name).toString()))
                .collect(joining(" "));
    }

    /** The outcome of a request to the library. After an error, a write may still be committed. */
    private static class Outcome extends CompletableFuture<String> implements Closure {
        @Override
        public void run(Status status) {
            if (status.isOk()) {
                complete("ok");
            } else {
                completeExceptionally(new IOException(status.toString()));
            }
        }
    }

    private static String await(Consumer<Closure> request) {
        var outcome = new Outcome();
        request.accept(outcome);
        return outcome.join();
    }

    @Override
    public void onApply(Iterator entries) {
        for (; entries.hasNext(); entries.next()) {
            String[] words = UTF_8.decode(entries.getData().duplicate()).toString().split(" ", -1);
            boolean applied = true;
            switch (words[0]) {
                case "write" -> values.put(words[1], words[2]);
                case "cas" -> applied = values.replace(words[1], words[2], words[3]);
                default -> {}
            }
            if (entries.done() instanceof Outcome outcome) {
                outcome.complete(String.valueOf(applied));
            }
        }
    }

    @Override
    public void onConfigurationCommitted(Configuration committed) {
        members = committed.getPeers().stream().map(PeerId::toString).toList();
        System.err.println("committed members: " + memberNames());
    }

    /** Saves the values with gzip, whose checksum reveals a damaged file. */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try (var file = new FileOutputStream(new File(writer.getPath(), "values"));
                var out = new GZIPOutputStream(file)) {
            values.store(out, null);
            out.finish();
            file.getFD().sync();
        } catch (IOException e) {
            done.run(new Status(RaftError.EIO, "%s", e));
            return;
        }
        writer.addFile("values");
        done.run(Status.OK());
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try (var file = new FileInputStream(new File(reader.getPath(), "values"));
                var in = new GZIPInputStream(file)) {
            var loaded = new Properties();
            loaded.load(in);
            values = loaded;
            members = reader.load().getPeersList();
            return true;
        } catch (IOException e) {
            e.printStackTrace();
            return false;
        }
    }

    /** Ends the process, because the library stops a node for good after an error. */
    @Override
    public void onError(RaftException e) {
        halt(e);
    }

    private static void halt(Throwable cause) {
        cause.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
