package raft.shell.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.Link;

import java.util.List;
import java.util.stream.Stream;

/** The lines below the table of 'status', and its columns on a narrow terminal. */
final class StatusViewTest {
    private static NodeStatus node(String name, String role, long term, @Nullable String leader) {
        return new NodeStatus(name, true, role, term, leader, 0, 0, 0, "");
    }

    private static List<FaultEffect> effects(FaultAction... actions) {
        return Stream.of(actions).map(FaultEffect::of).toList();
    }

    private static String said(NodeStatus... nodes) {
        return String.join(
                " ",
                StatusView.lines(List.of(nodes), List.of(), 120, Paint.of(false)).stream()
                        .skip(1L + nodes.length)
                        .toList());
    }

    @Test
    void nodeThatDoesNotKnowTheNewLeaderIsNotADisagreement() {
        assertThat(
                        said(
                                node("n1", "leader", 2, "n1"),
                                node("n2", "follower", 2, "n1"),
                                node("n3", "follower", 2, null)))
                .isEqualTo("not all nodes know the leader: n1,n2 say n1 (term 2); n3 knows none");
        assertThat(
                        said(
                                node("n1", "leader", 2, "n1"),
                                node("n2", "follower", 2, "n1"),
                                node("n3", "follower", 1, "n2")))
                .isEqualTo(
                        "not all nodes know the leader: n1,n2 say n1 (term 2); n3 says n2 (term"
                                + " 1)");
        assertThat(
                        said(
                                node("n1", "leader", 2, "n1"),
                                node("n2", "follower", 1, "n1"),
                                node("n3", "follower", 2, "n1")))
                .isEqualTo(
                        "not all nodes know the leader: n1,n3 say n1 (term 2); n2 says n1 (term"
                                + " 1)");
    }

    @Test
    void nothingIsSaidIfNoNodeReportsItsLeader() {
        NodeStatus leader = node("n1", "leader", 2, null);
        NodeStatus follower = node("n2", "follower", 2, null);
        assertThat(said(leader, follower)).isEmpty();
        assertThat(said(leader, follower, node("n3", "leader", 1, null)))
                .isEqualTo(
                        "the nodes disagree about the leader: n1 says n1 (term 2); n3 says n3 (term"
                                + " 1)");
    }

    @Test
    void twoThatBothClaimToLeadDisagree() {
        assertThat(
                        said(
                                node("n1", "leader", 2, "n1"),
                                node("n2", "follower", 2, "n1"),
                                node("n3", "leader", 1, "n3")))
                .isEqualTo(
                        "the nodes disagree about the leader: n1,n2 say n1 (term 2); n3 says n3"
                                + " (term 1)");
    }

    @Test
    void twoLeadersOfOneTermDisagreeEvenIfOnlyAFollowerNamesOne() {
        assertThat(
                        said(
                                node("n1", "leader", 2, "n1"),
                                node("n2", "follower", 2, "n3"),
                                NodeStatus.unreachable("n3")))
                .isEqualTo(
                        "the nodes disagree about the leader: n1 says n1 (term 2); n2 says n3 (term"
                                + " 2)");
    }

    @Test
    void aNodeThatLacksEntriesOrSpaceSaysWhatItWaitsFor() {
        String json = "{\"repair\":{\"index\":31,\"term\":4},\"noSpace\":\"the disk is full\"}";
        assertThat(
                        said(
                                node("n1", "leader", 4, "n1"),
                                new NodeStatus("n2", true, "follower", 4, "n1", 0, 0, 0, json)))
                .isEqualTo(
                        "n2 lost log entries and cannot lead until its log reaches index 31, term"
                                + " 4 again n2 accepts only reads and deletes: the disk is full");
    }

    @Test
    void nothingIsSaidIfAllAgreeOrThereIsNoLeader() {
        assertThat(said(node("n1", "leader", 2, "n1"), node("n2", "follower", 2, "n1"))).isEmpty();
        assertThat(said(node("n1", "candidate", 2, null), node("n2", "follower", 2, null)))
                .isEmpty();
        assertThat(
                        said(
                                node("n1", "leader", 2, "n1"),
                                node("n2", "follower", 2, "n1"),
                                NodeStatus.unreachable("n3")))
                .isEmpty();
    }

