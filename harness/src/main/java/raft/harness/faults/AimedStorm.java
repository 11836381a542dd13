package raft.harness.faults;

import static raft.harness.faults.FaultKind.CLOCK_DRIFT;
import static raft.harness.faults.FaultKind.CLOCK_JUMP;
import static raft.harness.faults.FaultKind.DISK_LOST_WRITES;
import static raft.harness.faults.FaultKind.DISK_LOST_WRITES_ALL;
import static raft.harness.faults.FaultKind.DISK_SLOW;
import static raft.harness.faults.FaultKind.KILL_ALL;
import static raft.harness.faults.FaultKind.KILL_MAJORITY;
import static raft.harness.faults.FaultKind.KILL_ONE;
import static raft.harness.faults.FaultKind.PACKETS_DELAY;
import static raft.harness.faults.FaultKind.PACKETS_DUPLICATE;
import static raft.harness.faults.FaultKind.PACKETS_HOLD;
import static raft.harness.faults.FaultKind.PACKETS_LATE_IN;
import static raft.harness.faults.FaultKind.PACKETS_LATE_OUT;
import static raft.harness.faults.FaultKind.PACKETS_LOSS;
import static raft.harness.faults.FaultKind.PACKETS_REORDER;
import static raft.harness.faults.FaultKind.PARTITION_BARE_MAJORITY;
import static raft.harness.faults.FaultKind.PARTITION_LEADER_DEAF;
import static raft.harness.faults.FaultKind.PARTITION_LEADER_MUTE;
import static raft.harness.faults.FaultKind.PARTITION_LINK;
import static raft.harness.faults.FaultKind.PARTITION_MAJORITY;
import static raft.harness.faults.FaultKind.PARTITION_MINORITY;
import static raft.harness.faults.FaultKind.PARTITION_ONE;
import static raft.harness.faults.FaultKind.PAUSE_MAJORITY;
import static raft.harness.faults.FaultKind.PAUSE_ONE;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Plans a storm for nodes in real time. Unlike in a {@link Storm}, its faults strike at single
 * messages, and its times follow the program's own timers.
 */
public final class AimedStorm {
    /** One idea for trouble, in a few faults. */
    public enum Episode {
        /** Leaders are deposed before they can replicate anything. */
        CHASE(false),
        /** A leader is cut off while an entry has reached only a minority. */
        MINORITY(true),
        /**
         * A leader is cut off right after a commit, and its successor's first messages are late.
         */
        HANDOVER(true),
        /** A leader's entries reach a minority and are overwritten. Then it may lead again. */
        COMEBACK(true),
        /** A leader collects many entries while nobody can commit. */
        BACKLOG(false),
        /** A node is hit right after one of its messages. */
        AMBUSH(true),
        /** A voter restarts, and another candidate asks it in the same term. */
        SECOND_VOTE(true),
        /** A follower loses power right after its answer, while its syncs are slow. */
        SLOW_SYNC(true),
        /** Votes arrive in a later election. */
        LATE_VOTES(true),
        /** A leader gets old answers when it leads again. */
        LATE_ANSWERS(false),
        /** Old requests of a leader arrive after newer ones. */
        LATE_REQUESTS(false),
        /** A node returns with an old log, and an election follows. */
        STRAGGLER(false),
        /** An old leader keeps its clients while its successor takes writes. */
        USURPER(false),
        /** All nodes stand for election at once. */
        CROWD(false),
        /** Several nodes end together. */
        BLACKOUT(false),
        /** Faults that aim at nothing. */
        SCATTER(false),
        /** A bare majority must take a write. */
        BARE_MAJORITY(true),
        /** The same, while one of its logs is the longest and another one the newest. */
        DEADLOCK(true);

        private final boolean needsRaft;

        Episode(boolean needsRaft) {
            this.needsRaft = needsRaft;
        }
    }

    /**
     * The cluster for which a storm is planned.
     *
     * @param possible the kinds that the storm may use
     * @param electionMillis how long the nodes need to replace a leader
     * @param isRaft whether the lab reads Raft in the messages, so that faults can wait for them
     * @param knowsLeader whether faults can aim at the leader
     */
    public record Ground(
            List<String> members,
            Set<FaultKind> possible,
            long electionMillis,
            boolean isRaft,
            boolean knowsLeader) {

        /** Returns the episodes that work here. */
        public List<Episode> episodes() {
            if (members.size() < 3 || !knowsLeader) {
                return List.of(Episode.SCATTER, Episode.BLACKOUT, Episode.CROWD);
            }
            return Stream.of(Episode.values()).filter(one -> isRaft || !one.needsRaft).toList();
        }
    }

