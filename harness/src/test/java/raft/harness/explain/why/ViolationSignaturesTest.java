package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.stream.Stream;

final class ViolationSignaturesTest {
    private static final String PYTHON =
            """
            Traceback (most recent call last):
              File "/home/a/node.py", line 9, in main
                apply(entry)
              File "/home/a/node.py", line %d, in %s
                json.loads(table[key])
              File "/usr/lib/python3.11/json/__init__.py", line 346, in loads
                return decode(s)
            KeyError: '%s'
            """;

    @Test
    void aPlaceSurvivesOtherValuesAndLines() {
        assertThat(ViolationSignatures.place(PYTHON.formatted(20, "apply", "n1")))
                .isEqualTo("KeyError in node.py apply()")
                .isEqualTo(ViolationSignatures.place(PYTHON.formatted(27, "apply", "other")))
                .isNotEqualTo(ViolationSignatures.place(PYTHON.formatted(20, "restore", "n1")));
    }

    @Test
    void eachLanguageNamesItsErrorAndFunction() {
        String go =
                """
                panic: runtime error: index out of range [5] with length 3

                goroutine 41 [running]:
                log.Panicf({0x7b, 0x1})
                \t/usr/lib/go-1.19/src/log/log.go:395 +0x67
                example.org/raft.(*Raft).commit(0xc000122000, {0x5, 0x2})
                \t/home/a/raft/raft.go:311 +0x1d
                """;
        String java =
                """
                Exception in thread "main" java.lang.IllegalStateException: term 7 of n2 is old
                \tat java.base/java.util.Objects.check(Objects.java:10)
                \tat org.example.Log.append(Log.java:44)
                """;
        String node =
                """
                /home/a/node.js:12
                    throw new TypeError("no entry at 7");
                    ^

                TypeError: no entry at 7
                    at Raft.commit (/home/a/node.js:12:11)
                    at Module._compile (node:internal/modules/cjs/loader:1256:14)
                """;
        String rust =
                """
                thread 'main' panicked at src/log.rs:12:5:
                attempt to subtract with overflow
                """;
        String zap = "{\"level\":\"panic\",\"ts\":17.2,\"msg\":\"tocommit(9) is out of range\"}\n";

        assertThat(Stream.of(go, java, node, rust, zap).map(ViolationSignatures::place))
                .containsExactly(
                        "panic runtime error index out of range with length in raft.go commit()",
                        "java.lang.IllegalStateException term of is old in Log.java append()",
                        "TypeError no entry at in node.js commit()",
                        "panicked at attempt to subtract with overflow in log.rs",
                        "tocommit is out of range");
    }

    @Test
    void anExitWithoutAStackTraceIsKnownByItsLastLine() {
        assertThat(
                        ViolationSignatures.place(
                                "started\n2027/01/01 10:00:01 n2 commit went back from 5 to 3\n"))
                .isEqualTo("commit went back from to");
    }

    @Test
    void theEndOfAProcessAndItsExceptionAreOneCrash() {
        Judgment ended = Judgment.violation(Rules.CRASH, "n1 ended");

        assertThat(
                        ViolationSignatures.of(
                                List.of(ended, ended.withTrace(PYTHON.formatted(1, "apply", ""))),
                                null))
                .map(FindingSignature::words)
                .containsExactly("a crash: KeyError in node.py apply()");
    }

    @Test
    void aBrokenRuleIsTheCauseOfALostWriteButAStallIsNot() {
        assertThat(kinds(Rules.LINEARIZABILITY, Rules.ONE_VOTE))
                .containsExactly(FindingKind.BROKEN_RULE, FindingKind.LOST_WRITE);
        assertThat(kinds(Rules.LIVENESS, Rules.LINEARIZABILITY))
                .containsExactly(FindingKind.LOST_WRITE, FindingKind.STALL);
    }

    private static Stream<FindingKind> kinds(Rule... broken) {
        List<Judgment> all = Stream.of(broken).map(rule -> Judgment.violation(rule, "")).toList();
        return ViolationSignatures.of(all, false).stream().map(FindingSignature::kind);
    }
}
