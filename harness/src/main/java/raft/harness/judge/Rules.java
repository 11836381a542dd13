package raft.harness.judge;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** All rules that the lab checks. */
public final class Rules {
    private static final Map<String, Rule> BY_NAME = new LinkedHashMap<>();

    /** The rule of a judgment that found nothing. */
    public static final Rule NONE = safety("", "Nothing is required.");

    // ---- Clients and processes ----

    public static final Rule LINEARIZABILITY =
            safety(
                    "linearizability",
                    "Each operation must seem to take effect at one moment between its request and"
                            + " its answer.");
    public static final Rule ISOLATION =
            safety(
                    "isolation",
                    "Transactions must keep the level of isolation that the workload names.");
    public static final Rule DURABLE_WRITES =
            safety(
                    "durable writes",
                    "An acknowledged write must survive every fault, at every level of isolation.");
    public static final Rule CRASH =
            safety("crash", "A node must not crash, or stop because it found a bug in itself.");
    public static final Rule PROGRAM =
            safety(
                    "program",
                    "A program must keep running, and speak the protocol of docs/programs.md.");
    public static final Rule LOG_LINE =
            safety("log line", "A node must not print a line that matches --log-failure.");
    public static final Rule AVAILABILITY =
            safety(
                    "availability",
                    "The cluster must serve the share of the requests that --availability asks"
                            + " for.");
    public static final Rule ACKNOWLEDGED_WRITES =
            safety(
                    "acknowledged and then lost",
                    "An acknowledged write must keep its place in the log (Raft paper, section"
                            + " 5.4).");
    public static final Rule ANSWERS =
            safety("answers", "A node's answer to a request must be true.");
    public static final Rule ANSWERS_AFTER_COMMIT =
            safety(
                    "answers (§5.3)",
                    "A leader may answer a client only after the entry is committed (Raft paper,"
                            + " section 5.3).");
    public static final Rule REFUSED_MEANS_NEVER =
            safety("refused means never", "A write that a node refused must never take effect.");
    public static final Rule ONCE =
            safety(
                    "each request once (§8)",
                    "A request that is repeated must take effect only once (Raft paper, section"
                            + " 8).");
    public static final Rule READS =
            safety(
                    "reads are linearizable (thesis §6.4)",
                    "A read must see every entry that was committed before it began (Raft thesis,"
                            + " section 6.4).");
    public static final Rule ADMINISTRATION =
            safety(
                    "administration",
                    "An operator's request must do what its answer says, and nothing if it is"
                            + " refused.");

    // ---- Elections ----

    public static final Rule TERMS =
            safety(
                    "terms (§5.1)",
                    "A node must adopt every higher term that it sees, and never return to a lower"
                            + " one, not even after a restart (Raft paper, section 5.1).");
    public static final Rule ONE_VOTE =
            safety(
                    "one vote per term (§5.2)",
                    "A node may vote for only one candidate per term, even if it restarts."
                            + " Otherwise a term can have two leaders (Raft paper, section 5.2).");
    public static final Rule ONE_LEADER =
            safety(
                    "one leader per term (§5.2)",
                    "At most one node may lead a term (Raft paper, section 5.2).");
    public static final Rule ELECTION =
            safety(
                    "election (§5.2)",
                    "A candidate needs the votes of a majority, all from its current term. A vote"
                            + " that arrives twice counts once (Raft paper, section 5.2).");
    public static final Rule ELECTION_OF_VOTERS =
            safety(
                    "election (thesis §4)",
                    "Only a voter may start an election (Raft thesis, chapter 4).");
    public static final Rule ELECTION_TIMER =
            safety(
                    "election timer (§5.2)",
                    "A node must start an election when it hears no leader for its timeout, and not"
                            + " earlier (Raft paper, section 5.2).");
    public static final Rule UP_TO_DATE =
            safety(
                    "up-to-date (§5.4.1)",
                    "A node may vote only for a candidate whose log is at least as up to date as"
                            + " its own: the higher last term wins, and with equal terms the longer"
                            + " log. Otherwise committed writes can be lost (Raft paper, section"
                            + " 5.4.1).");
    public static final Rule PRE_VOTE =
            safety(
                    "pre-vote (thesis §9.6)",
                    "A node may raise its term only after a majority said that it could win (Raft"
                            + " thesis, section 9.6).");
    public static final Rule NO_DISRUPTION =
            safety(
                    "no vote while a leader is alive (thesis §4.2.3)",
                    "A node that hears from a leader must not help to replace it (Raft thesis,"
                            + " section 4.2.3).");
    public static final Rule LEASE =
            safety(
                    "lease (thesis §6.4.1)",
                    "No leader may be elected while the lease of another one holds (Raft thesis,"
                            + " section 6.4.1).");
    public static final Rule HANDING_OVER =
            safety(
                    "handing over (thesis §3.10)",
                    "A leader that leaves the cluster must ask a voter to take over (Raft thesis,"
                            + " section 3.10).");

