package raft.harness.faults;

import raft.harness.faults.Parameter.Unit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Selects the nodes that a fault hits. It holds the members of the cluster in the order of
 * selection: first the voters, then the other members. The {@link Target} decides which voter comes
 * first. All methods are pure.
 *
 * @param order voters, then the other members
 * @param voterCount at least 1
 * @param leader the first node if no leader is known
 */
record FaultTargets(List<String> order, int voterCount, String leader) {
    static final Parameter JUMP =
            Parameter.of(
                    "offsetMillis",
                    "Size of the jump. A negative value turns the clock back.",
                    Unit.MILLISECONDS,
                    -86_400_000L,
                    86_400_000L,
                    // Jumps in both directions, from 11 ms to 288 s on a logarithmic scale.
                    -4_100,
                    11,
                    -11,
                    150,
                    -150,
                    1_700,
                    -1_700,
                    16_000,
                    -16_000,
                    288_000,
                    -288_000);
    static final Parameter STROBE =
            Parameter.of(
                    "offsetMillis",
                    "Size of the jump, which is made and undone in turns. A negative value"
                            + " turns the clock back.",
                    Unit.MILLISECONDS,
                    -86_400_000L,
                    86_400_000L,
                    5_000,
                    500,
                    -2_000,
                    60_000);
    static final Parameter LOSS =
            Parameter.of(
                    "percent",
                    "Share of the packets that are lost.",
                    Unit.PERCENT,
                    1,
                    100,
                    20,
                    5,
                    40);
    static final Parameter RATE =
            Parameter.of(
                    "kbitPerSecond",
                    "Bandwidth of each affected link.",
                    Unit.KILOBITS_PER_SECOND,
                    8,
                    1_000_000,
                    256,
                    64,
                    1_024);
    static final Parameter DELAY =
            Parameter.of(
                    "delayMillis",
                    "Average delay. Each packet's delay differs from it by up to half.",
                    Unit.MILLISECONDS,
                    1,
                    60_000,
                    50,
                    10,
                    200);
    static final Parameter DUPLICATED =
            Parameter.of(
                    "percent",
                    "Share of the packets that arrive twice.",
                    Unit.PERCENT,
                    1,
                    100,
                    20,
                    5,
                    50);
    static final Parameter REORDERED =
            Parameter.of(
                    "percent",
                    "Share of the packets that are delayed.",
                    Unit.PERCENT,
                    1,
                    100,
                    20,
                    5,
                    50);
    static final Parameter SYNC =
            Parameter.of(
                    "syncMillis",
                    "Extra time that each sync takes.",
                    Unit.MILLISECONDS,
                    1,
                    60_000,
                    100,
                    20,
                    400);
    static final Parameter SELECTION =
            Parameter.of(
                    "selection",
                    "0 holds all messages back, and 1 drops them all. A larger number is a"
                            + " seed, which decides for each sender and type of message whether the"
                            + " messages pass, are held back, are dropped, or arrive again when the"
                            + " fault ends.",
                    Unit.NONE,
                    0,
                    1_000_000,
                    0,
                    1);
    static final Parameter CATCH =
            Parameter.of(
                    "catchMillis",
                    "Messages are held back if they are sent within this time after the"
                            + " fault starts.",
                    Unit.MILLISECONDS,
                    1,
                    60_000,
                    150,
                    20,
                    20,
                    60,
                    250);

    static final Parameter CPU =
            Parameter.of(
                    "percent",
                    "Share of one core that a node may use. If a Compose service's own"
                            + " limit is not above that, the node gets this share of its limit.",
                    Unit.PERCENT,
                    1,
                    100,
                    20,
                    5,
                    50);

    private static final long STROBE_PERIOD_MILLIS = 2_000;

    static FaultTargets of(List<String> drawn, View view, Target target) {
        List<String> voters = new ArrayList<>(drawn);
        voters.retainAll(view.voters());
        if (voters.isEmpty()) {
            voters = new ArrayList<>(drawn);
        }
        voters.sort(target.order(view));
        List<String> order = new ArrayList<>(voters);
        drawn.stream().filter(node -> !order.contains(node)).forEach(order::add);
        return new FaultTargets(
                List.copyOf(order),
                voters.size(),
                Objects.requireNonNullElse(view.leader(), order.getFirst()));
    }

    FaultTargets sorted(Comparator<String> preference) {
        return new FaultTargets(order.stream().sorted(preference).toList(), voterCount, leader);
    }

    FaultAction ask(FaultAction.AdminRequest.Change change) {
        return new FaultAction.AdminRequest(change, leader, one());
    }

    int minority() {
        return Math.max(1, (voterCount - 1) / 2);
    }

    int majority() {
        return voterCount / 2 + 1;
    }

    List<String> some(int count) {
        return order.subList(0, count);
    }

    List<String> voters() {
        return some(voterCount);
    }

    String one() {
        return order.getFirst();
    }

    /** Returns the second voter, or the first if there is only one. */
    String second() {
        return order.get(Math.min(1, voterCount - 1));
    }

    List<String> first() {
        return order.subList(0, 1);
    }

