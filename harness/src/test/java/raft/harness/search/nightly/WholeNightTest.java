package raft.harness.search.nightly;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.judge.Gate;
import raft.harness.judge.Outcome;
import raft.harness.search.shards.Shard;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A night pools the evidence of its tests, and belongs to one state of the program. */
final class WholeNightTest {
    private static final String KILL = "\"provenFaults\":{\"kill\":{\"count\":1,\"millis\":9}}";
    private static final String VALID = "{\"verdict\":\"valid\"," + KILL + "}";
    private static final String PROVES_RAFT = VALID.replace("kill", "raft");
    private static final String LACKS_RAFT =
            inconclusive("raft-proven", "\"untestedFaults\":[\"raft\"]");
    private static final String VIOLATION =
            """
            {"verdict":"violation","explanation":"Stale read","signatures":[{"rule":"terms","kind":"broken-rule"}],\
            "diagnosis":{"words":"Lost write of key 4.","pointers":[{"file":"node.py","line":44,"function":"save"}],\
            "step":{"node":"n1","seconds":1,"rule":"terms","requirement":"x","isProven":true,"words":"It forgot."}}}
            """;

    @TempDir private Path root;
    private final List<NightRun> ended = new ArrayList<>();
    private ProgramVersion program = new ProgramVersion("aaaa", "1");
    private int stopAfter = Integer.MAX_VALUE;
    private Path folder;

    /** The records of the next searches. Without any, a night only tests. */
    private final Deque<String> searches = new ArrayDeque<>();

    private static String inconclusive(String gate, String more) {
        return "{\"verdict\":\"insufficient-evidence\",\"gates\":[{\"name\":\"%s\",\"passed\":false,\"words\":\"too little\"}],%s,%s}"
                .formatted(gate, KILL, more);
    }

    /** Runs two combinations, whose tests print these results. */
    private NightSummary night(String... results) throws Exception {
        ended.clear();
        List<Cell> cells =
                Cell.matrix(
                        List.of("register", "queue"), List.of("all"), List.of("sim"), List.of(5));
        NightSummary summary =
                Night.run(
                        root,
                        new NightOptions(
                                cells,
                                3_600_000,
                                1_000,
                                10,
                                42,
                                1,
                                List.of(),
                                0,
                                Shard.ALL,
                                "mine",
                                searches.isEmpty()
                                        ? NightOptions.Tested.OWN_NODE
                                        : FakeSearch.SEARCHING),
                        new Night.Start(false, true, Duration.ZERO, () -> program, List.of()),
                        (arguments, _, _) ->
                                FakeSearch.isOne(arguments)
                                        ? new FakeSearch(arguments).ended(searches.remove(), 0)
                                        : new Night.Finished(results[ended.size()], 0),
                        new Night.Observer() {
                            @Override
                            public void begins(Path night, boolean resumed) {
                                folder = night;
                            }

                            @Override
                            public void starts(Night.Now now, NightSummary soFar) {}

                            @Override
                            public void ends(NightRun run) {
                                ended.add(run);
                            }

                            @Override
                            public boolean stopRequested() {
                                return ended.size() >= stopAfter;
                            }
                        });
        assertThat(ended).hasSize(results.length);
        return summary;
    }

    @Test
    void inconclusiveTestIsRepeatedWithAnotherSeedAndListed() throws Exception {
        assertThat(night(LACKS_RAFT, PROVES_RAFT, VALID).outcome().exitStatus()).isZero();

        assertThat(ended.get(1).cell()).isEqualTo(ended.get(0).cell());
        assertThat(ended.get(1).seed()).isNotEqualTo(ended.get(0).seed());
        assertThat(folder.resolve("index.html"))
                .content()
                .contains("1 of 3 tests was inconclusive", "too little");
        assertThat(folder.resolve("junit.xml"))
                .content()
                .contains("errors=\"0\" skipped=\"0\"", "too little");
    }

    @Test
    void anotherCombinationCanProveTheFamily() throws Exception {
        assertThat(night(LACKS_RAFT, LACKS_RAFT, LACKS_RAFT, PROVES_RAFT).outcome().exitStatus())
                .isZero();
    }

    @Test
    void familyThatNoTestProvesMakesTheNightInconclusive() throws Exception {
        NightSummary summary = night(LACKS_RAFT, LACKS_RAFT, LACKS_RAFT, VALID);

        assertThat(summary.outcome().exitStatus()).isEqualTo(2);
        assertThat(summary.neverProven()).isEqualTo(Map.of("sim", Set.of("raft")));
    }

