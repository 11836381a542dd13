package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.history.HistoryFormat;
import raft.checker.model.Models;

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
        "ELLE, histories/paper-example.edn, strict-serializable, false",
        "ELLE, histories/si-without-g-single.edn, snapshot-isolation, true",
        "ELLE, histories/si-without-g-single.edn, serializable, false",
        "ELLE, histories/huge-scc.edn, strict-serializable, false",
        "ELLE_CLI, histories/elle/paper-example.edn, strict-serializable, false",
        "ELLE_CLI, histories/elle/paper-example.json, strict-serializable, false",
        "ELLE_CLI, histories/elle/list-append-gh-30.edn, serializable, false",
        "ELLE_CLI, histories/jepsen/bank.edn, bank, true",
        "ELLE_CLI, histories/jepsen/bank.json, bank, true",
        "ELLE_CLI, histories/jepsen/bank-neg.edn, bank, true",
        "ELLE_CLI, histories/jepsen/bank-tidb.edn, bank, false",
        "ELLE_CLI, histories/jepsen/bank-negative-balances.json, bank, false",
        "ELLE_CLI, histories/jepsen/set.edn, set-full, true",
        "ELLE_CLI, histories/jepsen/counter.edn, counter, true"
    })
    void getsThePublishedVerdict(String variable, String file, String model, boolean valid)
            throws IOException {
        String clone = System.getenv(variable);
        assumeTrue(clone != null, "$" + variable + " names no clone");

        Verdict verdict =
                Checker.check(
                        HistoryFormat.read(Path.of(clone, file), warning -> {}),
                        Models.named(model),
                        Budget.DEFAULT);

        assertThat(verdict).isInstanceOf(valid ? Verdict.Valid.class : Verdict.Violation.class);
    }
}
