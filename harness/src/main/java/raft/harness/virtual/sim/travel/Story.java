package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultEffect;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rules;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.Steppable.NodeView;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.Steppable.Sort;
import raft.harness.virtual.sim.travel.Decision.Act;
import raft.harness.virtual.sim.travel.Moment.Change;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells how an event came about, in plain sentences. It follows the causes back to a request from
 * outside or to a timer that expired. If a timer expired because a node received no messages, the
 * story explains why none arrived.
 */
public final class Story {
    /** One sentence, without a full stop, and the event that it describes. */
    public record Line(Moment moment, String words) {
        /** Returns this line with the names of the clients instead of their processes. */
        public Line named(LongFunction<String> clientNames) {
            boolean isPlain = words.equals(moment.occurrence().what());
            return isPlain ? new Line(moment, moment.occurrence().what(clientNames)) : this;
        }
    }

    private final Travel travel;

    private Story(Travel travel) {
        this.travel = travel;
    }

    /**
     * Tells the story of an event.
     *
     * @param most maximum number of lines
     * @return newest first
     */
    public static List<Line> of(Travel travel, Moment last, int most) {
        Story story = new Story(travel);
        List<Line> lines = new ArrayList<>();
        boolean isElection = false;
        Moment link = last;
        while (link != null && lines.size() < most) {
            Sort sort = link.occurrence().sort();
            boolean isConsequence = sort == Sort.MESSAGE || sort == Sort.DISK;
            String words = story.words(link);
            if (words.isEmpty() && (lines.isEmpty() || !(isConsequence || sort == Sort.TIMER))) {
                words = link.occurrence().what();
            }
            if (!words.isEmpty()) {
                lines.add(new Line(link, words));
            }
            isElection |= isElection(link);
            boolean isHandover = link.occurrence().errand() == Steppable.Errand.HANDOVER;
            boolean isRetry = sort == Sort.TIMER && words.isEmpty() && isElection;
            link =
                    isRetry || (isConsequence && !isHandover)
                            ? travel.moment(link.occurrence().cause())
                            : null;
        }
        return lines;
    }

    /**
     * Tells how the last event came about, and how the newest leader was elected. Most violations
     * begin with a change of leader.
     */
    public static List<Line> ofViolation(Travel travel, int most) {
        List<Line> lines = new ArrayList<>();
        Moment last = travel.moment(travel.eventCount());
        if (last != null) {
            lines.addAll(of(travel, last, most));
            if (!travel.brokenRules().isEmpty()) {
                lines.addAll(new Story(travel).background(last, travel.brokenRules().getFirst()));
                lines.sort(Comparator.comparingLong(line -> -line.moment().number()));
            }
        }
        Moment elected = null;
        long newestTerm = 0;
        for (String node : travel.nodes()) {
            NodeView view = travel.world().view(node);
            if (view.role().equals("leader") && view.term() > newestTerm) {
                newestTerm = view.term();
                elected = travel.lastChange(node, "role");
            }
        }
        if (elected != null && lines.stream().noneMatch(isAbout(elected))) {
            lines.addAll(of(travel, elected, most));
        }
        return lines;
    }

    /**
     * Returns earlier events that matter for a broken rule, although they did not cause the last
     * event. For a wrong vote, these are the last changes to the logs of the voter and the
     * candidate. If a node forgot its term, vote or log in a restart, one event shows when it
     * stored that data, and another shows when it went down.
     */
    private List<Line> background(Moment last, Judgment broken) {
        List<Line> lines = new ArrayList<>();
        for (String node : travel.nodes()) {
            Occurrence event = last.occurrence();
            if (broken.rule().equals(Rules.UP_TO_DATE)
                    && (node.equals(event.node()) || node.equals(event.from()))) {
                changeBefore(last, node, "last").ifPresent(lines::add);
            } else if (last.restarts(node) && broken.node().equals(node)) {
                changeBefore(last, node, "state").ifPresent(lines::add);
                Stream.of("term", "votedFor", "last")
                        .filter(field -> change(last, node, field).isPresent())
                        .findFirst()
                        .flatMap(field -> changeBefore(last, node, field))
                        .ifPresent(lines::add);
            }
        }
        return lines;
    }

