package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClientSide;
import raft.harness.cluster.Completion;
import raft.harness.cluster.CountedTerms;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Offer;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.Secrets;
import raft.harness.system.Operator;
import raft.harness.system.SystemClients;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * How the lab talks to a store for which the user has written a client program: operations, status,
 * and the question who leads.
 */
public final class UserClient {
    /** How long to wait for a leader once the first operations have succeeded. */
    private static final long LEADER_MILLIS = 10_000;

    private final Program client;
    private final boolean infersLeader;
    private final Map<String, String> headers;
    private final CountedTerms terms = new CountedTerms();
    private List<String> launcher = List.of();
    private ClientHost host = ClientHost.MACHINE;

    /** Not null if the node that takes the writes counts as the leader. */
    private volatile @Nullable ClientRouting writes;

    private final @Nullable LeaderQuestion leader;
    private volatile @Nullable ClientDecoder decoder;
    private Secrets secrets = new Secrets();
    private Path folder = Path.of("");
    private List<String> functions = List.of();
    private Consumer<String> remarks = _ -> {};

    /** Null until the client has answered a status request. */
    private volatile @Nullable ClientStatus states;

    /**
     * @param leader a URL or a command that says whether a node is the leader, or null
     * @param infersLeader whether, for lack of anything better, a node leads if only it takes
     *     writes
     * @throws IOException if that is an invalid URL, or the secret headers are invalid
     */
    public UserClient(Program client, @Nullable String leader, boolean infersLeader)
            throws IOException {
        this.headers = SecretHeaders.ofEnvironment();
        headers.values().forEach(secrets::add);
        this.infersLeader = infersLeader;
        this.client = client;
        this.leader = leader == null ? null : new LeaderQuestion(leader, headers);
    }

    /**
     * Prepares a run.
     *
     * @param used the workload's operations
     * @param progress receives sentences for the user
     */
    public void record(Path runFolder, List<String> used, Consumer<String> progress) {
        folder = runFolder;
        functions = used;
        remarks = progress;
    }

    /**
     * From now on, runs the clients and the question for the leader with this command, which enters
     * their network.
     */
    public void runInside(List<String> command, ClientHost where) {
        host = where;
        launcher = command;
        if (leader != null) {
            leader.runInside(command, where);
        }
    }

    /** Returns the ports of a node, besides the one for clients, that this machine must reach. */
    public Set<Integer> otherPorts() {
        return leader == null ? Set.of() : leader.ports();
    }

    /** From now on, reaches the ports of a node through these addresses. */
    public void published(String node, Map<Integer, InetSocketAddress> ports) throws IOException {
        if (leader != null) {
            leader.published(node, ports);
        }
    }

    /** Opens the clients. Their {@code awaitAnswers} also finds out how to ask for the status. */
    public SystemClients clients(Map<String, InetSocketAddress> nodes, Consumer<Completion> sink) {
        return new Clients(nodes, sink);
    }

    /**
     * Adds the clients' secrets to those of a run, and masks all of them in the clients' errors.
     */
    public void shareSecrets(Secrets ofRun) {
        secrets = ofRun;
        headers.values().forEach(secrets::add);
    }

    /** The client programs for operations, for the status and for administrative requests. */
    private final class Clients implements SystemClients, ClientSide {
        private final ClientLauncher starter;
        private final ClientPrograms programs;
        private final Map<String, InetSocketAddress> nodes;
        private final ClientStatus asking;
        private final ClientOperator operator;

        Clients(Map<String, InetSocketAddress> nodes, Consumer<Completion> sink) {
            this.starter = new ClientLauncher(host, client.inside(launcher), nodes, secrets);
            this.programs =
                    new ClientPrograms(
                            starter, folder.resolve("clients"), functions, sink, remarks);
            this.nodes = nodes;
            this.asking = new ClientStatus(starter, folder.resolve("clients/status"));
            this.operator =
                    new ClientOperator(
                            starter, folder.resolve("clients/admin"), programs.probes()::initOk);
        }

        @Override
        public void awaitAnswers(long timeoutMillis) throws IOException, InterruptedException {
            programs.awaitAnswers(timeoutMillis);
            if (programs.probes().mayHave("status") && asking.isAnswered()) {
                states = asking;
                return;
            }
            asking.close();
            // A client may crash on a request that it does not know. That is no news.
            FileTools.deleteTree(folder.resolve("clients/status"));
            if (leader != null) {
                leader.awaitLeader(nodes, LEADER_MILLIS);
            } else if (infersLeader && programs.routing().hasOneWriter()) {
                writes = programs.routing();
            }
        }

        @Override
        public boolean isProbing() {
            return programs.probes().isRunning();
        }

        @Override
        public Operator operator() {
            return operator;
        }

        @Override
        public boolean handlesTimeouts() {
            return programs.probes().initOk().path("kit").asBoolean(false);
        }

        @Override
        public long firstWriteMillis() {
            return programs.probes().firstWriteMillis();
        }

        @Override
        public Offer offer() {
            return programs.probes().offer();
        }

        @Override
        public void startFor(int concurrency) throws InterruptedException {
            programs.startFor(concurrency);
        }

        @Override
        public void invoke(Invocation invocation) {
            programs.invoke(invocation);
        }

        @Override
        public @Nullable String takeRawAnswer(long process) {
            return programs.takeRawAnswer(process);
        }

        @Override
        public void close() {
            states = null;
            writes = null;
            asking.close();
            operator.close();
            ClientDecoder own = decoder;
            if (own != null) {
                own.close();
            }
            programs.close();
        }

        @Override
        public void restarted(String node) {
            operator.endIdle();
            programs.restarted(node);
        }

        @Override
        public void leads(String node) {
            programs.routing().leads(node);
        }

        @Override
        public List<String> warnings() {
            return programs.warnings();
        }
    }

    /** Returns the status of a node that accepts connections. */
    public CompletableFuture<NodeStatus> status(
            HttpClient http, String node, InetSocketAddress address, long timeoutMillis) {
        ClientStatus asking = states;
        long patience = timeoutMillis * 3 / 4;
        if (asking != null) {
            return asking.ask(node, patience);
        }
        ClientRouting watched = writes;
        if (watched != null) {
            boolean leads = watched.lastWriter().equals(node);
            String role = leads ? "leader" : "follower";
            terms.see(node, role);
            return CompletableFuture.completedFuture(status(node, role, terms.of(node, leads)));
        }
        return leader == null
                ? CompletableFuture.completedFuture(status(node, "", 0))
                : leader.ask(http, node, address, patience)
                        .thenApply(answer -> status(node, answer.role(), answer.term()));
    }

    private static NodeStatus status(String node, String role, long term) {
        return new NodeStatus(
                node,
                true,
                role,
                term,
                role.equals("leader") ? node : null,
                0,
                0,
                0,
                List.of(),
                null,
                "{\"role\":\"" + role + "\"}",
                true);
    }

    /**
     * Returns the client's decoder for private encodings. Closing the clients ends it.
     *
     * <p>It runs in the clients' network, if they have one.
     */
    public PrivateEncoding decoder() {
        ClientDecoder own =
                new ClientDecoder(client.inside(launcher), folder.resolve("clients/decode"));
        decoder = own;
        return own;
    }

    /** Returns whether the user has told the lab how to find the leader. */
    public boolean isToldRoles() {
        return states != null || leader != null;
    }

    public boolean reportsRaftState() {
        return states != null;
    }

    public String whyNoLeader() {
        return leader == null && states == null && writes == null
                ? "faults that aim at the leader need --leader, or a client that answers 'status'"
                : "";
    }
}