    // ---- Logs ----

    public static final Rule LOG = safety("log", "A log must have no gaps.");
    public static final Rule LOG_MATCHING =
            safety(
                    "log matching (§5.3)",
                    "Two logs with an entry of the same index and term must be equal up to that"
                            + " entry (Raft paper, section 5.3).");
    public static final Rule ACKNOWLEDGED =
            safety(
                    "acknowledged (Figure 2)",
                    "A follower may acknowledge only entries that it has stored (Raft paper, Figure"
                            + " 2).");
    public static final Rule ACKNOWLEDGED_ARE_KEPT =
            safety(
                    "acknowledged entries are kept (§5.3)",
                    "A follower that accepts entries must store them all. If it has an entry of"
                        + " another term at the same index, it must first remove that entry and all"
                        + " later ones. It must not remove entries for any other reason (Raft"
                        + " paper, Figure 2, AppendEntries).");
    public static final Rule ACKNOWLEDGED_STAYS =
            safety(
                    "acknowledged stays (§5.3)",
                    "A follower must not remove an entry that it has acknowledged to the current"
                            + " leader (Raft paper, section 5.3).");
    public static final Rule COMMIT =
            safety("commit", "A node may commit only entries that its log holds.");
    public static final Rule COMMIT_INDEX =
            safety(
                    "commit index (§5.3)",
                    "A commit index must never go back, and never pass what the leader has"
                            + " committed and sent (Raft paper, section 5.3).");
    public static final Rule COMMIT_RULE =
            safety(
                    "commit rule (§5.4.2)",
                    "A leader may commit by counting replicas only an entry of its own term (Raft"
                            + " paper, section 5.4.2).");
    public static final Rule COMMITTED_ON_MAJORITY =
            safety(
                    "committed entries are on a majority (§5.3)",
                    "An entry is committed only when a majority holds it (Raft paper, section"
                            + " 5.3).");
    public static final Rule COMMITTED_IS_DURABLE =
            safety(
                    "committed is durable on a majority (§5.3)",
                    "An entry is committed only when it is on the disks of a majority (Raft paper,"
                            + " section 5.3).");
    public static final Rule COMMITTED_STAY =
            safety(
                    "committed entries stay (§5.4)",
                    "A node must never remove a committed entry (Raft paper, section 5.4).");
    public static final Rule ENTRY_IN_EACH_TERM =
            safety(
                    "an entry in each term (§8)",
                    "A new leader must append an entry of its own term, to learn what is committed"
                            + " (Raft paper, section 8).");
    public static final Rule LEADER_COMPLETENESS =
            safety(
                    "leader completeness (§5.4)",
                    "A leader must have every entry that was committed in an earlier term (Raft"
                            + " paper, section 5.4).");
    public static final Rule STATE_MACHINE_SAFETY =
            safety(
                    "state machine safety (§5.4.3)",
                    "All nodes must apply the same entry at each index, with the same result (Raft"
                            + " paper, section 5.4.3).");
    public static final Rule SAME_STATE =
            safety(
                    "same index, same state (§2)",
                    "Nodes that have applied the same entries must have the same state. So a"
                            + " snapshot must hold all of it, including the clients' sessions, and"
                            + " must never replace a newer state (Raft paper, sections 2, 7 and"
                            + " 8).");
    public static final Rule APPLY =
            safety("apply", "A node must apply committed entries in their order, each once.");
    public static final Rule DELIVERY =
            safety(
                    "delivery in order",
                    "A node must deliver each committed index to its state machine once and in"
                            + " order. A snapshot must not take the state machine back (Raft paper,"
                            + " Figure 2 and section 7).");
    public static final Rule SNAPSHOT =
            safety(
                    "snapshot (§7)",
                    "A snapshot must hold the state after its last entry, which must be committed"
                            + " (Raft paper, section 7).");
    public static final Rule CONFIGURATIONS =
            safety(
                    "configurations (thesis §4.1)",
                    "Members must change one at a time, and a node must use the newest"
                            + " configuration in its log (Raft thesis, section 4.1).");

    // ---- Disks and other resources ----

