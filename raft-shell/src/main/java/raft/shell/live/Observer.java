package raft.shell.live;

import raft.harness.cluster.NodeStatus;
import raft.harness.virtual.sim.travel.Moment;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.live.News.Topic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Compares the status of each node with its previous status, and reports the changes.
 *
 * <p>A node is reported as not answering only after it fails to answer twice in a row. On a busy
 * machine, one answer may be late. Not thread-safe.
 */
final class Observer {
    private static final int SILENT_AFTER = 2;

    private final Map<String, NodeStatus> known = new HashMap<>();
    private final Map<String, Integer> missedCount = new HashMap<>();
    private String rivals = "";

    /** Returns one line per change since the last call. */
    List<News> news(List<NodeStatus> seen) {
        List<News> lines = new ArrayList<>();
        for (NodeStatus now : seen) {
            NodeStatus was = known.get(now.node());
            if (!now.reachable()) {
                int missed = missedCount.merge(now.node(), 1, Integer::sum);
                if (missed == SILENT_AFTER && was != null) {
                    lines.add(new News(Topic.OUTAGE, now.node() + " does not answer"));
                    known.remove(now.node());
                }
                continue;
            }
            int missed = missedCount.getOrDefault(now.node(), 0);
            missedCount.put(now.node(), 0);
            known.put(now.node(), now);
            if (was == null) {
                if (missed >= SILENT_AFTER) {
                    lines.add(
                            News.plain(
                                    now.node()
                                            + " answers again as "
                                            + now.role()
                                            + " in term "
                                            + now.term()));
                }
            } else if (!was.role().equals(now.role())
                    || (now.isLeader() && was.term() != now.term())) {
                lines.add(role(now.node(), was.role(), now.role(), now.term()));
            }
        }
        Map<String, Long> leaders = new TreeMap<>();
        seen.stream().filter(NodeStatus::isLeader).forEach(n -> leaders.put(n.node(), n.term()));
        lines.addAll(rivals(leaders));
        return lines;
    }

    /** Returns one line per change in the event that a simulated cluster has just run. */
    List<News> news(Moment moment, Travel travel) {
        List<News> lines = new ArrayList<>();
        for (Moment.Change change : moment.changes()) {
            String node = change.node();
            if (moment.restarts(node)) {
                // A restart resets the node's role. Do not announce that as stepping down.
                if (change.field().equals("state")) {
                    lines.add(News.plain(node + " restarted"));
                }
            } else if (change.field().equals("role")
                    && !change.after().equals("none")
                    && !change.before().equals("none")) {
                long term = travel.world().view(node).term();
                lines.add(role(node, change.before(), change.after(), term));
                lines.addAll(rivals(leaders(travel)));
            } else if (change.field().equals("state")) {
                Topic topic = change.after().equals("down") ? Topic.OUTAGE : Topic.OTHER;
                lines.add(new News(topic, node + " is " + change.after()));
            }
        }
        return lines;
    }

    private static Map<String, Long> leaders(Travel travel) {
        Map<String, Long> leaders = new TreeMap<>();
        for (String node : travel.nodes()) {
            var view = travel.world().view(node);
            if (view.role().equals("leader")) {
                leaders.put(node, view.term());
            }
        }
        return leaders;
    }

    /**
     * Returns a line if several nodes claim to be leader, unless the previous call saw the same
     * claims. Such claims can be so brief that a user would miss them in 'status'.
     *
     * @param leaders the term of each node that claims to be leader
     */
    private List<News> rivals(Map<String, Long> leaders) {
        String now =
                leaders.size() < 2
                        ? ""
                        : leaders.entrySet().stream()
                                .map(one ->
                                        one.getKey()
                                                + " says "
                                                + one.getKey()
                                                + " (term "
                                                + one.getValue()
                                                + ")")
                                .collect(Collectors.joining("; "));
        boolean isNews = !now.isEmpty() && !now.equals(rivals);
        rivals = now;
        return isNews
                ? List.of(new News(Topic.RIVALS, "the nodes disagree about the leader: " + now))
                : List.of();
    }

    /** Describes a change of role in one line. */
    private static News role(String node, String before, String role, long term) {
        return switch (role) {
            case "leader" -> new News(Topic.NEW_LEADER, node + " became leader in term " + term);
            case "candidate" ->
                    new News(Topic.ELECTION, node + " started an election in term " + term);
            case "pre-candidate" ->
                    new News(
                            Topic.ELECTION,
                            node + " hears no leader and asks if it could win an election");
            default ->
                    before.equals("leader")
                            ? News.plain(node + " stepped down and is follower in term " + term)
                            : News.plain(node + " became follower in term " + term);
        };
    }
}