    /** Describes the last change of a node's field before an event. */
    private Optional<Line> changeBefore(Moment end, String node, String field) {
        for (Moment moment : travel.moments().subList(0, (int) end.number() - 1).reversed()) {
            Optional<Change> change = change(moment, node, field);
            if (change.isPresent()) {
                return Optional.of(new Line(moment, words(moment, change.get())));
            }
        }
        return Optional.empty();
    }

    private static Optional<Change> change(Moment moment, String node, String field) {
        return moment.changes().stream()
                .filter(change -> change.node().equals(node) && change.field().equals(field))
                .findFirst();
    }

    private static Predicate<Line> isAbout(Moment moment) {
        return line -> line.moment().number() == moment.number();
    }

    private static boolean isElection(Moment moment) {
        return moment.changes().stream()
                .anyMatch(change -> List.of("role", "votedFor").contains(change.field()));
    }

    /** Describes the most important change that an event caused, or returns "". */
    private String words(Moment moment) {
        boolean isVote =
                moment.changes().stream()
                        .anyMatch(change ->
                                change.field().equals("votedFor")
                                        && change.after().equals(moment.occurrence().from()));
        return Stream.of(
                        "state",
                        isVote ? "votedFor" : "role",
                        "votedFor",
                        "term",
                        "snapshot",
                        "last",
                        "commit")
                .flatMap(field ->
                        moment.changes().stream().filter(change -> change.field().equals(field)))
                // A new term clears the vote. Report the new term, not the cleared vote.
                .filter(change -> !change.after().equals("none"))
                .findFirst()
                .map(change -> words(moment, change))
                .orElse("");
    }

    private String words(Moment moment, Change change) {
        String node = change.node();
        String from = moment.occurrence().from();
        if (moment.restarts(node)) {
            return state(moment, new Change(node, "state", "down", "up"));
        }
        return switch (change.field()) {
            case "state" -> state(moment, change);
            case "role" -> role(moment, change);
            case "votedFor" -> node + " voted for " + change.after() + " in " + term(moment, node);
            case "term" ->
                    moment.occurrence().sort() == Sort.TIMER
                            ? node + " started the election of term " + change.after()
                            : node
                                    + " moved to term "
                                    + change.after()
                                    + (from == null ? "" : ", which it learned from " + from);
            case "snapshot" -> node + " has a snapshot of all entries up to " + change.after();
            case "last" ->
                    from == null
                            ? node + " added an entry to its log, now up to index " + change.after()
                            : node
                                    + " got entries from "
                                    + from
                                    + ", now up to index "
                                    + change.after();
            default -> node + " learned that entries up to " + change.after() + " are committed";
        };
    }

    /**
     * Describes a change of a node's process state, such as up or down. Names all nodes whose state
     * changed in the same way.
     */
    private static String state(Moment moment, Change change) {
        List<String> nodes =
                moment.changes().stream()
                        .filter(other ->
                                other.equals(
                                        new Change(
                                                other.node(),
                                                "state",
                                                change.before(),
                                                change.after())))
                        .map(Change::node)
                        .toList();
        return String.join(", ", nodes)
                + (moment.restarts(change.node())
                        ? " restarted"
                        : (nodes.size() == 1 ? " is " : " are ") + change.after());
    }

    private String role(Moment moment, Change change) {
        String node = change.node();
        String from = moment.occurrence().from();
        boolean isTimer = moment.occurrence().sort() == Sort.TIMER;
        return switch (change.after()) {
            case "leader" ->
                    node
                            + " won the election of "
                            + term(moment, node)
                            + (from == null
                                    ? ""
                                    : hasVoted(moment, from, node)
                                            ? " with the vote of " + from
                                            : " after a message from " + from);
            case "candidate" ->
                    node
                            + " started the election of "
                            + term(moment, node)
                            + (isTimer
                                    ? ": " + silence(moment, node)
                                    : moment.occurrence().errand() == Steppable.Errand.HANDOVER
                                            ? ", because " + from + " handed over its leadership"
                                            : from == null
                                                    ? ""
                                                    : ", because a majority would vote for it");
            case "pre-candidate" ->
                    node
                            + " asked whether it could win an election"
                            + (isTimer ? ": " + silence(moment, node) : "");
            default ->
                    change.before().equals("leader")
                            ? node
                                    + " stopped being the leader"
                                    + (isTimer
                                            ? ", because it could not reach a majority or could not"
                                                    + " write to its disk"
                                            : from == null
                                                    ? ""
                                                    : ", because of a message from " + from)
                            : node
                                    + " became a "
                                    + change.after()
                                    + (from == null ? "" : ", because of a message from " + from);
        };
    }

