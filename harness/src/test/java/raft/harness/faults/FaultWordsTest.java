package raft.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

final class FaultWordsTest {
    @Test
    void linksBetweenTwoGroupsAreShownAsGroups() {
        assertThat(FaultWords.links("cut [n1->n3, n2->n3, n3->n1, n3->n2]"))
                .isEqualTo("cut n3 <-> n1,n2");
        assertThat(FaultWords.links("dropped on n1->n3, n1->n2"))
                .isEqualTo("dropped on n1 -> n2,n3");
        assertThat(FaultWords.links("cut [n1->n2]")).isEqualTo("cut [n1->n2]");
    }

    @Test
    void completeListOfLinksIsShownAsAllLinks() {
        assertThat(
                        FaultWords.links(
                                "lose 10 % on [n1->n2, n1->n3, n2->n1, n2->n3, n3->n1, n3->n2]"))
                .isEqualTo("lose 10 % on all links between n1,n2,n3");
    }

    @Test
    void linesThatDifferOnlyInNamesAndNumbersAreShownOnce() {
        assertThat(
                        FaultWords.brief(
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