    /** The faults that go on beside others. */
    private static final List<FaultKind> WEATHER =
            List.of(
                    PACKETS_HOLD,
                    PACKETS_DUPLICATE,
                    PACKETS_LOSS,
                    PACKETS_DELAY,
                    PACKETS_REORDER,
                    PARTITION_LINK,
                    CLOCK_DRIFT,
                    CLOCK_JUMP);

    /** Restarts cost the most time, so these are rare. */
    private static final List<FaultKind> DEPOSING =
            List.of(
                    PARTITION_ONE,
                    PARTITION_ONE,
                    PARTITION_ONE,
                    PARTITION_MINORITY,
                    PARTITION_MINORITY,
                    PARTITION_LEADER_MUTE,
                    PAUSE_ONE,
                    KILL_ONE);

    private static final List<FaultKind> CUTS = List.of(PARTITION_ONE, PARTITION_MINORITY);
    private static final List<FaultKind> ENDS = List.of(KILL_ONE, DISK_LOST_WRITES);
    private static final List<FaultKind> BLACKOUTS =
            List.of(KILL_MAJORITY, KILL_ALL, DISK_LOST_WRITES_ALL, DISK_LOST_WRITES_ALL);

    private static final List<FaultKind> ANYTHING =
            Stream.of(DEPOSING, ENDS, List.of(PARTITION_MAJORITY, PARTITION_LEADER_DEAF))
                    .flatMap(List::stream)
                    .toList();

    /** Every kind that such a storm may plan. */
    public static final Set<FaultKind> KINDS =
            Set.copyOf(
                    Stream.of(
                                    ANYTHING,
                                    WEATHER,
                                    BLACKOUTS,
                                    List.of(
                                            PACKETS_LATE_IN,
                                            PACKETS_LATE_OUT,
                                            PAUSE_MAJORITY,
                                            DISK_SLOW,
                                            PARTITION_BARE_MAJORITY))
                            .flatMap(List::stream)
                            .toList());

    private static final Trigger ELECTED = new Trigger.LeaderElected();
    private static final Trigger WRITTEN = new Trigger.WriteAcknowledged();

    /** No episode takes fewer elections. */
    private static final int EPISODE_ELECTIONS_MIN = 2;

    private final Random random;
    private final Ground ground;
    private final Chain chain;
    private boolean hadBlackout;

