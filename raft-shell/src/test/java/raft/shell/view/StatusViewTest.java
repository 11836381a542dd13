package raft.shell.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import raft.harness.cluster.NodeStatus;

import java.util.List;

/** The lines below the table of 'status', and its columns on a narrow terminal. */
final class StatusViewTest {
    private static NodeStatus node(String name, String role, long term, @Nullable String leader) {
        return new NodeStatus(name, true, role, term, leader, 0, 0, 0, "");
    }

    private static String said(NodeStatus... nodes) {
        return String.join(
                " ",
                StatusView.lines(List.of(nodes), 120, Paint.of(false)).stream()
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
        assertThat(StatusView.lines(List.of(cut), 60, Paint.of(false)))
                .anyMatch(line -> line.endsWith("no n2"));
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

        List<String> lines = StatusView.lines(List.of(bare, commits), 120, Paint.of(false));

        assertThat(lines.get(1).replace("n1", "")).doesNotContainPattern("[0-9]");
        assertThat(lines.get(2)).containsOnlyOnce("7");
    }
}
