package raft.harness.plan;

import com.fasterxml.jackson.annotation.JsonInclude;

import raft.kv.KeyValueStore;

import java.util.List;
import java.util.function.UnaryOperator;

/**
 * All options of a simulated cluster. Together with the fault plan and the clients' operations they
 * determine the run, event by event. Times are nanoseconds of virtual time.
 *
 * @param seed seed of all random numbers
 * @param nodeCount number of members, 1 to 9
 * @param electionTimeoutNanos see {@code RaftConfig}
 * @param heartbeatNanos see {@code RaftConfig}
 * @param appendBytesMax see {@code RaftConfig.Limits}
 * @param inflightAppendsMax see {@code RaftConfig.Limits}
 * @param upkeep snapshots, leases and actions of operators
 * @param chapter the chapter of docs/course whose rules a program must also obey; 0 for none
 * @param names names of a program's nodes, of which the first {@code nodeCount} are used; empty for
 *     n1, n2, …
 */
public record SimOptions(
        long seed,
        int nodeCount,
        long electionTimeoutNanos,
        long heartbeatNanos,
        int appendBytesMax,
        int inflightAppendsMax,
        Network network,
        Disk disk,
        Process process,
        Upkeep upkeep,
        int chapter,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> names) {
    /** Number of chapters in docs/course. */
    private static final int CHAPTER_MAX = 7;

    public SimOptions {
        names = List.copyOf(names);
        if (!names.isEmpty() && names.size() < nodeCount) {
            throw new IllegalArgumentException(
                    "'names' must have " + nodeCount + " names, or none");
        }
        if (chapter < 0 || chapter > CHAPTER_MAX) {
            throw new IllegalArgumentException(
                    "'chapter' must be 0 to " + CHAPTER_MAX + ", not " + chapter);
        }
    }

    /**
     * Links between nodes. A message's delay is picked uniformly from [min, max). A share of
     * messages gets a delay from [min, slowMax) instead, which also reorders them.
     *
     * @param slowPermille share of messages with a large delay
     * @param lossPermille share of messages that never arrive
     * @param duplicatePermille share of messages that arrive twice
     * @param exponentialNanos mean of a further delay with an exponential distribution; 0 for none
     */
    public record Network(
            long minNanos,
            long maxNanos,
            int slowPermille,
            long slowMaxNanos,
            int lossPermille,
            int duplicatePermille,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long exponentialNanos) {
        /** A network that delivers every message without delay. */
        public static final Network PERFECT = new Network(0, 0, 0, 0, 0, 0);

        /** Creates a network without exponential delays. */
        public Network(
                long minNanos,
                long maxNanos,
                int slowPermille,
                long slowMaxNanos,
                int lossPermille,
                int duplicatePermille) {
            this(
                    minNanos,
                    maxNanos,
                    slowPermille,
                    slowMaxNanos,
                    lossPermille,
                    duplicatePermille,
                    0);
        }

        /** Returns the exponential part of a message's delay. */
        public long exponentialDelay(long draw) {
            if (exponentialNanos == 0) {
                return 0;
            }
            double share = (Keyed.below(Keyed.part(draw, 6), 1 << 30) + 1.0) / (1 << 30);
            return (long) (-exponentialNanos * StrictMath.log(share));
        }
    }

    /**
     * A node's disk.
     *
     * @param fsyncMinNanos minimum duration of an fsync
     * @param fsyncMaxNanos maximum duration of a normal fsync
     * @param slowPermille share of slow fsyncs
     * @param slowMaxNanos maximum duration of a slow fsync
     * @param powerLossPercent share of kills that also lose unsynced data
     * @param rotPercent share of restarts that flip one bit of an old, synced record. A majority of
     *     the logs always stays intact
     * @param segmentBytes size of the log's segments
     */
    public record Disk(
            long fsyncMinNanos,
            long fsyncMaxNanos,
            int slowPermille,
            long slowMaxNanos,
            int powerLossPercent,
            int rotPercent,
            int segmentBytes) {}

    /**
     * A node's process and clock.
     *
     * @param hiccupPermille share of event loop turns after which the process hangs briefly
     * @param hiccupMaxNanos maximum duration of such a hang
     * @param driftPpmMax how much faster or slower a node's clock may run, in millionths
     */
    public record Process(int hiccupPermille, long hiccupMaxNanos, int driftPpmMax) {}

    /**
     * Snapshots, leases, and what operators do while the cluster works.
     *
     * @param spareCount number of nodes that are not members at the start but can be added
     * @param pauseNanos mean time between two actions of operators (membership changes, leadership
     *     transfers, elections, snapshots); 0 for none
     * @param bulkNanos mean time between two entries that are larger than a segment of the log; 0
     *     for none
     * @param loneNanos mean time between two requests of {@code LoneClient}, which sends requests
     *     that no workload sends; 0 for none
     * @param sessionCountMax number of client sessions that the store keeps
     * @param snapshotLogBytes see {@code RaftConfig.Limits}
     * @param chunkBytes see {@code RaftConfig.Limits}
     * @param leaseDriftPercent see {@code RaftConfig}; -1 turns leases off. If leases are on, some
     *     reads use them
     */
    public record Upkeep(
            int spareCount,
            long pauseNanos,
            long bulkNanos,
            long loneNanos,
            int sessionCountMax,
            long snapshotLogBytes,
            int chunkBytes,
            int leaseDriftPercent) {
        /** Operators do nothing, and nodes take snapshots as often as a real node does. */
        public static final Upkeep NONE =
                new Upkeep(0, 0, 0, 0, KeyValueStore.SESSION_COUNT_MAX, 64L << 20, 1 << 20, -1);

        /**
         * Returns these options without operators, large entries and {@code LoneClient}. Snapshots
         * and leases stay as they are.
         */
        Upkeep unattended() {
            return new Upkeep(
                    spareCount,
                    0,
                    0,
                    0,
                    sessionCountMax,
                    snapshotLogBytes,
                    chunkBytes,
                    leaseDriftPercent);
        }
    }

    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;

    /** A normal local network and disk. This is what {@code ./raft test} simulates. */
    public static SimOptions defaults(long seed, int nodeCount) {
        return new SimOptions(
                seed,
                nodeCount,
                500 * MILLI,
                100 * MILLI,
                1 << 20,
                64,
                new Network(100 * MICRO, 400 * MICRO, 5, 30 * MILLI, 1, 1),
                new Disk(200 * MICRO, 2 * MILLI, 10, 50 * MILLI, 50, 5, 64 << 10),
                new Process(2, 20 * MILLI, 200),
                new Upkeep(0, 0, 0, 0, KeyValueStore.SESSION_COUNT_MAX, 64 << 10, 16 << 10, -1),
                0,
                List.of());
    }

    /**
     * A cluster without random disturbances, for faults that aim at a phase. A message takes longer
     * than the injection of a fault, and a few dozen entries cause a snapshot.
     */
    static SimOptions directed(long seed, int nodeCount) {
        return defaults(seed, nodeCount)
                .calm()
                .withNetwork(new Network(8 * MILLI, 10 * MILLI, 0, MILLI, 0, 0))
                .withUpkeep(
                        new Upkeep(
                                0, 0, 0, 0, KeyValueStore.SESSION_COUNT_MAX, 1 << 10, 1 << 10, -1));
    }

    /**
     * Picks from the seed which disturbances (such as lost messages or slow fsyncs) are on, and how
     * strong they are.
     *
     * <p>The mix varies from run to run, because some bugs need many slight disturbances and others
     * need a single severe one.
     */
    public static SimOptions swarm(long seed) {
        Draw draw = new Draw(seed);
        int nodes = draw.in(10) < 5 ? 3 : draw.in(10) < 8 ? 5 : 4;
        long slowNetwork = draw.in(3) > 0 ? (1_000 + draw.in(4_000)) * MILLI : 50 * MILLI;
        long slowDisk = draw.in(3) == 0 ? 1_500 * MILLI : draw.in(2) == 0 ? 100 * MILLI : 5 * MILLI;
        SimOptions drawn =
                new SimOptions(
                        seed,
                        nodes,
                        500 * MILLI,
                        100 * MILLI,
                        draw.in(2) == 0 ? 1 << 20 : 200 + draw.in(800),
                        draw.in(2) == 0 ? 64 : 1 + draw.in(4),
                        new Network(
                                100 * MICRO,
                                switch (draw.in(6)) {
                                    case 0 -> (100 + draw.in(600)) * MILLI;
                                    case 1, 2 -> (5 + draw.in(20)) * MILLI;
                                    default -> 400 * MICRO;
                                },
                                draw.onOff(200),
                                slowNetwork,
                                draw.onOff(80),
                                draw.onOff(60)),
                        new Disk(
                                200 * MICRO,
                                draw.in(2) == 0 ? 2 * MILLI : 5 * MILLI + draw.in(30) * MILLI,
                                draw.onOff(60),
                                slowDisk,
                                draw.in(2) == 0 ? 0 : 20 + draw.in(80),
                                draw.in(2) == 0 ? 0 : 10 + draw.in(60),
                                4 << 10 << (draw.in(3) * 5 / 2)),
                        new Process(
                                draw.onOff(20),
                                draw.in(2) == 0 ? 20 * MILLI : 800 * MILLI,
                                draw.in(2) == 0 ? 0 : 20_000),
                        new Upkeep(
                                draw.in(3),
                                draw.in(2) == 0 ? 0 : (100 + draw.in(2_000)) * MILLI,
                                0,
                                0,
                                KeyValueStore.SESSION_COUNT_MAX,
                                draw.in(3) == 0 ? 64L << 20 : 400 + rather(draw.in(20_000), 20_000),
                                draw.in(2) == 0 ? 100 + draw.in(500) : 16 << 10,
                                draw.in(3) == 0 ? 10 : -1),
                        0,
                        List.of());
        SimOptions leasing = drawn.testingLeases(draw.in(4) == 0 ? 10 : 30);
        SimOptions hasty = draw.in(3) == 0 ? leasing.hasty() : leasing;
        return hasty.withWrites(
                draw.in(4) == 0 ? (200 + draw.in(1_000)) * MILLI : 0,
                draw.in(2) == 0 ? 0 : (10 + draw.in(150)) * MILLI,
                draw.in(4) == 0 ? 2 + draw.in(10) : KeyValueStore.SESSION_COUNT_MAX);
    }

    private SimOptions withWrites(long bulkNanos, long loneNanos, int sessionCountMax) {
        return withUpkeep(
                new Upkeep(
                        upkeep.spareCount,
                        upkeep.pauseNanos,
                        bulkNanos,
                        loneNanos,
                        sessionCountMax,
                        upkeep.snapshotLogBytes,
                        upkeep.chunkBytes,
                        upkeep.leaseDriftPercent));
    }

    /**
     * If leases are on, makes clocks drift nearly as far apart as the leases tolerate, and lets
     * operators act often.
     *
     * <p>With less drift, a bug in the leases would hardly ever show. Operators transfer
     * leadership, and leases fail most easily during a transfer.
     */
    private SimOptions testingLeases(int driftPercent) {
        if (upkeep.leaseDriftPercent < 0) {
            return this;
        }
        // With d = driftPpm / 10^6, (1 + d) / (1 - d) stays below 1 + driftPercent / 100.
        int driftPpm = driftPercent * 950_000 / (200 + driftPercent);
        return with(
                network,
                disk,
                new Process(process.hiccupPermille, process.hiccupMaxNanos, driftPpm),
                new Upkeep(
                        upkeep.spareCount,
                        upkeep.pauseNanos == 0
                                ? 400 * MILLI
                                : Math.min(upkeep.pauseNanos, 400 * MILLI),
                        upkeep.bulkNanos,
                        upkeep.loneNanos,
                        upkeep.sessionCountMax,
                        upkeep.snapshotLogBytes,
                        upkeep.chunkBytes,
                        driftPercent));
    }

    /**
     * Returns options that stress the log, for runs whose only faults are power losses.
     *
     * <p>Segments are small, and some entries do not fit into one. Messages may be large, so a
     * follower that was down receives many entries at once. Snapshots are frequent enough for old
     * segments to be deleted.
     */
    SimOptions testingLogs() {
        return new SimOptions(
                seed,
                nodeCount,
                electionTimeoutNanos,
                heartbeatNanos,
                1 << 20,
                inflightAppendsMax,
                network,
                new Disk(
                        disk.fsyncMinNanos,
                        disk.fsyncMaxNanos,
                        disk.slowPermille,
                        disk.slowMaxNanos,
                        disk.powerLossPercent,
                        disk.rotPercent,
                        4 << 10),
                process,
                new Upkeep(
                        upkeep.spareCount,
                        upkeep.pauseNanos,
                        400 * MILLI,
                        upkeep.loneNanos,
                        upkeep.sessionCountMax,
                        16 << 10,
                        upkeep.chunkBytes,
                        upkeep.leaseDriftPercent),
                chapter,
                names);
    }

    /**
     * Skews a uniform random number below {@code bound} towards small values: a fifth of the
     * results are below {@code bound / 100}.
     */
    private static long rather(long even, long bound) {
        return even * even / bound * even / bound;
    }

    /** Describes the options in one line. */
    public String words() {
        return nodeCount
                + " nodes, election timeout "
                + electionTimeoutNanos / MILLI
                + " ms; message delay up to "
                + network.maxNanos / MICRO
                + " us, slow messages "
                + network.slowPermille
                + "/1000 (up to "
                + network.slowMaxNanos / MILLI
                + " ms), loss "
                + network.lossPermille
                + "/1000, duplicates "
                + network.duplicatePermille
                + "/1000; fsync up to "
                + disk.fsyncMaxNanos / MILLI
                + " ms, slow fsyncs "
                + disk.slowPermille
                + "/1000 (up to "
                + disk.slowMaxNanos / MILLI
                + " ms), power loss in "
                + disk.powerLossPercent
                + " % of kills, bit rot in "
                + disk.rotPercent
                + " % of restarts; process hangs "
                + process.hiccupPermille
                + "/1000 (up to "
                + process.hiccupMaxNanos / MILLI
                + " ms), clock drift "
                + process.driftPpmMax
                + " ppm; "
                + upkeep.spareCount
                + " spare nodes, operator actions every "
                + upkeep.pauseNanos / MILLI
                + " ms, large entries every "
                + upkeep.bulkNanos / MILLI
                + " ms, extra client requests every "
                + upkeep.loneNanos / MILLI
                + " ms (0 = never), up to "
                + upkeep.sessionCountMax
                + " sessions, snapshots every "
                + upkeep.snapshotLogBytes
                + " B of log"
                + (upkeep.leaseDriftPercent < 0 ? "" : ", leases");
    }

    /**
     * Returns these options with a shorter election timeout. Many messages then arrive in a later
     * term than the one in which they were sent.
     */
    private SimOptions hasty() {
        long timeout = 200 * MILLI;
        return new SimOptions(
                seed,
                nodeCount,
                timeout,
                timeout / 4,
                appendBytesMax,
                inflightAppendsMax,
                network,
                disk,
                new Process(
                        process.hiccupPermille,
                        Math.min(process.hiccupMaxNanos, timeout * 3 / 2),
                        process.driftPpmMax),
                upkeep,
                chapter,
                names);
    }

    /** Returns these options with another seed, so that the events happen at other times. */
    public SimOptions withSeed(long other) {
        return new SimOptions(
                other,
                nodeCount,
                electionTimeoutNanos,
                heartbeatNanos,
                appendBytesMax,
                inflightAppendsMax,
                network,
                disk,
                process,
                upkeep,
                chapter,
                names);
    }

    /** Returns these options with another number of members. */
    public SimOptions withNodes(int count) {
        return with(count, electionTimeoutNanos, chapter, names);
    }

    /** Returns these options with another election timeout. */
    public SimOptions withElectionTimeout(long nanos) {
        return with(nodeCount, nanos, chapter, names);
    }

    /** Returns these options with the rules of another chapter. */
    public SimOptions withChapter(int number) {
        return with(nodeCount, electionTimeoutNanos, number, names);
    }

    /** Returns these options with other names for the nodes. */
    public SimOptions withNames(List<String> members) {
        boolean usual = members.equals(Scenario.members(withNodes(members.size())));
        return usual ? this : with(nodeCount, electionTimeoutNanos, chapter, members);
    }

    private SimOptions with(
            int nodes, long timeoutNanos, int chapterNumber, List<String> nodeNames) {
        return new SimOptions(
                seed,
                nodes,
                timeoutNanos,
                heartbeatNanos,
                appendBytesMax,
                inflightAppendsMax,
                network,
                disk,
                process,
                upkeep,
                chapterNumber,
                nodeNames);
    }

    /**
     * Returns these options with a fast, reliable network, disk and process, and with {@link
     * Upkeep#NONE}. Kills may still lose unsynced data.
     */
    public SimOptions calm() {
        return with(calmNetwork(), calmDisk(), calmProcess(), Upkeep.NONE);
    }

    /** Returns these options with another network. */
    public SimOptions withNetwork(Network other) {
        return with(other, disk, process, upkeep);
    }

    /** Returns these options with another {@link Upkeep}. */
    public SimOptions withUpkeep(Upkeep other) {
        return with(network, disk, process, other);
    }

    /**
     * Returns functions that each remove one kind of disturbance. {@link Shrinker} uses them to
     * shrink a failing run.
     */
    public static List<UnaryOperator<SimOptions>> calmings() {
        return List.of(
                o -> o.with(calmNetwork(), o.disk, o.process, o.upkeep),
                o -> o.with(o.network, o.calmDisk(), o.process, o.upkeep),
                o -> o.with(o.network, o.disk, calmProcess(), o.upkeep),
                o -> o.withUpkeep(o.upkeep.unattended()),
                o -> o.withUpkeep(Upkeep.NONE));
    }

    private static Network calmNetwork() {
        return new Network(100 * MICRO, 400 * MICRO, 0, MILLI, 0, 0);
    }

    private Disk calmDisk() {
        return new Disk(200 * MICRO, 2 * MILLI, 0, MILLI, disk.powerLossPercent, 0, 64 << 10);
    }

    private static Process calmProcess() {
        return new Process(0, MILLI, 0);
    }

    private SimOptions with(
            Network otherNetwork, Disk otherDisk, Process otherProcess, Upkeep otherUpkeep) {
        return new SimOptions(
                seed,
                nodeCount,
                electionTimeoutNanos,
                heartbeatNanos,
                appendBytesMax,
                inflightAppendsMax,
                otherNetwork,
                otherDisk,
                otherProcess,
                otherUpkeep,
                chapter,
                names);
    }

    /**
     * A seed's sequence of random numbers. Draw the numbers for a new option last, so that the
     * other options keep their values.
     */
    private static final class Draw {
        private final long seed;
        private long count;

        Draw(long seed) {
            this.seed = seed;
        }

        int in(int bound) {
            return Keyed.below(Keyed.key(seed, Keyed.Purpose.SWARM, count++, 0, 0), bound);
        }

        /** Returns 0 half of the time, otherwise a number from 1 to {@code max}. */
        int onOff(int max) {
            int strength = 1 + in(max);
            return in(2) == 0 ? 0 : strength;
        }
    }
}
