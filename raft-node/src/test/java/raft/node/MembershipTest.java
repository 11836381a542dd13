package raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.ClientConnection;
import raft.client.Consistency;
import raft.client.Member;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Request.Admin;
import raft.client.Result;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tests administrative requests with real nodes: membership changes, leadership transfers and
 * snapshots.
 */
@Tag("cluster")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(300)
@Tag("slow")
final class MembershipTest {
    @TempDir private Path folder;
    private TestCluster cluster = TestCluster.NONE;

    @AfterEach
    void stop() {
        cluster.close();
        assertThat(cluster.fatalities()).isEmpty();
    }

    @Test
    void aNodeIsAddedCatchesUpBecomesAVoterAndReplacesAnother() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 100);
        String address = cluster.startOutsider(folder.resolve("n4"), "n4");
        assertThat(admin(new Admin.AddLearner("n4", address))).isEqualTo(new Result.Done());
        assertThat(admin(new Admin.Promote("n4"))).isEqualTo(new Result.Done());
        String leader = cluster.awaitLeader();
        String leaving =
                List.of("n1", "n2", "n3").stream()
                        .filter(id -> !id.equals(leader))
                        .findFirst()
                        .orElseThrow();
        cluster.kill(leaving);
        assertThat(admin(new Admin.Remove(leaving))).isEqualTo(new Result.Done());
        put(100, 200);
        cluster.awaitConvergence();
        assertThat(cluster.status("n4").keyCount()).isEqualTo(200);
        assertThat(members(leader))
                .extracting(Member::id)
                .hasSize(3)
                .contains("n4")
                .doesNotContain(leaving);
        // After a restart, the members come from the log, not from the settings.
        for (String id : List.of(leader, "n4")) {
            cluster.kill(id);
        }
        for (String id : List.of(leader, "n4")) {
            cluster.restart(id);
        }
        put(200, 210);
        cluster.awaitConvergence();
        assertThat(members("n4")).extracting(Member::id).contains("n4").doesNotContain(leaving);
    }

    @Test
    void aRemovedLeaderHandsOverAndTheOthersContinue() throws Exception {
        cluster = TestCluster.startSteady(folder, 3);
        put(0, 10);
        String leader = cluster.awaitLeader();
        assertThat(admin(new Admin.Remove(leader))).isEqualTo(new Result.Done());
        cluster.await("another leader", () -> !cluster.awaitLeader().equals(leader));
        put(10, 20);
        assertThat(members(cluster.awaitLeader())).hasSize(2);
    }

    @Test
    void aRemovedFollowerSaysSoAndKeepsQuiet() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 10);
        String leader = cluster.awaitLeader();
        String removed = cluster.anyBut(leader);
        assertThat(cluster.status(removed).standing()).isEqualTo(Status.Standing.VOTER);
        assertThat(admin(new Admin.Remove(removed))).isEqualTo(new Result.Done());
        awaitRemoved(removed);
        assertThat(cluster.log()).contains("WARN  " + removed + " was removed from the cluster");
        assertThat(cluster.http(removed, "/status")).contains("\"standing\":\"removed\"");
        put(10, 20);
        assertThat(admin(new Admin.AddLearner(removed, cluster.address(removed))))
                .isEqualTo(new Result.Done());
        cluster.await(
                "return of the removed node",
                () -> cluster.status(removed).standing() == Status.Standing.LEARNER);
        cluster.awaitConvergence();
    }

    @Test
    void aNodeThatLostItsDataIsRefusedUntilItIsAddedAgain() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 50);
        String leader = cluster.awaitLeader();
        String lost = cluster.anyBut(leader);
        cluster.kill(lost);
        delete(folder.resolve(lost));
        String address = cluster.address(lost);
        cluster.restart(lost);
        cluster.await(
                "refusal",
                () -> count(cluster.status(cluster.awaitLeader()), "peerProtocolErrors") > 0);
        assertThat(cluster.status(lost).lastIndex()).isZero();
        assertThat(admin(new Admin.Remove(lost))).isEqualTo(new Result.Done());
        assertThat(admin(new Admin.AddLearner(lost, address))).isEqualTo(new Result.Done());
        assertThat(admin(new Admin.Promote(lost))).isEqualTo(new Result.Done());
        cluster.awaitConvergence();
        assertThat(cluster.status(lost).keyCount()).isEqualTo(50);
    }

    /**
     * While node A is down, node B is removed and added again with an empty disk. Then B becomes
     * the leader. A voter normally rejects a member that lost its data, and A does not know yet
     * that B was added again. When A returns, it must still follow B.
     */
    @Test
    void aNodeThatWasAwayFollowsALeaderThatWasReplacedMeanwhile() throws Exception {
        cluster = TestCluster.startSteady(folder, 4);
        put(0, 20);
        String leader = cluster.awaitLeader();
        String away = cluster.anyBut(leader);
        cluster.kill(away);
        String replaced =
                List.of("n1", "n2", "n3", "n4").stream()
                        .filter(id -> !id.equals(leader) && !id.equals(away))
                        .findFirst()
                        .orElseThrow();
        replaceAndLead(replaced);
        put(20, 30);
        cluster.restart(away);
        cluster.awaitConvergence();
        assertThat(cluster.status(away).keyCount()).isEqualTo(30);
        // With another node down, a majority needs the returned node and the replaced one.
        cluster.kill(leader);
        put(30, 40);
    }

    /**
     * Only the replaced node can win: one node lags behind, and one is in repair. The lagging node
     * still knows the old data directory of the replaced node, and no leader can tell it better.
     */
    @Test
    void aNodeThatWasAwayVotesForOneThatWasReplacedMeanwhile() throws Exception {
        cluster = TestCluster.start(folder, 4);
        put(0, 20);
        cluster.awaitConvergence();
        String leader = cluster.awaitLeader();
        List<String> others =
                Stream.of("n1", "n2", "n3", "n4").filter(id -> !id.equals(leader)).toList();
        String away = others.get(0);
        String replaced = others.get(1);
        String damaged = others.get(2);
        cluster.await(
                "links of the node that will be away",
                () -> cluster.status(away).peers().stream().allMatch(peer -> peer.connected()));
        cluster.kill(away);
        replaceAndLead(replaced);
        put(20, 30);
        cluster.awaitConvergence();
        for (String id : List.of(replaced, leader, damaged)) {
            cluster.kill(id);
        }
        try (Stream<Path> files = Files.list(folder.resolve(damaged))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith("wal-")) {
                    Files.delete(file);
                }
            }
        }
        for (String id : others) {
            cluster.restart(id);
        }

        cluster.awaitLeader();
        cluster.awaitConvergence();
        assertThat(cluster.status(away).keyCount()).isEqualTo(30);
    }

    /** Removes a node, deletes its data, adds it again and transfers leadership to it. */
    private void replaceAndLead(String replaced) throws Exception {
        assertThat(admin(new Admin.Remove(replaced))).isEqualTo(new Result.Done());
        cluster.kill(replaced);
        delete(folder.resolve(replaced));
        cluster.restart(replaced);
        assertThat(admin(new Admin.AddLearner(replaced, cluster.address(replaced))))
                .isEqualTo(new Result.Done());
        assertThat(admin(new Admin.Promote(replaced))).isEqualTo(new Result.Done());
        lead(replaced);
    }

    /**
     * While n4 waits to be added, a member is removed and added again with an empty disk. n4 is not
     * told, but it must not reject that member for having lost its data.
     */
    @Test
    void aNodeThatWaitsIsAddedByALeaderThatWasReplacedMeanwhile() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 20);
        String address = cluster.startOutsider(folder.resolve("n4"), "n4");
        String replaced = cluster.anyBut(cluster.awaitLeader());
        cluster.await(
                "link to the node that will be replaced",
                () ->
                        cluster.status("n4").peers().stream()
                                .anyMatch(peer -> peer.id().equals(replaced) && peer.connected()));
        replaceAndLead(replaced);
        assertThat(admin(new Admin.AddLearner("n4", address))).isEqualTo(new Result.Done());
        assertThat(admin(new Admin.Promote("n4"))).isEqualTo(new Result.Done());
        cluster.awaitConvergence();
        assertThat(cluster.status("n4").keyCount()).isEqualTo(20);
    }

    @Test
    void aRemovedLearnerServesNoStaleReads() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 10);
        String address = cluster.startOutsider(folder.resolve("n4"), "n4");
        assertThat(admin(new Admin.AddLearner("n4", address))).isEqualTo(new Result.Done());
        cluster.awaitConvergence();
        Request stale = new Request.Get(bytes("key0"), Consistency.STALE);
        try (ClientConnection client = cluster.client("n4")) {
            assertThat(client.call(stale, 10_000)).isInstanceOf(Reply.Ok.class);
            assertThat(admin(new Admin.Remove("n4"))).isEqualTo(new Result.Done());
            awaitRemoved("n4");
            assertThat(client.call(stale, 10_000)).isInstanceOf(Reply.Refused.class);
        }
    }

    /** The settings do not contain the added node, so its address is only in the log. */
    @Test
    void aVoterThatWasAddedLaterHearsThatItWasRemoved() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 10);
        addVoter("n4");
        assertThat(admin(new Admin.Remove("n4"))).isEqualTo(new Result.Done());
        awaitRemoved("n4");
        cluster.stop("n4");
        cluster.await(
                "end of the links to n4",
                () ->
                        cluster.status("n1").peers().stream()
                                .noneMatch(peer -> peer.id().equals("n4")));
    }

    /**
     * The leader leads until its removal is committed (thesis §4.2.2), so its followers must still
     * answer it.
     */
    @Test
    void aLeaderThatWasAddedLaterCanRemoveItself() throws Exception {
        cluster = TestCluster.startSteady(folder, 3);
        put(0, 10);
        addVoter("n4");
        lead("n4");
        try (ClientConnection client = cluster.client("n4")) {
            assertThat(client.call(new Admin.Remove("n4"), 10_000)).isInstanceOf(Reply.Ok.class);
        }
        put(10, 20);
    }

    @Test
    void aNodeThatWasAwayFollowsALeaderThatWasAddedMeanwhile() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 10);
        cluster.kill("n3");
        addVoter("n4");
        lead("n4");
        put(10, 20);
        cluster.restart("n3");
        cluster.awaitConvergence();
        assertThat(cluster.status("n3").keyCount()).isEqualTo(20);
    }

    private void addVoter(String id) throws Exception {
        String address = cluster.startOutsider(folder.resolve(id), id);
        assertThat(admin(new Admin.AddLearner(id, address))).isEqualTo(new Result.Done());
        assertThat(admin(new Admin.Promote(id))).isEqualTo(new Result.Done());
    }

    private void lead(String id) throws Exception {
        TestCluster.Condition leads = () -> cluster.awaitLeader().equals(id);
        cluster.await(
                id + " as the leader",
                () ->
                        cluster.call(new Admin.TransferLeadership(id), leads)
                                        .equals(new Result.Done())
                                && leads.holds());
    }

    private void awaitRemoved(String id) throws Exception {
        cluster.await(
                "state REMOVED on " + id,
                () -> cluster.status(id).standing() == Status.Standing.REMOVED);
    }

    @Test
    void changesThatMakeNoSenseAreRefusedWithTheReason() throws Exception {
        cluster = TestCluster.startSteady(folder, 3);
        String leader = cluster.awaitLeader();
        try (ClientConnection client = cluster.client(leader)) {
            assertRefused(
                    client, new Admin.Promote("n9"), Refusal.NO_SUCH_MEMBER, "n9 is not a member.");
            assertRefused(
                    client,
                    new Admin.AddLearner("n2", "h:1"),
                    Refusal.NOT_POSSIBLE_NOW,
                    "n2 is a member already.");
            assertRefused(
                    client,
                    new Admin.StartElection(),
                    Refusal.NOT_POSSIBLE_NOW,
                    "This node is already the leader.");
        }
        try (ClientConnection client = cluster.client(cluster.anyBut(leader))) {
            Reply reply = client.call(new Admin.Remove("n1"), 10_000);
            assertThat(reply)
                    .isInstanceOfSatisfying(
                            Reply.Refused.class,
                            refused -> {
                                assertThat(refused.reason()).isEqualTo(Refusal.NOT_LEADER);
                                assertThat(refused.leader()).isEqualTo(leader);
                            });
        }
    }

    @Test
    void leadershipIsHandedOverOnRequestAndWhenALeaderStops() throws Exception {
        cluster = TestCluster.startSteady(folder, 3);
        put(0, 10);
        String first = cluster.awaitLeader();
        String wanted = cluster.anyBut(first);
        long term = cluster.status(first).term();
        try (ClientConnection client = cluster.client(first)) {
            Reply reply = client.call(new Admin.TransferLeadership(wanted), 10_000);
            assertThat(reply).isInstanceOf(Reply.Ok.class);
        }
        assertThat(cluster.awaitLeader()).isEqualTo(wanted);
        assertThat(cluster.status(wanted).term()).isEqualTo(term + 1);
        cluster.stop(wanted);
        String third = cluster.awaitLeader();
        // There was no election timeout: the new leader was asked to start an election, without a
        // pre-vote.
        assertThat(cluster.status(third).term()).isEqualTo(term + 2);
        assertThat(cluster.status(third).transitions())
                .anyMatch(change -> change.reason().equals(wanted + " hands over its leadership"));
        put(10, 20);
    }

    @Test
    void aSnapshotReplacesTheLogAndANewNodeStartsFromIt() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 300);
        cluster.awaitConvergence();
        String leader = cluster.awaitLeader();
        for (String id : List.of("n1", "n2", "n3")) {
            try (ClientConnection client = cluster.client(id)) {
                Reply reply = client.call(new Admin.TakeSnapshot(), 10_000);
                assertThat(reply)
                        .isInstanceOfSatisfying(
                                Reply.Ok.class,
                                ok ->
                                        assertThat(ok.result())
                                                .isInstanceOf(Result.Number.class)
                                                .isNotEqualTo(new Result.Number(0)));
            }
            assertThat(Files.list(folder.resolve(id)).map(path -> path.getFileName().toString()))
                    .filteredOn(name -> name.endsWith(".snap"))
                    .hasSize(1);
        }
        for (String id : List.of("n1", "n2", "n3")) {
            cluster.kill(id);
        }
        for (String id : List.of("n1", "n2", "n3")) {
            cluster.restart(id);
        }
        put(300, 310);
        cluster.awaitConvergence();
        assertThat(cluster.status(leader).keyCount()).isEqualTo(310);
    }

    private List<Member> members(String id) throws Exception {
        try (ClientConnection client = cluster.client(id)) {
            Reply reply = client.call(new Admin.ReadConfiguration(), 10_000);
            assertThat(reply).isInstanceOf(Reply.Ok.class);
            return ((Result.Configuration) ((Reply.Ok) reply).result()).members();
        }
    }

    /** An election can hide the answer to a change. The next leader then refuses its repetition. */
    private Result admin(Admin request) throws Exception {
        Predicate<List<Member>> isDone =
                switch (request) {
                    case Admin.AddLearner(String id, String _) ->
                            all -> all.stream().anyMatch(one -> one.id().equals(id));
                    case Admin.Promote(String id) ->
                            all -> all.stream().anyMatch(one -> one.id().equals(id) && one.voter());
                    case Admin.Remove(String id) ->
                            all -> all.stream().noneMatch(one -> one.id().equals(id));
                    default -> _ -> false;
                };
        return cluster.call(
                request,
                () ->
                        isDone.test(
                                ((Result.Configuration) cluster.call(new Admin.ReadConfiguration()))
                                        .members()));
    }

    private static void assertRefused(
            ClientConnection client, Admin request, Refusal reason, String message)
            throws Exception {
        assertThat(client.call(request, 10_000))
                .isInstanceOfSatisfying(
                        Reply.Refused.class,
                        refused -> {
                            assertThat(refused.reason()).isEqualTo(reason);
                            assertThat(refused.message()).isEqualTo(message);
                        });
    }

    private void put(int from, int to) throws Exception {
        for (int i = from; i < to; i++) {
            assertThat(cluster.call(new Request.Put(bytes("key" + i), bytes("value" + i))))
                    .isEqualTo(new Result.Done());
        }
    }

    private static long count(Status status, String name) {
        return status.counters().stream()
                .filter(count -> count.name().equals(name))
                .mapToLong(Status.Count::value)
                .sum();
    }

    private static void delete(Path folder) throws Exception {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
