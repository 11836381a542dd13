package raft.shell.repl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;

final class OlderScriptTest {
    private static final String COMMENT = "# Repeats what was done by hand, event by event.";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    cluster up sim --nodes 3 --plant L1 | up sim --nodes 3 --bug L1
                    load 7 --plant C6 --time 5000ms     | load 7 --bug C6 --time-limit 5000ms
                    try put x 'a --from b' --from n5    | try put x 'a --from b' --node n5
                    cut n1,n2->n3                       | partition n1,n2->n3
                    cut n1--n3                          | partition n1 n3
                    isolate n2                          | partition n2
                    loss 10%                            | packets loss 10%
                    delay 50ms+/-10ms                   | packets delay 50ms+-10ms
                    delay m57 20ms                      | delay m57 20ms
                    disk n1 truncate                    | disk n1 log-end 100
                    try heal #12                        | try heal 12
                    fire 9                              | deliver t9
                    fail d12 EIO                        | drop d12
                    goto #38                            | goto #38
                    """)
    void aSavedLineGetsTodaysWords(String saved, String today) {
        assertThat(OlderScript.upgraded(Path.of("found.raft"), List.of(COMMENT, saved)))
                .containsExactly(COMMENT, today);
    }

    @Test
    void onlyScriptsThatTheLabHasSavedAreConverted() {
        List<String> lines = List.of("cluster up sim", "isolate n1");

        assertThat(OlderScript.upgraded(Path.of("mine.raft"), lines)).isEqualTo(lines);
        assertThat(OlderScript.upgraded(Path.of("shell/1/session.raft"), lines))
                .containsExactly("up sim", "partition n1");
    }
}
