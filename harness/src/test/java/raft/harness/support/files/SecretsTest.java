package raft.harness.support.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.explain.report.SavedRun;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class SecretsTest {
    private final Secrets secrets = new Secrets();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    pa/ss"wö<rd    | (pa\\/ss\\"w\\u00f6\\u003crd) | (*)
                    pa/ss"wö<rd    | (pa%2Fss%22w%C3%B6%3Crd)     | (*)
                    pa/ss"wö<rd    | (pa/ss&quot;wö&lt;rd)        | (*)
                    pa/ss"wö<rd    | (pa/ss\\"w…)                 | (*…)
                    pa$s%25word    | pa$s%25word pa$$s%2525word   | * *
                    s3cr3t-t0ken   | t0ken and s3cr3              | * and *
                    s3cr3t-t0ken   | /3MzY3IzdC10MGtlbg==         | /3*g==
                    my dog is old  | (my dog is old)              | (*)
                    term           | term 1, TOKEN=term           | term 1, TOKEN=*
                    terminator2    | {"term":"set termin"}        | {"term":"set *"}
                    """)
    void secretIsMaskedInEachSpelling(String secret, String text, String expected) {
        secrets.addVariables(Map.of("TOKEN", secret));

        assertThat(secrets.mask(text).replaceAll("\\*+", "*")).isEqualTo(expected);
    }

    @Test
    void commandNamesSecretVariablesWithoutTheirValues() {
        String plain = " --env TOKEN_FILE=f --env AUTH=off --env BYPASS=1 --run TOKEN=x";
        String command = "--env PGPASSWORD=a=b --env=apiKey=1" + plain;

        assertThat(ShellWords.line(SecretVariables.withoutValues(ShellWords.split(command))))
                .isEqualTo("--env PGPASSWORD --env=apiKey" + plain);
    }

    @Test
    void secretIsHiddenAnywhereInALargeFileButNotBehindALink(
            @TempDir Path run, @TempDir Path elsewhere) throws IOException {
        String start = "x".repeat((1 << 20) - 10);
        Path node = Files.createDirectories(run.resolve("nodes/n1"));
        Path log =
                Files.writeString(node.resolve("node.log"), start + "s3cr3t-t0ken Bearer 87654321");
        Path history = Files.writeString(run.resolve("history.jsonl"), "87654321");
        Path own = Files.writeString(elsewhere.resolve("token"), "s3cr3t-t0ken");
        Files.createSymbolicLink(node.resolve("link"), own);
        List.of("Bearer s3cr3t-t0ken", "87654321", "").forEach(secrets::add);

        Scrubber.scrub(run, SavedRun.EXACT, secrets, Assertions::fail);

        assertThat(log).hasContent(start + "************ Bearer 11111111");
        assertThat(history).hasContent("87654321");
        assertThat(own).hasContent("s3cr3t-t0ken");
    }
}