    List<String> rest() {
        return order.subList(1, order.size());
    }

    FaultAction cut(List<String> from, List<String> to) {
        return new FaultAction.Cut(links(from, to));
    }

    FaultAction split(int firstSideCount) {
        return new FaultAction.Cut(between(firstSideCount));
    }

    private List<Link> between(int firstSideCount) {
        List<String> one = order.subList(0, firstSideCount);
        List<String> other = order.subList(firstSideCount, order.size());
        List<Link> both = new ArrayList<>(links(one, other));
        both.addAll(links(other, one));
        return both;
    }

    FaultAction majorityEachAlone() {
        List<String> alone = some(majority());
        return new FaultAction.Cut(
                allLinks().stream()
                        .filter(link -> alone.contains(link.from()) || alone.contains(link.to()))
                        .toList());
    }

    /**
     * Arranges the voters in a ring. Each voter hears only its nearest neighbours, just enough to
     * form a majority with them. If it needs an odd number of neighbours, it hears one more on one
     * side, so some links are cut in only one direction.
     */
    FaultAction ring() {
        List<Link> cut = new ArrayList<>();
        for (int receiver = 0; receiver < voterCount; receiver++) {
            for (int ahead = majority(); ahead < voterCount; ahead++) {
                int first = receiver - (majority() - 1) / 2;
                int sender = Math.floorMod(first + ahead, voterCount);
                cut.add(new Link(order.get(sender), order.get(receiver)));
            }
        }
        return new FaultAction.Cut(cut);
    }

    /**
     * Connects two halves only through the last node of the order. That node is a non-voting member
     * if there is one.
     */
    FaultAction bridge() {
        List<String> sides = order.subList(0, order.size() - 1);
        List<String> one = sides.subList(0, sides.size() / 2);
        List<String> other = sides.subList(sides.size() / 2, sides.size());
        List<Link> both = new ArrayList<>(links(one, other));
        both.addAll(links(other, one));
        return new FaultAction.Cut(both);
    }

    FaultAction oneWay() {
        int half = voterCount / 2;
        return cut(order.subList(0, half), order.subList(half, order.size()));
    }

    FaultAction oneLink() {
        return new FaultAction.Cut(firstLink());
    }

    FaultAction flapping(long periodMillis) {
        return new FaultAction.Flap(between(1), periodMillis);
    }

    FaultAction strobe(long offsetMillis) {
        return new FaultAction.ClockStrobe(first(), offsetMillis, STROBE_PERIOD_MILLIS);
    }

    /**
     * Makes the first non-voting member a voter. If all members vote, adds a new node with the next
     * free number.
     */
    FaultAction grow() {
        if (voterCount < order.size()) {
            return new FaultAction.AddVoter(order.get(voterCount));
        }
        int highest =
                order.stream()
                        .map(name -> name.replaceAll("\\D", ""))
                        .filter(digits -> !digits.isEmpty() && digits.length() < 9)
                        .mapToInt(Integer::parseInt)
                        .max()
                        .orElse(order.size());
        return new FaultAction.AddVoter("n" + (highest + 1));
    }

    List<Link> allLinks() {
        return links(order, order);
    }

    /** Returns all links from and to the first node. */
    List<Link> linksOfFirst() {
        return between(1);
    }

    /** Holds back all messages to the first node. */
    FaultAction deaf() {
        return new FaultAction.PacketHold(
                links(rest(), first()), FaultAction.PacketHold.ALL_BUT_HANDSHAKES);
    }

    /** Holds back what a short time brings on these links. */
    FaultAction late(List<String> from, List<String> to, long catchMillis) {
        return new FaultAction.PacketHold(links(from, to), 0, Math.toIntExact(catchMillis));
    }

    /** Returns the link between the first two nodes, in both directions. */
    List<Link> firstLink() {
        List<String> two = order.subList(0, Math.min(2, order.size()));
        return links(two, two);
    }

    private static List<Link> links(List<String> from, List<String> to) {
        return from.stream()
                .flatMap(sender ->
                        to.stream()
                                .filter(receiver -> !receiver.equals(sender))
                                .map(receiver -> new Link(sender, receiver)))
                .toList();
    }

    static BiFunction<FaultTargets, Long, FaultAction> lossOn(
            Function<FaultTargets, List<Link>> where) {
        return (faultTargets, number) ->
                new FaultAction.PacketLoss(where.apply(faultTargets), Math.toIntExact(number));
    }

    static BiFunction<FaultTargets, Long, FaultAction> rateOn(
            Function<FaultTargets, List<Link>> where) {
        return (faultTargets, number) ->
                new FaultAction.PacketRate(where.apply(faultTargets), Math.toIntExact(number));
    }

    /** The jitter is half the delay, so that packets sometimes overtake each other. */
    static BiFunction<FaultTargets, Long, FaultAction> delayOn(
            Function<FaultTargets, List<Link>> where) {
        return (faultTargets, number) ->
                new FaultAction.PacketDelay(
                        where.apply(faultTargets),
                        Math.toIntExact(number),
                        Math.toIntExact(number / 2));
    }
}
