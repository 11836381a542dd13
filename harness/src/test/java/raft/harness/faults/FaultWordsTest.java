package raft.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.explain.earlier.OlderActions;

import java.util.List;

final class FaultWordsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cut [n1->n2] | n1 cannot reach n2
                    cut [n1->n3, n2->n3, n3->n1, n3->n2] | n3 is cut off from n1,n2
                    cut [a->c, b->c, c->a, c->b, d->a] | c is cut off from a,b; d cannot reach a
                    cut [a->c, a->d, b->c, b->d, c->a, c->b, d->a, d->b] | a,b are cut off from c,d
                    cut [a->b, a->c, b->a, b->c, c->a, c->b] | all links between a,b,c are cut
                    lose 10 % on [a->b, a->c, b->a, b->c, c->a, c->b] | lose 10 % on all links between a,b,c
                    lose 10 % on [n1->n3, n2->n3, n3->n1, n3->n2] | lose 10 % on n3 <-> n1,n2
                    lose 10 % on [n1->n2] | lose 10 % on n1->n2
                    kill [n1, n2] | kill n1, n2
                    start-partition | start-partition
                    """)
    void linksAreShownAsGroups(String recorded, String words) {
        assertThat(FaultWords.action(OlderActions.effect("", recorded))).isEqualTo(words);
    }

    @Test
    void historyKeepsTheEffectOfAnAction() {
        List<Link> links = List.of(new Link("n1", "db-2"), new Link("db-2", "n3"));
        List<String> nodes = List.of("n1", "db-2");
        for (FaultAction action :
                List.of(
                        new FaultAction.Cut(links),
                        new FaultAction.Flap(links, 10),
                        new FaultAction.PacketLoss(links, 10),
                        new FaultAction.PacketDelay(links, 10, 1),
                        new FaultAction.PacketDuplication(links, 10),
                        new FaultAction.PacketReordering(links, 10, 1),
                        new FaultAction.PacketCorruption(links, 10),
                        new FaultAction.PacketRate(links, 10),
                        new FaultAction.PacketHold(links, 0),
                        new FaultAction.Kill(nodes),
                        new FaultAction.Stop(nodes),
                        new FaultAction.Pause(nodes),
                        new FaultAction.RollingRestart(nodes))) {
            assertThat(OlderActions.effect("", action.toString()))
                    .isEqualTo(FaultEffect.of(action));
        }
    }

    @Test
    void linksInEvidenceAreShownAsGroups() {
        assertThat(EvidenceLines.brief(List.of("dropped on n1->n3, n1->n2")))
                .containsExactly("dropped on n1 -> n2,n3");
    }

    @Test
    void linesThatDifferOnlyInNamesAndNumbersAreShownOnce() {
        assertThat(
                        EvidenceLines.brief(
                                List.of(
                                        "IPv4 probes on n1->n2: 9.7 % lost",
                                        "IPv4 probes on n1->n3: 8.0 % lost",
                                        "IPv4 probes on n2->n3: 11.0 % lost",
                                        "the rule is there")))
                .containsExactly(
                        "IPv4 probes on n1->n2: 9.7 % lost; and 2 similar lines",
                        "the rule is there");
    }
}
