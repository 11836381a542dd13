package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeProcessTest {
    /**
     * Python prints the cause of a crash last. Go and Java print it first. Rust prints it in the
     * line after "panicked at".
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Traceback (most recent call last):#  File x#KeyError: 4 | KeyError: 4",
                "panic: lost entry 7##goroutine 1 [running]:#main.go:122 | panic: lost entry 7",
                "Exception in thread \"main\" Bad#  at A.b#  at A.c | Exception in thread \"main\""
                        + " Bad",
                "throw e;#TypeError: x is undefined#    at f (a.js:1)#Node.js v20 | TypeError: x is"
                        + " undefined",
                "thread 'main' panicked at a.rs:4:5:#gone#note: run with | thread 'main' panicked"
                        + " at a.rs:4:5: gone"
            })
    void theCauseOfACrashIsFoundInTheLog(String log, String cause) {
        assertThat(NodeProcess.cause(log.replace('#', '\n').lines().toList())).isEqualTo(cause);
    }
}