    /** Returns whether a node has reported its vote for the winner, in the winner's term. */
    private boolean hasVoted(Moment won, String voter, String winner) {
        return travel.moments().subList(0, (int) won.number()).stream()
                .filter(moment ->
                        change(moment, voter, "votedFor")
                                        .filter(vote -> vote.after().equals(winner))
                                        .isPresent()
                                || change(moment, voter, "term").isPresent())
                .anyMatch(moment ->
                        term(moment, voter).equals(term(won, winner))
                                && voteAt(moment, voter).equals(winner));
    }

    private String voteAt(Moment end, String voter) {
        return travel.moments().subList(0, (int) end.number()).reversed().stream()
                .flatMap(moment -> change(moment, voter, "votedFor").stream())
                .findFirst()
                .map(Change::after)
                .orElse("");
    }

    private String term(Moment moment, String node) {
        return "term " + travel.events().termAt(node, moment);
    }

    /** Explains why a node heard nothing from its leader until its timer expired. */
    private String silence(Moment moment, String node) {
        String leader = leaderBefore(moment, node);
        if (leader == null) {
            return "it knew no leader";
        }
        long heard = lastMessage(moment, leader, node);
        long now = moment.occurrence().timeNanos();
        String silence =
                "it had heard nothing from the leader "
                        + leader
                        + (heard < 0
                                ? ""
                                : String.format(Locale.ROOT, " since %.3f s", heard / 1e9));
        String reason = reason(leader, node, Math.max(0, heard), now);
        return silence + (reason.isEmpty() ? "" : ", because " + reason);
    }

    private static @Nullable String leaderBefore(Moment moment, String node) {
        return moment.changes().stream()
                .filter(change -> change.node().equals(node) && change.field().equals("leader"))
                .map(Change::before)
                .filter(before -> !before.equals("none"))
                .findFirst()
                .orElse(null);
    }

    /** Returns when {@code to} last heard from {@code from} before the given event, or -1. */
    private long lastMessage(Moment before, String from, String to) {
        for (long number = before.number() - 1; number > 0; number--) {
            Moment moment = travel.moment(number);
            if (moment != null
                    && from.equals(moment.occurrence().from())
                    && to.equals(moment.occurrence().node())) {
                return moment.occurrence().timeNanos();
            }
        }
        return -1;
    }

    /** Describes a fault that explains why {@code to} heard nothing, or returns "". */
    private String reason(String from, String to, long heardNanos, long nowNanos) {
        List<ActiveFault> active = new ArrayList<>();
        for (Decision decision : travel.decisions()) {
            if (decision.timeNanos() > nowNanos) {
                break;
            }
            switch (decision.act()) {
                case Act.Inject(ActiveFault fault) -> active.add(fault);
                case Act.Heal(ActiveFault fault) when decision.timeNanos() < heardNanos ->
                        active.remove(fault);
                case Act.HealAll() when decision.timeNanos() < heardNanos -> active.clear();
                default -> {}
            }
        }
        for (ActiveFault fault : active.reversed()) {
            FaultEffect effect = FaultEffect.of(fault.action());
            if (effect.cuts(from, to)) {
                return fault.kind() + " dropped " + from + "'s messages";
            }
            for (String node : List.of(from, to)) {
                if (!effect.holds(node).isEmpty()) {
                    return fault.kind() + " had " + effect.holds(node) + " " + node;
                }
            }
        }
        return "";
    }
}
