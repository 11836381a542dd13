package raft.shell.command;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

import raft.harness.cluster.NodeStatus;
import raft.shell.live.LiveCluster;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.view.Paint;

import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * A command of the lab's shell. It runs in a {@link Session}, and usually acts on the session's
 * cluster.
 */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class Verb implements Callable<Integer>, InSession {
    /** The words that can stand for nodes. */
    public static final List<String> ROLES = List.of("leader", "follower", "followers", "all");

    /** The help of a parameter that {@link #nodes(List)} reads. */
    protected static final String NODES = "nodes, or leader, follower, followers or all";

    private static final Duration LEADER_WAIT = Duration.ofSeconds(5);

    @Option(
            names = {"-o", "--output"},
            defaultValue = "text",
            paramLabel = "text|json",
            description = "format of the result (default: text)")
    protected OutputForm output = OutputForm.TEXT;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private @Nullable Session session;

    @Override
    public final void enter(Session entered) {
        session = entered;
    }

    protected final Session session() {
        if (session == null) {
            throw new IllegalStateException("the command was created without a session");
        }
        return session;
    }

    protected final LiveCluster cluster() {
        return session().cluster();
    }

    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    protected final Paint paint() {
        return Paint.of(session().isColour());
    }

    protected final int width() {
        return session().columns();
    }

    protected final boolean isJson() {
        return output == OutputForm.JSON;
    }

    protected final String name() {
        return spec.name();
    }

    /** Returns the command as the user typed it. */
    protected final String typed() {
        return String.join(" ", given().originalArgs());
    }

    /** Returns the options and parameters that the user gave. */
    protected final ParseResult given() {
        return spec.commandLine().getParseResult();
    }

    protected final void say(String line) {
        out().println(line);
        out().flush();
    }

    protected final void say(List<String> lines) {
        lines.forEach(out()::println);
        out().flush();
    }

    protected final void json(Object object) {
        say(JsonMapper.shared().writeValueAsString(object));
    }

    protected static void requireAtLeast(String option, long value, long min) {
        if (value < min) {
            throw new UsageException(option + " must be at least " + min + ", not " + value);
        }
    }

    /** Like {@link #nodes(List)}, for one word. */
    protected final List<String> nodes(String words) throws InterruptedException {
        return nodes(List.of(words));
    }

    /**
     * Reads names of nodes and {@link #ROLES}, separated by commas or spaces. Each node must exist
     * and may occur only once.
     */
    protected final List<String> nodes(List<String> arguments) throws InterruptedException {
        List<String> words = List.of(String.join(" ", arguments).split(" *, *| +", -1));
        List<String> named = new ArrayList<>();
        for (String word : words) {
            for (String node : meant(word, words, named)) {
                if (named.contains(node)) {
                    throw new UsageException("you named " + node + " twice");
                }
                named.add(node);
            }
        }
        return named;
    }

    /** Returns whether {@link #nodes(List)} knows the first name in this word. */
    protected final boolean beginsWithNode(String word) {
        String first = word.split(",", -1)[0];
        return ROLES.contains(first) || cluster().nodes().contains(first);
    }

    private List<String> meant(String word, List<String> words, List<String> taken)
            throws InterruptedException {
        if (word.equals("leader")) {
            return List.of(leader());
        }
        if (!ROLES.contains(word) || cluster().nodes().contains(word)) {
            return List.of(session().node(word));
        }
        if (word.equals("all")) {
            return cluster().nodes();
        }
        List<String> free = new ArrayList<>(followers());
        free.removeAll(words);
        free.removeAll(taken);
        if (free.isEmpty()) {
            throw new UsageException("no further follower answers; 'status' shows the nodes");
        }
        return word.equals("follower") ? List.of(free.getFirst()) : free;
    }

    /** Returns the nodes that answer and do not lead. Candidates come last. */
    private List<String> followers() throws InterruptedException {
        if (!cluster().whyNoLeader().isEmpty() && cluster().leader() == null) {
            throw new UsageException(
                    "the roles are unknown, so name a node; " + cluster().whyNoLeader());
        }
        // The last known status may be older than the user's last fault.
        return cluster().statuses().stream()
                .filter(node -> node.reachable() && !node.isLeader())
                .sorted(Comparator.comparing(node -> node.role().endsWith("candidate")))
                .map(NodeStatus::node)
                .toList();
    }

    protected final String node(String word) throws InterruptedException {
        List<String> named = nodes(word);
        if (named.size() != 1) {
            throw new UsageException("name one node, not " + named.size());
        }
        return named.getFirst();
    }

    /**
     * Returns the leader. If no leader is known, waits up to five seconds for one. Does not wait in
     * a simulation, because waiting could advance simulated time.
     */
    protected final String leader() throws InterruptedException {
        LiveCluster up = cluster();
        if (up.leader() == null && !up.isSimulated() && !up.whyNoLeader().isEmpty()) {
            throw new UsageException("the leader is unknown, so name a node; " + up.whyNoLeader());
        }
        if (up.leader() == null && !up.isSimulated()) {
            up.await(nodes -> LiveCluster.leaderOf(nodes) != null, LEADER_WAIT);
        }
        NodeStatus leader = up.leader();
        if (leader == null) {
            throw new UsageException("there is no leader; run 'wait leader', then try again");
        }
        return leader.node();
    }

    protected static String millis(long nanos) {
        return String.format(Locale.ROOT, nanos < 10_000_000 ? "%.1f ms" : "%.0f ms", nanos / 1e6);
    }
}