    @Test
    void otherCombinationsCannotReplaceFinalReadsOrAHeal() throws Exception {
        String stuck = inconclusive("final-reads", "\"untestedFaults\":[\"raft\"]");
        String unhealed =
                inconclusive(
                        "raft-proven",
                        "\"untestedFaults\":[\"raft\"],\"faults\":[{\"injected\":\"indeterminate\",\"healed\":\"indeterminate\"}]");

        NightSummary summary = night(stuck, unhealed, stuck, PROVES_RAFT);

        assertThat(summary.outcome().exitStatus()).isEqualTo(2);
        assertThat(summary.undecided()).containsExactly(ended.getFirst().cell());
    }

    @Test
    void anotherSeedErasesNoStall() throws Exception {
        String stalled = inconclusive(Gate.DOUBTFUL_STALL.name(), "\"untestedFaults\":[]");

        assertThat(night(stalled, VALID).outcome().exitStatus()).isEqualTo(2);
    }

    @Test
    void violationIsNeverRetriedAway() throws Exception {
        assertThat(night(LACKS_RAFT, VIOLATION, PROVES_RAFT).outcome().exitStatus()).isEqualTo(1);

        searches.addAll(List.of("{\"verdict\":\"violation\",\"failures\":1}", "{}"));
        assertThat(night(VALID, VALID).outcome()).isEqualTo(Outcome.VIOLATION);

        searches.addAll(List.of("{\"verdict\":\"error\"}", "{}"));
        assertThat(night(VALID, VALID).outcome()).isEqualTo(Outcome.ERROR);

        searches.addAll(List.of("{\"verdict\":\"unknown\"}", "{}"));
        assertThat(night(VALID, VALID).outcome()).isEqualTo(Outcome.UNKNOWN);
        searches.addAll(List.of("{\"verdict\":\"insufficient-evidence\"}", "{}", "{}"));
        assertThat(night(VALID, VALID, VALID).outcome().exitStatus()).isZero();
    }

    @Test
    void resumedNightMakesUpForARepetition() throws Exception {
        stopAfter = 1;
        night(LACKS_RAFT);
        stopAfter = Integer.MAX_VALUE;

        assertThat(night(PROVES_RAFT, VALID).runs()).isEqualTo(3);
        assertThat(ended.getFirst().repetition()).isEqualTo(1);
    }

    @Test
    void changedProgramStartsANewNightEvenInTheSameCommit() throws Exception {
        stopAfter = 1;
        night(VIOLATION);
        stopAfter = Integer.MAX_VALUE;
        program = new ProgramVersion("aaaa", "2");

        assertThat(night(VALID, VALID).outcome().exitStatus()).isZero();
    }

    @Test
    void findingHasTheWordsOfWhyAndItsFirstAndLastCommit() throws Exception {
        night(VIOLATION, VALID);
        program = new ProgramVersion("bbbb", "2");
        night(VIOLATION, VALID);

        for (String file : List.of("index.html", "junit.xml")) {
            assertThat(folder.resolve(file))
                    .content()
                    .contains(
                            "Lost write of key 4.",
                            "First wrong step: n1",
                            "node.py:44 save()",
                            "First seen in commit aaaa",
                            "last in commit bbbb")
                    .doesNotContain("Stale read");
        }
        program = new ProgramVersion("cccc", "3");
        assertThat(night(VALID, VALID).earlierFindings())
                .singleElement()
                .matches(span -> span.lastSeen().program().commit().equals("bbbb"));
    }

    @Test
    void pageNamesTheTimeOfEachSearch() throws Exception {
        searches.addAll(List.of("{}", "{\"time\":{\"real\":true,\"whyReal\":\"it is slow\"}}"));
        night(VALID, VALID);

        assertThat(folder.resolve("index.html"))
                .content()
                .contains("Search: the simulator", "Search: real time, because it is slow");
    }

    @Test
    void validNightSaysWhatItDoesNotCover() throws Exception {
        String withoutLeader = VALID.replace("}}}", "}},\"situations\":{\"restart\":0}}");

        assertThat(night(withoutLeader, withoutLeader).outcome().exitStatus()).isZero();

        for (String file : List.of("index.html", "junit.xml")) {
            assertThat(folder.resolve(file))
                    .content()
                    .contains("the lab saw no leader", "1 coverage goal (restart)");
        }
    }
}