    @Test
    void cutLinksAreShownOnANarrowTerminal() {
        String json =
                "{\"votedFor\":\"n1\",\"durableIndex\":123456,\"firstIndex\":100000,"
                        + "\"peers\":[{\"id\":\"n2\",\"connected\":false}]}";
        NodeStatus cut =
                new NodeStatus(
                        "n1", true, "pre-candidate", 1234, null, 123456, 123456, 123456, json);
        assertThat(StatusView.lines(List.of(cut), List.of(), 60, Paint.of(false)))
                .anyMatch(line -> line.endsWith("no n2"));
    }

    @Test
    void cutLinksAreShownBeforeTheNodesNoticeThem() {
        String json = "{\"peers\":[{\"id\":\"other\",\"connected\":true}]}";
        List<NodeStatus> nodes =
                Stream.of("n1", "n2", "n3", "n4")
                        .map(name -> new NodeStatus(name, true, "follower", 1, null, 0, 0, 0, json))
                        .toList();
        List<Link> cut = List.of(new Link("n1", "n2"), new Link("n2", "n1"), new Link("n1", "n3"));

        List<String> lines =
                StatusView.lines(nodes, effects(new FaultAction.Cut(cut)), 80, Paint.of(false));

        assertThat(lines.stream().map(line -> line.replaceFirst(".*  ", "")))
                .containsExactly("links", "no n2,->n3", "no n1", "no <-n1", "all");
    }

    @Test
    void aColumnThatShowsAnActiveFaultIsNotLeftOut() {
        String json = "{\"votedFor\":\"n1\",\"durableIndex\":77,\"peers\":[{\"id\":\"n2\"}]}";
        NodeStatus node = new NodeStatus("n1", true, "follower", 2, "n2", 1, 1, 1, json);
        List<FaultEffect> faults =
                effects(
                        new FaultAction.ClockJump(List.of("n1"), 5_000),
                        new FaultAction.ClockDrift(List.of("n1"), 150),
                        new FaultAction.SlowDisk(List.of("n1"), 100),
                        new FaultAction.PacketLoss(List.of(new Link("n1", "n2")), 10));

        List<String> lines = StatusView.lines(List.of(node), faults, 50, Paint.of(false));

        assertThat(lines.get(0)).containsSubsequence("disk", "clock", "links");
        assertThat(lines.get(1)).containsSubsequence("77", "+5.0 s ×1.5", "all");
    }

    @Test
    void aSilentNodeShowsTheFaultThatExplainsIt() {
        List<NodeStatus> nodes =
                Stream.of("n1", "n2", "n3", "n4", "n5").map(NodeStatus::unreachable).toList();
        List<FaultEffect> faults =
                effects(
                        new FaultAction.Pause(List.of("n1", "n3")),
                        new FaultAction.Kill(List.of("n1")),
                        new FaultAction.Stop(List.of("n2")),
                        new FaultAction.LostWrites(List.of("n4"), 0));

        assertThat(String.join("\n", StatusView.lines(nodes, faults, 80, Paint.of(false))))
                .containsSubsequence("killed", "stopped", "paused", "no power", "no answer");
    }

    @Test
    void whatAClientDidNotReportIsNotShownAsZero() {
        var bare =
                new NodeStatus("n1", true, "leader", 1, "n1", 0, 0, 0, List.of(), null, "{}", true);
        var commits =
                new NodeStatus(
                        "n2",
                        true,
                        "follower",
                        1,
                        "n1",
                        7,
                        7,
                        7,
                        "{\"commitIndex\":7,\"appliedIndex\":null,\"lastIndex\":null}");

        List<String> lines =
                StatusView.lines(List.of(bare, commits), List.of(), 120, Paint.of(false));

        assertThat(lines.get(1).replace("n1", "")).doesNotContainPattern("[0-9]");
        assertThat(lines.get(2)).containsOnlyOnce("7");
    }
}
