package raft.shell.test;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.episodes.PlayedEpisodeTally;

import java.util.List;

/** The last line of a search. */
final class SearchOutlookTest {

    private static PlayedEpisodeTally played(int lastNew, int count) {
        var played = new PlayedEpisodeTally();
        for (int turn = 1; turn <= count; turn++) {
            played.addTurn();
            played.addReached(List.of(Math.min(turn, lastNew)));
        }
        return played;
    }

    @Test
    void moreTimeHelpsUntilTheNewsIsOld() {
        assertThat(SearchReport.outlook(played(60, 100), null, "fault sequence"))
                .isEqualTo(
                        " More time is likely to help: the search last saw something new in fault"
                                + " sequence 60 of 100.");
        assertThat(SearchReport.outlook(played(40, 100), null, "fault sequence"))
                .contains("may add little");
    }

    @Test
    void fewEpisodesOrAMissingGoalSettleNothing() {
        assertThat(SearchReport.outlook(played(1, 10), null, "fault sequence"))
                .contains("likely to help");
        assertThat(SearchReport.outlook(played(1, 100), new Coverage(), "fault sequence"))
                .contains("likely to help", "goals left");
        assertThat(SearchReport.outlook(played(0, 0), null, "fault sequence")).isEmpty();
    }
}
