package raft.checker.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.HistoryFormat;
import raft.checker.model.Isolation;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The public histories of Elle and elle-cli. Name clones of their repositories in $ELLE and
 * $ELLE_CLI, as the workflow "long-tests" does.
 */
@Tag("nightly")
class PublishedVerdictsTest {

    @ParameterizedTest
    @CsvSource({
        "ELLE, histories/paper-example.edn, STRICT_SERIALIZABLE, false",
        "ELLE, histories/si-without-g-single.edn, SNAPSHOT_ISOLATION, true",
        "ELLE, histories/si-without-g-single.edn, SERIALIZABLE, false",
        "ELLE, histories/huge-scc.edn, STRICT_SERIALIZABLE, false",
        "ELLE_CLI, histories/elle/paper-example.edn, STRICT_SERIALIZABLE, false",
        "ELLE_CLI, histories/elle/paper-example.json, STRICT_SERIALIZABLE, false",
        "ELLE_CLI, histories/elle/list-append-gh-30.edn, SERIALIZABLE, false"
    })
    void getsThePublishedVerdict(String variable, String file, Isolation level, boolean valid)
            throws IOException {
        String clone = System.getenv(variable);
        assumeTrue(clone != null, "$" + variable + " names no clone");

        Verdict verdict =
                Checker.check(
                        HistoryFormat.read(Path.of(clone, file), warning -> {}),
                        level.model(),
                        Budget.DEFAULT);

        assertThat(verdict).isInstanceOf(valid ? Verdict.Valid.class : Verdict.Violation.class);
    }
}
