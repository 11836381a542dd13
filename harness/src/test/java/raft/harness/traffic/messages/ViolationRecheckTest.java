package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.clients.program.Message;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.function.Consumer;

/** Breaches that another reading excuses. Each story begins after {@link Scene#beginCalmly}. */
class ViolationRecheckTest {
    private static final String ALL_VOTE = "learners = none\nassume = majorities\n";

    private static Scene play(String names, Consumer<Scene> story) {
        Scene scene = new Scene(names, true);
        scene.beginCalmly();
        scene.messages.endCalm();
        story.accept(scene);
        return scene;
    }

    /** The story must get a warning that names a line, and with that line a violation. */
    private static void assertDoubtful(
            Rule rule, String names, String line, Consumer<Scene> story) {
        Scene doubtful = play(names, story);
        assertThat(doubtful.broken()).isEmpty();
        assertThat(doubtful.warnings()).contains(rule.name(), "If not, write '" + line + "'");
        assertThat(doubtful.summary().rules())
                .filteredOn(one -> one.rule().equals(rule.name()))
                .singleElement()
                .matches(one -> one.cases() == 0 && !one.whyOff().isEmpty());

        assertThat(play(names + line, story).messages.broken())
                .extracting(Judgment::rule)
                .contains(rule);
    }

    private static void assertClean(Scene scene) {
        assertThat(scene.broken()).isEmpty();
        assertThat(scene.warnings()).isEmpty();
    }

    private static void commitWith(Scene scene, int follower, int index) {
        scene.accept(scene.append(1, follower, 1, 3, 1, index - 3, index - 1));
        scene.append(1, follower, 1, index, 1, 0, index);
    }

    @Test
    void nodesThatNeverStandMayBeLearners() {
        Consumer<Scene> story = scene -> commitWith(scene, 2, 4);

        assertDoubtful(
                Rules.COMMITTED_ON_MAJORITY, "assume = majorities\n", "learners = none", story);
        Scene told = play("learners = n4, n5", story);
        assertClean(told);
        assertThat(told.messages.mayHaveOtherVoters(List.of(told.node(5)))).isTrue();
    }

    @Test
    void theRestOfTheRunRefutesEachChoiceOfLearners() {
        Scene scene = play("assume = majorities", _ -> {});
        for (int follower = 2; follower <= 4; follower++) {
            assertThat(scene.broken()).isEmpty();
            commitWith(scene, follower, follower + 2);
        }

        assertThat(scene.broken()).singleElement().asString().contains("only 2 of the nodes");
    }

    @Test
    void aNodeThatIsNeverAskedMakesNoQuorumOfTwo() {
        Scene scene = new Scene("assume = majorities", true);
        scene.beginCalmly(4);
        commitWith(scene, 5, 4);

        assertThat(scene.messages.broken())
                .extracting(Judgment::rule)
                .contains(Rules.COMMITTED_ON_MAJORITY);
    }

    @Test
    void anAppendThatNamesNoEntryMayComeFromACandidate() {
        assertDoubtful(
                Rules.ELECTION,
                ALL_VOTE,
                "assume = plain-messages",
                scene -> {
                    scene.ask(2, 3, 2, 3, 1);
                    scene.append(2, 3, 2, -1, -1, 0, -1);
                });
    }

    @Test
    void anEntryWithTheTermZeroMayHaveAnyTerm() {
        Scene scene = play("", _ -> {});
        scene.say(1, 2, "{'term':1,'prevLogIndex':3,'entries':[{'term':0}]}");
        scene.accept(scene.append(1, 2, 1, 4, 1, 1, 3));

        assertClean(scene);
    }

    @Test
    void largeElectionsMayAllowSmallCommits() {
        assertClean(play("assume = other-quorums", scene -> commitWith(scene, 2, 4)));
        assertDoubtful(
                Rules.COMMITTED_ON_MAJORITY,
                "learners = none\n",
                "assume = majorities",
                scene -> commitWith(scene, 2, 4));
    }

    @Test
    void anUnknownEntryMayChangeTheMembers() {
        Consumer<Scene> story =
                scene -> {
                    scene.say(
                            1,
                            2,
                            "{'term':1,'prevLogIndex':3,'entries':[{'term':1,'op':'retire 5'}]}");
                    commitWith(scene, 2, 4);
                };

        assertDoubtful(Rules.COMMITTED_ON_MAJORITY, ALL_VOTE, "ignore = retire", story);
        assertClean(play("membership = retire", story));
    }

    @Test
    void anUnknownMessageMayBeAnAcknowledgement() {
        assertDoubtful(
                Rules.COMMITTED_ON_MAJORITY,
                ALL_VOTE,
                "other = stored",
                scene -> {
                    scene.append(1, 3, 1, 3, 1, 1, 3);
                    scene.say(3, 1, "{'type':'stored','index':4}");
                    commitWith(scene, 2, 4);
                });
    }

    @Test
    void unknownDataInAnAppendMayBeEntries() {
        assertDoubtful(
                Rules.COMMITTED_ON_MAJORITY,
                ALL_VOTE,
                "ignore = z",
                scene -> {
                    scene.accept(
                            scene.say(
                                    1,
                                    3,
                                    "{'term':1,'prevLogIndex':3,'entries':[],'z':'%s'}",
                                    "f0".repeat(30)));
                    commitWith(scene, 2, 4);
                });
    }

