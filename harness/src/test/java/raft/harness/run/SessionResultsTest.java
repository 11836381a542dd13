package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.Value;
import raft.harness.cluster.Exit;
import raft.harness.cluster.Invocation;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.Promise;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.support.files.Secrets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** When a session of the shell accuses its nodes, and when it does not. */
final class SessionResultsTest {
    private static final List<String> NODES = List.of("n1");
    private static final String UNPROVEN = "insufficient-evidence";
    private static final SessionWaivers FORGETS =
            new SessionWaivers(Set.of(Promise.DURABILITY), false);

    private final SessionRecord session = new SessionRecord(NODES);
    private final List<HistoryEvent> events = new ArrayList<>();
    private RunFolder folder;
    private long nanos;

    @BeforeEach
    void write(@TempDir Path root) throws IOException {
        folder = RunFolder.create(root, "shell", 1, Instant.now());
        succeed("write", Value.of(1));
    }

    /** Adds an operation on one key. All report the same log index, as reads do. */
    private void succeed(String f, Value value) {
        Value sent = f.equals("write") ? value : Value.NIL;
        Invocation asked = new Invocation(0, "n1", f, Value.of(0), sent, 1);
        session.invoked(asked, event(Type.INVOKE, f, sent));
        session.completed(asked, event(Type.OK, f, value));
    }

    private HistoryEvent event(Type type, String f, Value value) {
        events.add(
                new HistoryEvent(
                        events.size(), ++nanos, 0, type, f, Value.of(0), value, "n1", null, 1, 2));
        return events.getLast();
    }

    private void readNothing() {
        succeed("read", Value.NIL);
    }

    private void injectAndHeal(FaultAction action) {
        ActiveFault fault = new ActiveFault(1, "typed", action);
        session.injectionAsked(fault, true, ++nanos);
        session.healAsked(fault, ++nanos);
    }

    private String verdict(SessionWaivers waivers) {
        var command = new RunParameters.Command(List.of("raft"), null, List.of());
        var origin =
                new RunParameters.Origin(
                        "s1", "docker", "raft", null, null, null, List.of(), true, command,
                        List.of(), null);
        var header = new HistoryHeader(HistoryHeader.SCHEMA, "s1", "shell", "store", NODES, 1);
        Results results =
                new SessionResults(
                                folder,
                                RunParameters.ofSession(origin, 1, 1),
                                new RunOutput(
                                        folder.path(), List.of(), SubjectRunDefaults.SIMULATED),
                                new Secrets(),
                                _ -> {})
                        .save(
                                session,
                                new History(header, events),
                                SubjectRunDefaults.SIMULATED,
                                waivers);
        return results.verdict();
    }

    @Test
    void aWriteThatARestartLostCountsOnlyIfDurabilityIsPromised() {
        injectAndHeal(new FaultAction.Kill(NODES));
        readNothing();

        assertThat(verdict(SessionWaivers.NONE)).isEqualTo("violation");
        assertThat(verdict(FORGETS)).isEqualTo(UNPROVEN);
    }

    @Test
    void aValueThatAnotherClientMayHaveWrittenAccusesNoNode() {
        succeed("read", Value.of(77));

        assertThat(verdict(SessionWaivers.NONE)).isEqualTo(UNPROVEN);
    }

    @Test
    void aLaterRestartExcusesNothing() {
        readNothing();
        injectAndHeal(new FaultAction.Kill(NODES));

        assertThat(verdict(FORGETS)).isEqualTo("violation");
    }

    @Test
    void onlyANodeThatRepairsItsLogMustSurviveDamageToIt() {
        injectAndHeal(new FaultAction.OldFile(NODES));
        readNothing();

        assertThat(verdict(new SessionWaivers(Set.of(), true))).isEqualTo("violation");
        assertThat(verdict(new SessionWaivers(Set.of(), false))).isEqualTo(UNPROVEN);
    }

    @Test
    void aLeaseIsNotBlamedForAWrongClock() {
        injectAndHeal(new FaultAction.ClockDrift(NODES, 50));
        succeed("lease-read", Value.NIL);

        assertThat(verdict(new SessionWaivers(Set.of(Promise.WRONG_CLOCKS), true)))
                .isEqualTo(UNPROVEN);
    }

    @Test
    void aStaleReadCanBeWaived() {
        readNothing();

        assertThat(verdict(new SessionWaivers(Set.of(Promise.FRESH_READS), true)))
                .isEqualTo(UNPROVEN);
    }

    @Test
    void aKeyThatAGuestMayHaveDeletedIsNoViolation() throws IOException {
        readNothing();
        assertThat(verdict(SessionWaivers.NONE)).isEqualTo("violation");

        Files.createFile(folder.path().resolve(SessionResults.OTHER_WRITERS));
        assertThat(verdict(SessionWaivers.NONE)).isEqualTo(UNPROVEN);
    }

    @Test
    void aReadAtTheIndexOfAWriteIsNoSecondWrite() {
        succeed("stale-read", Value.of(1));
        succeed("lease-read", Value.of(1));

        assertThat(verdict(SessionWaivers.NONE)).isEqualTo("valid");
    }

    @Test
    void aNodeThatEndedWithoutAFaultMakesASessionNotValid() {
        session.exits = List.of(new Exit("n1", 0, 0));

        assertThat(verdict(SessionWaivers.NONE)).isEqualTo(UNPROVEN);
    }
}
