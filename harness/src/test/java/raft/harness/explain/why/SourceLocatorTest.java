package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

final class SourceLocatorTest {
    private static final String GO =
"""
func (rf *Raft) campaign() {
\targs := RequestVoteArgs{LastLogTerm: rf.lastTerm()}
}

// RequestVote compares args.LastLogTerm >= mine, and sets votedFor = candidate.
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
\tif args.LastLogTerm >= rf.lastTerm() {
\t\trf.votedFor = args.CandidateId
\t}
}
""";

    private static final String JAVA =
"""
class Node {
    public synchronized Reply onVote(
            Request request) throws IOException {
        if (request.getLastLogTerm() < lastTerm()) {
            return refuse();
        }
        setVotedFor(request.candidate());
    }
}
""";

    private static final String JAVASCRIPT =
"""
class Node {
  async ballot(message) {
    console.log("lastLogTerm >= " + message.top);
    if (message.lastLogTerm >= this.lastTerm) {
      this._votedFor = message.from;
    }
  }
}
""";

    private static final String RUST =
"""
impl Raft {
    pub fn vote(&mut self, request: Vote) -> bool {
        if request.last_log_term >= self.last_term() {
            self.voted_for = Some(request.from);
        }
    }
}
""";

    @TempDir private Path folder;