    private AimedStorm(long seed, Ground ground) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.ground = ground;
        this.chain = new Chain(random, ground.members, ground.electionMillis);
    }

    /** Plans these episodes, with a rest after each. */
    public static FaultPlan of(long seed, Ground ground, List<Episode> episodes) {
        AimedStorm storm = new AimedStorm(seed, ground);
        episodes.forEach(storm::play);
        return storm.chain.plan();
    }

    /** Plans a single test. It begins with the episode that has found the most bugs. */
    public static FaultPlan test(long seed, Ground ground, long runMillis) {
        Random random = new Random(seed);
        List<Episode> possible = ground.episodes();
        List<Episode> episodes = new ArrayList<>(possible);
        episodes.retainAll(List.of(Episode.USURPER));
        while (episodes.size() <= runMillis / ground.electionMillis / EPISODE_ELECTIONS_MIN) {
            episodes.add(possible.get(random.nextInt(possible.size())));
        }
        return of(seed, ground, episodes);
    }

    private void play(Episode episode) {
        switch (episode) {
            case CHASE -> chase(2 + random.nextInt(3));
            case MINORITY -> minority();
            case HANDOVER -> handover();
            case COMEBACK -> comeback();
            case BACKLOG -> backlog();
            case AMBUSH -> ambush();
            case SECOND_VOTE -> secondVote();
            case SLOW_SYNC -> slowSync();
            case LATE_VOTES -> lateVotes();
            case LATE_ANSWERS -> lateAnswers();
            case LATE_REQUESTS -> lateRequests();
            case STRAGGLER -> straggler();
            case USURPER -> usurper();
            case CROWD -> crowd();
            case BLACKOUT -> blackout();
            case SCATTER -> scatter();
            case BARE_MAJORITY -> bareMajority(oneOf(Target.LEADER, Target.ANY));
            case DEADLOCK -> deadlock();
        }
        chain.rest();
    }

    /** Each leader returns when its successor is elected. */
    private void chase(int count) {
        for (int left = count; left > 0; left--) {
            depose(pick(DEPOSING));
            if (left > 1 && random.nextInt(3) == 0) {
                hear(oneOf(Cue.ENTRIES, Cue.ACKNOWLEDGEMENT, Cue.REJECTION, Cue.COMMIT));
            }
        }
    }

    private void depose(@Nullable FaultKind kind) {
        chain.fault(kind, Target.LEADER, 0, ELECTED);
    }

    private void minority() {
        hear(Cue.ENTRIES);
        chain.fault(pick(CUTS), Target.SENDER, 0, ELECTED);
        chase(random.nextInt(3));
    }

    private void handover() {
        for (int left = 2; left > 0; left--) {
            hear(Cue.ACKNOWLEDGEMENT);
            chain.fault(pick(List.of(PARTITION_LEADER_MUTE)), Target.LEADER, 0, ELECTED);
            FaultKind late = pick(List.of(PACKETS_LATE_OUT, PACKETS_LATE_OUT, PACKETS_LATE_IN));
            chain.fault(late, Target.LEADER, between(0.5, 1.2), Trigger.TIME);
        }
    }

    private void comeback() {
        FaultKind cut = pick(List.of(PARTITION_MINORITY));
        for (int left = 3; left > 0; left--) {
            depose(cut);
            hear(oneOf(Cue.ACKNOWLEDGEMENT, Cue.COMMIT));
            depose(pick(List.of(PARTITION_ONE)));
        }
        depose(cut);
    }

    private void backlog() {
        FaultKind minority = pick(List.of(PARTITION_MINORITY));
        boolean isSmall = ground.members.size() < 5;
        double length = isSmall ? between(8, 16) : between(4, 10);
        int cut = chain.begin(minority, Target.LEADER, length);
        int other = chain.begin(pick(List.of(PARTITION_ONE)), Target.REJOINED_LAST, length);
        if (isSmall) {
            // The longest log wins the next election, and its entries are of an earlier term.
            chain.end(cut);
            chain.await(ELECTED);
            chain.end(other);
            return;
        }
        // The entries are overwritten, and their leader may lead again with a shorter log.
        chain.end(other);
        chain.await(ELECTED);
        chain.end(cut);
        chain.idle(0.3);
        for (int left = 6; left > 0; left--) {
            depose(minority);
        }
    }

    private void ambush() {
        Cue cue = oneOf(Cue.values());
        cue = cue == Cue.SNAPSHOT ? Cue.ACKNOWLEDGEMENT : cue;
        boolean isOfCalm = cue == Cue.ENTRIES || cue == Cue.ACKNOWLEDGEMENT || cue == Cue.COMMIT;
        int cut = isOfCalm ? 0 : chain.begin(pick(CUTS), Target.LEADER, 0);
        if (cue == Cue.REJECTION) {
            chain.await(ELECTED);
            chain.end(cut);
            cut = 0;
        }
        hear(cue);
        chain.fault(
                pick(random.nextBoolean() ? ENDS : ANYTHING),
                random.nextInt(3) > 0 ? Target.SENDER : Target.RECEIVER,
                random.nextBoolean() ? 0 : between(0.3, 1.5),
                Trigger.TIME);
        chain.end(cut);
        chase(random.nextInt(2));
    }

    /**
     * A follower sleeps through an election. When it wakes, its timer has expired, and it stands in
     * the term in which the voter has voted.
     */
    private void secondVote() {
        FaultKind pause = pick(List.of(PAUSE_ONE));
        boolean isLarge = ground.members.size() >= 5;
        int leader = chain.begin(pick(List.of(KILL_ONE)), Target.LEADER, 0);
        if (leader == 0) {
            chase(2);
            return;
        }
        int sleep = chain.begin(pause, Target.REJOINED_LAST, 0);
        int cut = chain.begin(pick(List.of(PARTITION_ONE)), Target.AWAY_LAST, 0);
        // No term may pass while a node starts.
        int others =
                chain.begin(
                        isLarge ? pick(List.of(PAUSE_MAJORITY)) : pause, Target.REJOINED_LAST, 0);
        chain.end(leader);
        chain.release(others);
        hear(Cue.VOTE);
        int winner = chain.begin(pick(List.of(PARTITION_ONE)), Target.RECEIVER, 0);
        int voter = chain.begin(pick(ENDS), Target.SENDER, 0);
        chain.end(voter);
        chain.end(cut);
        chain.end(sleep);
        chain.idle(0.7);
        chain.end(winner);
    }

    private void slowSync() {
        FaultKind power = pick(List.of(DISK_LOST_WRITES));
        if (power == null) {
            ambush();
            return;
        }
        int slow = chain.begin(pick(List.of(DISK_SLOW)), Target.NOT_LEADER, 0);
        hear(Cue.ACKNOWLEDGEMENT);
        int loss = chain.begin(power, Target.SENDER, 0);
        chain.end(slow);
        chain.end(loss);
        chase(1);
    }

    private void lateVotes() {
        int cut = chain.begin(pick(List.of(PARTITION_ONE)), Target.LEADER, 0);
        hear(Cue.VOTE_REQUEST);
        int late = chain.begin(pick(List.of(PACKETS_LATE_IN)), Target.SENDER, 0);
        hear(Cue.VOTE);
        int mute = chain.begin(pick(List.of(PARTITION_LEADER_MUTE)), Target.RECEIVER, 0);
        int others = chain.begin(pick(List.of(PARTITION_LEADER_MUTE)), Target.SENDER, 0);
        // A candidate may give up on its requests soon after its next election has begun.
        if (random.nextBoolean()) {
            hear(Cue.VOTE_REQUEST);
        } else {
            chain.idle(between(1, 1.5));
        }
        chain.end(late);
        chain.idle(0.3);
        chain.end(others);
        chain.end(mute);
        chain.end(cut);
    }

    private void lateAnswers() {
        int late = chain.begin(pick(List.of(PACKETS_LATE_IN)), Target.LEADER, 0);
        chain.idle(between(0, 0.5));
        chase(2 + random.nextInt(2));
        if (random.nextBoolean()) {
            int cut = chain.begin(pick(List.of(PARTITION_LEADER_MUTE)), Target.LEADER, 0);
            chain.idle(between(0.1, 0.6));
            chain.end(late);
            chain.await(ELECTED);
            chain.end(cut);
        } else {
            chain.end(late);
        }
    }

    private void lateRequests() {
        int late = chain.begin(pick(List.of(PACKETS_LATE_OUT)), Target.LEADER, 0);
        chain.idle(between(0.5, 1.5));
        chase(random.nextInt(2));
        chain.end(late);
        chain.idle(between(0, 0.2));
        chase(random.nextInt(2));
    }

    private void straggler() {
        int absence =
                chain.begin(
                        pick(List.of(PARTITION_ONE, PARTITION_ONE, PAUSE_ONE, KILL_ONE)),
                        oneOf(Target.LEADER, Target.NOT_LEADER),
                        0);
        chain.idle(between(0.5, 2.5));
        if (random.nextBoolean()) {
            chain.fault(pick(CUTS), Target.LEADER, between(0.8, 1.5), Trigger.TIME);
            chain.await(WRITTEN);
        }
        chain.end(absence);
        if (random.nextBoolean()) {
            chase(1 + random.nextInt(2));
        } else {
            bareMajority(Target.LEADER);
        }
    }

    private void usurper() {
        int cut =
                chain.begin(
                        pick(List.of(PARTITION_ONE, PARTITION_ONE, PARTITION_MINORITY, PAUSE_ONE)),
                        Target.LEADER,
                        between(1.5, 3));
        chain.await(new Trigger.After(WRITTEN, ELECTED));
        chain.end(cut);
        // The old leader may now hold a wrong state, which only its own clients can see.
        chase(random.nextInt(2));
    }

    private void crowd() {
        weather();
        chain.fault(pick(List.of(PARTITION_MAJORITY)), Target.ANY, between(0.7, 2), Trigger.TIME);
        weather();
        chain.fault(pick(List.of(PARTITION_LINK)), Target.ANY, between(0.5, 2), Trigger.TIME);
    }

    private void blackout() {
        if (random.nextBoolean()) {
            hear(oneOf(Cue.ACKNOWLEDGEMENT, Cue.COMMIT));
        }
        // The first blackout is the hardest one.
        FaultKind power = hadBlackout ? null : pick(List.of(DISK_LOST_WRITES_ALL));
        hadBlackout = true;
        chain.fault(power == null ? pick(BLACKOUTS) : power, Target.ANY, 0, Trigger.TIME);
    }

    private void scatter() {
        for (int left = 2 + random.nextInt(3); left > 0; left--) {
            if (random.nextBoolean()) {
                weather();
            }
            Target target = ground.knowsLeader && random.nextBoolean() ? Target.LEADER : Target.ANY;
            chain.fault(pick(ANYTHING), target, between(0.1, 2), Trigger.TIME);
        }
    }

    private void deadlock() {
        int cut = chain.begin(pick(List.of(PARTITION_ONE)), Target.LEADER, 0);
        chain.await(new Trigger.After(new Trigger.Heard(Cue.ACKNOWLEDGEMENT), ELECTED));
        chain.end(cut);
        bareMajority(Target.LEADER);
    }

    private void bareMajority(Target without) {
        if (ground.isRaft) {
            FaultKind kind = pick(List.of(PARTITION_BARE_MAJORITY));
            chain.fault(kind, without, 0, Trigger.TIME);
        }
    }

    private void weather() {
        var _ = chain.begin(pick(WEATHER), Target.ANY, between(0.5, 3));
    }

    private void hear(Cue cue) {
        if (ground.isRaft) {
            chain.await(new Trigger.Heard(cue));
        }
    }

    /** Returns one of these kinds that is possible, or null. */
    private @Nullable FaultKind pick(List<FaultKind> kinds) {
        List<FaultKind> left = kinds.stream().filter(ground.possible::contains).toList();
        return left.isEmpty() ? null : left.get(random.nextInt(left.size()));
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private double between(double from, double to) {
        return random.nextDouble(from, to);
    }
}