    private static void pollTwice(Scene scene) {
        for (int candidate : new int[] {3, 4}) {
            scene.grant(
                    scene.say(
                            candidate,
                            2,
                            "{'term':2,'lastLogIndex':3,'lastLogTerm':1,'mode':'poll'}"));
        }
    }

    @Test
    void anUnknownWordMayMarkAPreVote() {
        assertDoubtful(Rules.ONE_VOTE, "", "ignore = mode", ViolationRecheckTest::pollTwice);
        assertClean(play("preVote = mode is poll", ViolationRecheckTest::pollTwice));
    }

    @Test
    void aLeaderThatIsElectedWithSuchRequestsShowsThatTheyAreReal() {
        Scene scene = play(ALL_VOTE, ViolationRecheckTest::pollTwice);
        scene.grant(scene.say(3, 5, "{'term':2,'lastLogIndex':3,'lastLogTerm':1,'mode':'poll'}"));
        scene.append(3, 5, 2, 3, 1, 0, 3);

        assertThat(scene.broken()).singleElement().asString().startsWith("one vote per term");
    }

    @Test
    void aVoteMayNameAnotherCandidate() {
        assertDoubtful(
                Rules.ONE_VOTE,
                "",
                "ignore = candidate",
                scene -> {
                    for (int candidate : new int[] {3, 4}) {
                        scene.deliver(
                                scene.answer(
                                        scene.ask(candidate, 2, 2, 3, 1),
                                        "{'term':2,'voteGranted':true,'candidate':'n3'}"));
                    }
                });
    }

    @Test
    void aFollowerMayTakeNoMoreEntriesThanALeaderHasReliedOn() {
        assertDoubtful(
                Rules.ACKNOWLEDGED_ARE_KEPT,
                "",
                "assume = whole-appends",
                scene -> {
                    scene.accept(scene.append(1, 2, 1, 3, 1, 9, 3));
                    scene.ask(2, 3, 2, 5, 1);
                });
    }

    @Test
    void aNumberThatFollowsTheAppendsIsAdoptedAsTheMatchIndex() {
        Scene scene = play("", _ -> {});
        for (int end : new int[] {4, 5, 6, 12}) {
            scene.deliver(
                    scene.answer(
                            scene.append(1, 2, 1, 3, 1, end - 3, 3),
                            "{'term':1,'success':true,'lastLogIndex':%d}",
                            Math.min(end, 7)));
        }
        scene.ask(2, 3, 2, 7, 1);

        assertClean(scene);
        assertThat(scene.summary().unchecked()).isEmpty();
    }

    @Test
    void aLeaderThatStepsBackShowsWhichAnswersAreRefusals() {
        Scene scene = play("", _ -> {});
        scene.elect(1, 2, 9, 1, 3, 4);
        for (int before = 9; before > 5; before--) {
            scene.deliver(
                    scene.answer(
                            scene.append(1, 2, 2, before, 1, before == 9 ? 1 : 0, 3),
                            "{'term':2,'success':true,'code':409}"));
        }
        scene.ask(2, 3, 3, 3, 1);

        assertClean(scene);
        assertThat(scene.summary().unchecked()).isEmpty();
    }

    @Test
    void aReportThatContradictsAnAppendPutsItInDoubt() {
        for (String role : List.of("leader", "follower")) {
            Scene scene = play("", _ -> {});
            String append =
                    "{'term':1,'prevLogIndex':3,'prevLogTerm':1,'entries':[],'leaderCommit':3,'hop':1}";
            scene.accept(scene.say(1, 2, append));
            scene.append(1, 2, 1, 3, 1, 0, 3);
            scene.node(2)
                    .state
                    .reported(Message.JSON.createObjectNode().put("role", role).put("term", 1), 0);
            scene.say(2, 3, append);
            scene.say(2, 4, append);
            scene.messages.reported(scene.node(2));

            assertThat(scene.broken().isEmpty()).as(role).isEqualTo(role.equals("follower"));
        }
    }

    @Test
    void afterTheEndOfTheTraceOnlyABreachWithoutDoubtsIsAViolation() {
        Scene doubtful = new Scene("", true, 12_000);
        doubtful.beginCalmly();
        pollTwice(doubtful);
        Scene sure = new Scene("", true, 12_000);
        sure.beginCalmly();
        sure.elect(3, 2, 3, 1, 2);
        sure.elect(4, 2, 3, 1, 2);

        assertThat(doubtful.broken()).isEmpty();
        assertThat(doubtful.warnings()).contains("ignore = mode");
        assertThat(sure.broken()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0})
    void aLateCommitDoesNotShowWhatTheCommitIndexMeans(int empty) {
        Scene scene = new Scene(ALL_VOTE + "assume = plain-messages", true);
        scene.elect(1, 1, empty, 0, 2, 3, 4, 5);
        scene.accept(scene.append(1, 2, 1, empty, 0, 1, empty + 1));
        for (int last = empty + 1; last < 8; last++) {
            // The leader sends a count of entries, and commits only after two heartbeats.
            scene.accept(scene.append(1, 3, 1, last - 1, last - 1 == empty ? 0 : 1, 1, last));
            for (int beat = 0; beat < 2; beat++) {
                scene.accept(scene.append(1, 2, 1, last, 1, 0, last));
            }
            scene.accept(scene.append(1, 2, 1, last, 1, 1, last));
            scene.accept(scene.append(1, 2, 1, last + 1, 1, 0, last + 1));
        }
        assertThat(scene.broken()).isEmpty();
    }
}