    public static final Rule DURABILITY =
            safety(
                    "durability",
                    "A node must save its term, its vote and its log before it answers, and load"
                            + " them after a restart. Otherwise it can vote twice in a term, and"
                            + " committed writes can be lost (Raft paper, Figure 2).");
    public static final Rule PERSISTENT_STATE =
            safety(
                    "durability (Figure 2)",
                    "A node must save its term, its vote and its log before it answers, and load"
                            + " them after a restart. Otherwise it can vote twice in a term, and"
                            + " committed writes can be lost (Raft paper, Figure 2).");
    public static final Rule DURABLE_FIRST =
            safety(
                    "durable first",
                    "A vote or an acknowledgement may leave a node only after it is on the disk"
                            + " (Raft paper, Figure 2).");
    public static final Rule RECOVERY =
            safety(
                    "recovery",
                    "After a restart, a node must have what it had made durable, or know what it"
                            + " has lost.");
    public static final Rule CORRUPTION =
            safety("corruption", "A node must notice damaged data, and never use it.");
    public static final Rule DISK =
            safety(
                    "disk",
                    "A node must wait while its disk is full, and stop when its disk fails.");
    public static final Rule MEMORY =
            safety("memory", "A node's memory must not grow without a limit.");
    public static final Rule TRACE = safety("trace", "A node must report each change of its role.");

    // ---- Progress ----

    public static final Rule CHANGES_TAKE_EFFECT =
            liveness(
                    "changes of members",
                    "On a healthy cluster, a change of members that the store confirms must take"
                            + " effect.");

    public static final Rule LIVENESS =
            liveness(
                    "liveness",
                    "Without faults, the cluster must elect a leader and serve its clients.");
    public static final Rule MAX_OUTAGE =
            liveness(
                    "max outage",
                    "While a connected majority is healthy, writes must not fail for longer than"
                            + " --max-outage.");
    public static final Rule LIVENESS_OF_ELECTIONS =
            liveness(
                    "liveness (§5.2)",
                    "Without faults, the cluster must elect a leader and keep it (Raft paper,"
                            + " section 5.2).");
    public static final Rule LIVENESS_OF_REPLICATION =
            liveness(
                    "liveness (§5.3)",
                    "Without faults, every follower must get the leader's log (Raft paper, section"
                            + " 5.3).");
    public static final Rule LIVENESS_OF_LEADERS =
            liveness(
                    "liveness (thesis §6.2)",
                    "A leader that hears from no majority must step down (Raft thesis, section"
                            + " 6.2).");
    public static final Rule LIVENESS_OF_TERMS =
            liveness(
                    "liveness (thesis §9.6)",
                    "A node that is cut off must not keep raising its term (Raft thesis, section"
                            + " 9.6).");

    // ---- The lab itself ----

    public static final Rule EVIDENCE =
            safety("evidence", "A run must test enough to count as evidence.");
    public static final Rule HARNESS =
            safety("harness", "The lab must be able to start, drive and record the run.");
    public static final Rule ROOM =
            safety("room", "The lab must let each node write the files that it needs.");
    public static final Rule SIMULATOR = safety("simulator", "The simulator itself must not fail.");

    /** Names in the files of earlier versions. */
    private static final Map<String, Rule> FORMER =
            Map.of("term", TERMS, "vote", ONE_VOTE, "committed stays", COMMITTED_STAY);

    private Rules() {}

    private static Rule safety(String name, String requirement) {
        return listed(new Rule(name, requirement, false));
    }

    private static Rule liveness(String name, String requirement) {
        return listed(new Rule(name, requirement, true));
    }

    private static Rule listed(Rule rule) {
        BY_NAME.put(rule.name(), rule);
        return rule;
    }

    public static List<Rule> all() {
        return List.copyOf(BY_NAME.values());
    }

    /** Returns the rule of a name in a saved file, or of a check inside our own node. */
    public static Rule named(String name) {
        Rule known = BY_NAME.getOrDefault(name, FORMER.get(name));
        return known != null
                ? known
                : new Rule(
                        name,
                        "The node checks this invariant itself, and stops if it is broken.",
                        false);
    }

    /** Returns whether a violation's own sentence already says what the rule asks for. */
    public static boolean speaksForItself(Rule rule) {
        return List.of(
                        NONE,
                        LINEARIZABILITY,
                        ISOLATION,
                        DURABLE_WRITES,
                        CRASH,
                        PROGRAM,
                        LOG_LINE,
                        AVAILABILITY,
                        MAX_OUTAGE,
                        CHANGES_TAKE_EFFECT,
                        LIVENESS,
                        SIMULATOR)
                .contains(rule);
    }
}
