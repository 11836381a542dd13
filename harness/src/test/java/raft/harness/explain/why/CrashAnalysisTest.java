package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.RaftFields;
import raft.harness.cluster.RaftFields.Kind;
import raft.harness.judge.Rules;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

final class CrashAnalysisTest {
    private static final long SECOND = 1_000_000_000;
    private static final String BAD_INDEX = "panic: runtime error: index out of range [-1]";
    private static final String SOURCE =
"""
func (rf *Raft) advance() {
\tuse(rf.log[rf.commitIndex-rf.base])
}
func (rf *Raft) readPersist() {
\tdecoder.Decode(&rf.log)
}
func (rf *Raft) onAnswer() {
\tif reply.Success {
\t\trf.matchIndex[peer] = reply.Length
\t}
}
""";

    @TempDir private Path folder;
    private final List<SentMessage> messages = new ArrayList<>();

    private void send(int second, Kind kind, Boolean yes) {
        RaftFields raftFields =
                new RaftFields(
                        second, kind, 2L, null, null, null, null, yes, null, null, true, null,
                        null);
        messages.add(
                new SentMessage(second * SECOND, second * SECOND, "n1", "n2", "", "", raftFields));
    }

    /** Returns the functions to look at. The node n1 restarts after 3 s, and crashes after 9 s. */
    private List<String> functions(String exception) throws IOException {
        Files.writeString(
                folder.resolve("raft.go"), SOURCE + "var handlers = {readPersist, onAnswer}\n");
        DetectedFailure crash =
                new DetectedFailure(
                        Rules.CRASH, "n1 ended", "n1", 9 * SECOND, 9 * SECOND, List.of());
        RecordedFacts facts =
                new RecordedFacts(
                        List.of(crash),
                        List.of(),
                        List.of(),
                        null,
                        List.of(),
                        Set.of(),
                        new TreeMap<>(Map.of("n1", List.of(), "n2", List.of())),
                        messages,
                        Map.of(),
                        Map.of("n1", List.of(3 * SECOND)),
                        List.of(),
                        List.of(
                                new RecordedFacts.Thrown(
                                        9 * SECOND, "n1", exception, true, "raft.go:2")),
                        Map.of(),
                        RunFacts.ALL_LINKS,
                        List.of(),
                        List.of(),
                        new RecordedFacts.Coverage(true, false, true, true, true, false),
                        SourceProject.of(folder, "./node", ""));
        return new FailureDiagnoser(facts)
                .diagnosis().pointers().stream().map(Diagnosis.Pointer::function).toList();
    }

    @Test
    void aBadIndexMayComeFromTheRestart() throws IOException {
        send(8, Kind.APPEND, null);

        assertThat(functions(BAD_INDEX)).containsExactly("advance", "readPersist");
    }

    @Test
    void aRestartIsNoSuspectAfterAnAcceptedAppend() throws IOException {
        send(5, Kind.APPEND_ANSWER, true);
        send(8, Kind.APPEND, null);

        assertThat(functions(BAD_INDEX)).containsExactly("advance");
    }

    @Test
    void anotherExceptionPointsOnlyAtItsOwnPlace() throws IOException {
        send(8, Kind.APPEND, null);

        assertThat(functions("panic: close of closed channel")).containsExactly("advance");
    }
}
