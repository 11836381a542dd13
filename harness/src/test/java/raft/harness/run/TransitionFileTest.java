package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.cluster.Transition;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

final class TransitionFileTest {
    @Test
    void changesAreReadAsTheyWereWritten(@TempDir Path folder) throws IOException {
        List<Transition> changes =
                List.of(
                        Transition.ofRole("n1", 1, 10, 0, "", "follower", ""),
                        new Transition("n1", 2, 20, "vote", 1, "n1", "votes for n1"),
                        new Transition(
                                "n1",
                                3,
                                30,
                                "role",
                                1,
                                "leader",
                                "any -> other: words",
                                "candidate",
                                "leader",
                                "a majority voted"));
        try (TransitionFile file = new TransitionFile(folder)) {
            for (Transition change : changes) {
                file.write(change);
            }
        }

        assertThat(TransitionFile.read(folder)).isEqualTo(changes);
    }

    @ParameterizedTest
    @CsvSource({
        "role, leader -> follower: saw term 2: n2 -> n1, leader, follower, saw term 2: n2 -> n1",
        "role, follower -> pre-candidate, follower, pre-candidate, ''",
        "role, start -> follower, '', follower, ''",
        "role, starts, '', '', ''",
        "log, cas 1 -> 2, '', '', ''"
    })
    void lineOfAnEarlierReleaseGetsItsFactsFromItsSentence(
            String topic, String words, String before, String after, String cause) {
        String line =
                """
                {"schema":1,"node":"n1","number":4,"millis":50,"topic":"%s","term":2,"value":"x","words":"%s"}
                """
                        .formatted(topic, words);

        assertThat(TransitionFile.parse(line))
                .isEqualTo(new Transition("n1", 4, 50, topic, 2, "x", words, before, after, cause));
    }
}