    private SourceLocator sourceLocator(String name, String text, Map<String, Set<String>> names)
            throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        // A function that nothing names would be left out.
        Files.writeString(folder.resolve(name), text + "\n// " + text.replaceAll("\\W+", " "));
        return new SourceLocator(SourceProject.of(folder, "./node", ""), names);
    }

    static Stream<Arguments> languages() {
        return Stream.of(
                Arguments.of("raft/vote.go", GO, "raft/vote.go:7 RequestVote()"),
                Arguments.of("Node.java", JAVA, "Node.java:4 onVote()"),
                Arguments.of(
                        "Node.java", "\ufeff" + JAVA.replace("\n", "\r\n"), "Node.java:4 onVote()"),
                Arguments.of("node.js", JAVASCRIPT, "node.js:4 ballot()"),
                Arguments.of("src/lib.rs", RUST, "src/lib.rs:3 vote()"));
    }

    @ParameterizedTest
    @MethodSource("languages")
    void theCheckOfAVoteIsFoundInCodeAndNotInComments(String name, String text, String place)
            throws IOException {
        assertThat(
                        sourceLocator(name, text, Map.of())
                                .of(SourcePattern.COMPARE_LOGS, List.of())
                                .place()
                                .place())
                .isEqualTo(place);
    }

    @Test
    void theProgramsOwnNamesLeadToItsHandler() throws IOException {
        String text =
"""
def ballot(self, m):
    if m['top_epoch'] >= self.mine:
        self.vote = m['from']
""";

        assertThat(sourceLocator("a.py", text, Map.of()).of(SourcePattern.COMPARE_LOGS, List.of()))
                .isNull();
        assertThat(
                        sourceLocator("a.py", text, Map.of("lastLogTerm", Set.of("top_epoch")))
                                .of(SourcePattern.COMPARE_LOGS, List.of())
                                .place()
                                .line())
                .isEqualTo(2);
    }

    @Test
    void aVoteThatIsSavedIsNotCalledUnsaved() throws IOException {
        String saved = GO.replace("args.CandidateId\n", "args.CandidateId\n\t\trf.persist()\n");

        assertThat(
                        sourceLocator("raft.go", GO, Map.of())
                                .of(SourcePattern.UNSAVED_VOTE, List.of())
                                .place()
                                .line())
                .isEqualTo(8);
        assertThat(
                        sourceLocator("raft.go", saved, Map.of())
                                .of(SourcePattern.UNSAVED_VOTE, List.of()))
                .isNull();
    }

    @Test
    void aSenderIsSuspectUnlessItChecksItsRoleUnderTheSameLock() throws IOException {
        String sender =
"""
func (rf *Raft) send(peer int) {
\trf.mu.Lock()
\tif rf.role != Leader {
\t\treturn
\t}
\tGAP
\targs := AppendEntriesArgs{Term: rf.currentTerm, PrevLogIndex: rf.nextIndex[peer] - 1}
\trf.mu.Unlock()
}
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
\tif args.Term < rf.currentTerm {
\t\treply.Term = rf.currentTerm
\t}
}
""";
        SourceLocator right = sourceLocator("raft.go", sender.replace("GAP", ""), Map.of());
        assertThat(right.of(SourcePattern.UNCHECKED_SENDER, List.of())).isNull();
        assertThat(right.of(SourcePattern.KEPT_ROLE, List.of())).isNull();

        String racy = sender.replace("GAP", "rf.mu.Unlock()\n\trf.mu.Lock()");
        assertThat(
                        sourceLocator("raft.go", racy, Map.of())
                                .of(SourcePattern.UNCHECKED_SENDER, List.of())
                                .place()
                                .place())
                .isEqualTo("raft.go:8 send()");
    }

    @Test
    void aNewLeaderThatClearsItsVoteIsFound() throws IOException {
        String text =
"""
func (rf *Raft) observe(term int) {
\tif term > rf.currentTerm {
\t\trf.currentTerm = term
\t\trf.votedFor = -1
\t}
}
func (rf *Raft) becomeLeader() {
\trf.votedFor = -1
}
""";
        SourceLocator sourceLocator = sourceLocator("raft.go", text, Map.of());

        assertThat(
                        Stream.of(SourcePattern.CLEAR_VOTE, SourcePattern.UNGUARDED_CLEAR)
                                .map(sourcePattern ->
                                        sourceLocator.of(sourcePattern, List.of()).place()))
                .allMatch(pointer -> pointer.place().equals("raft.go:8 becomeLeader()"));
    }

    @Test
    void aFileWithTheNameOfAFrameIsNotEnough() throws IOException {
        Files.writeString(folder.resolve("server.go"), GO);
        SourceLocator sourceLocator = sourceLocator("kv/rsm/server.go", GO, Map.of());

        for (String other : List.of(folder + "/raftlab/server.go", "raftlab/server.go")) {
            assertThat(sourceLocator.of(StackTraceParser.of("\t" + other + ":3 +0x1d")))
                    .as(other)
                    .isEmpty();
        }
        for (String own :
                List.of(
                        folder + "/kv/rsm/server.go",
                        "/app/kv/rsm/server.go",
                        "module/rsm/server.go")) {
            assertThat(
                            sourceLocator
                                    .of(StackTraceParser.of("\t" + own + ":3 +0x1d"))
                                    .getFirst()
                                    .file())
                    .isEqualTo("kv/rsm/server.go");
        }
    }

    @Test
    void aFrameOfJavaIsMatchedByItsPackage() throws IOException {
        var _ = sourceLocator("a/Node.java", "package shop.a;\n" + JAVA, Map.of());
        SourceLocator sourceLocator =
                sourceLocator("b/Node.java", "package shop.b;\n" + JAVA, Map.of());

        assertThat(
                        sourceLocator
                                .of(
                                        StackTraceParser.of(
                                                "\tat shop.b.Node$Vote.lambda$run$0(Node.java:4)"))
                                .getFirst()
                                .file())
                .isEqualTo("b/Node.java");
        assertThat(sourceLocator.of(StackTraceParser.of("\tat io.library.Node.run(Node.java:4)")))
                .isEmpty();
    }

    @Test
    void testsAndOtherPeoplesCodeAreLeftOut() throws IOException {
        for (String name :
                new String[] {
                    "vendor/x/raft.go", "raft_test.go", ".old/raft.go", "histories/n1/raft.go"
                }) {
            assertThat(sourceLocator(name, GO, Map.of()).hasSource()).as(name).isFalse();
        }
    }

    @Test
    void anExceptionPointsAtTheInnermostFrameOfTheProject() throws IOException {
        SourceLocator sourceLocator = sourceLocator("raft/vote.go", GO, Map.of());
        String panic =
"""
panic: runtime error: index out of range

goroutine 7 [running]:
\t/usr/local/go/src/runtime/vote.go:3 +0x1d
\t/build/raft/vote.go:8 +0x1d
\t/build/raft/vote.go:2 +0x1d
""";
        String traceback =
"""
Traceback:
  File "/x/raft/vote.go", line 2, in a
  File "/x/raft/vote.go", line 7, in b
  File "/usr/lib/python3/json.py", line 3, in c
""";

        assertThat(sourceLocator.of(StackTraceParser.of(panic)).getFirst().line()).isEqualTo(8);
        assertThat(sourceLocator.of(StackTraceParser.of(traceback)).getFirst().line()).isEqualTo(7);
        assertThat(sourceLocator.of(StackTraceParser.of("\tat Other.run(vote.go:999)"))).isEmpty();
    }

    @Test
    void anExceptionInAHelperAlsoPointsAtItsFirstLongerCaller() throws IOException {
        String helpers = "func at(i int) {\n\treturn log[i]\n}\nfunc term(i int) {\n\tat(i)\n}\n";
        String caller = "func send() {\n" + "\tterm(next)\n".repeat(20) + "}\n";
        SourceLocator sourceLocator =
                sourceLocator(
                        "raft.go", helpers + caller + "func run() {\n\tsend()\n}\n", Map.of());

        assertThat(
                        sourceLocator.of(
                                StackTraceParser.of("raft.go:2\nraft.go:5\nraft.go:9\nraft.go:30")))
                .extracting(Diagnosis.Pointer::place)
                .containsExactly("raft.go:2 at()", "raft.go:9 send()");
        assertThat(sourceLocator.of(StackTraceParser.of("raft.go:9\nraft.go:30"))).hasSize(1);
        assertThat(sourceLocator.of(StackTraceParser.of("raft.go:2\nraft.go:5\nraft.go:30")))
                .as("all functions are short")
                .extracting(Diagnosis.Pointer::place)
                .containsExactly("raft.go:2 at()", "raft.go:5 term()");
    }

    @Test
    void aMatchIndexFromTheRequestIsNoGuess() throws IOException {
        String text =
                "func commit() {\n\tif reply.Success {\n\t\trf.matchIndex[peer] = %s\n\t}\n}\n";

        for (String right :
                List.of("args.PrevLogIndex + len(args.Entries)", "previous + len(entries)")) {
            assertThat(
                            sourceLocator("raft.go", text.formatted(right), Map.of())
                                    .of(SourcePattern.GUESSED_MATCH, List.of()))
                    .isNull();
        }
        assertThat(
                        sourceLocator("raft.go", text.formatted("len(rf.log) - 1"), Map.of())
                                .of(SourcePattern.GUESSED_MATCH, List.of())
                                .place()
                                .line())
                .isEqualTo(3);
    }

    @Test
    void theHelpersOfALeaderAreFound() throws IOException {
        String text =
"""
def init_leader(self):
    self.next_index = [len(self.log)] * self.size
    RESET
def quorum(self):
    return self.size // 2
""";
        SourceLocator wrong = sourceLocator("node.py", text.replace("RESET", ""), Map.of());
        assertThat(wrong.of(SourcePattern.KEPT_MATCH, List.of()).place().place())
                .isEqualTo("node.py:2 init_leader()");
        assertThat(wrong.of(SourcePattern.MAJORITY, List.of()).place().place())
                .isEqualTo("node.py:5 quorum()");

        String right = text.replace("RESET", "self.match_index = [0] * self.size");
        assertThat(
                        sourceLocator("node.py", right, Map.of())
                                .of(SourcePattern.KEPT_MATCH, List.of()))
                .isNull();
    }
}
