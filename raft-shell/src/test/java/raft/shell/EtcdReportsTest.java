package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports of etcd's robustness tests with ranges, transactions and leases. */
final class EtcdReportsTest extends HistoryChecks {
    private static final String LOST = "{'Error':'timed out'}";

    private static String create(String key, int lease, String output) {
        return """
        {'Type':'txn','Txn':{'Conditions':[{'Key':'%s','ExpectedRevision':0}],
          'OperationsOnSuccess':[{'Type':'put-operation',
            'Put':{'Key':'%s','Value':{'Value':'v'},'LeaseID':%s}}]}} => %s
        """
                .formatted(key, key, lease, output);
    }

    private static String done(int revision) {
        return "{'Txn':{'Results':[{}]},'Revision':" + revision + "}";
    }

    /**
     * @param found for example "a2" for the key a from revision 2
     */
    private static String range(String options, int revision, String... found) {
        String keys =
                Stream.of(found)
                        .map(one ->
                                "{'Key':'%s','Value':{'Value':'v'},'ModRevision':%s}"
                                        .formatted(one.charAt(0), one.substring(1)))
                        .collect(Collectors.joining(","));
        return """
        {'Type':'range','Range':{'Start':'a','End':'z'%s}} => {'Revision':%s,
          'Range':{'KVs':[%s],'Count':%s}}
        """
                .formatted(options, revision, keys, found.length);
    }

    @Test
    void validReportSaysWhatWasNotJudged() throws IOException {
        String compact =
                "{'Type':'compact','Compact':{'Revision':2}} => {'Compact':{},'Revision':-1}";
        String report =
                porcupine(
                        create("a", 0, done(2)),
                        create("b", 0, LOST),
                        range("", 3, "a2", "b3"),
                        range(",'Revision':2", 3, "a2"),
                        range(",'KeysOnly':true", 3, "a2", "b3").replace("'v'", "''"),
                        compact);
        assertThat(check(VALID, report))
                .contains("are linearizable", "Not judged: watches", "compact (1)");
        assertThat(
                        check(
                                VALID,
                                porcupine(
                                        create("a", 0, LOST),
                                        create("b", 0, LOST),
                                        create("c", 0, done(3)))))
                .contains("For 1 of 3 revisions")
                .doesNotContain("linearizable");
    }

    @Test
    void eachKindOfWrongAnswerIsNamed() throws IOException {
        String first = create("a", 7, done(2));
        Map<String, String> wrong =
                Map.of(
                        range("", 1),
                        "Stale revision",
                        range("", 2),
                        "Missing key",
                        range(",'Revision':1", 2, "a2"),
                        "Wrong read",
                        range(",'Revision':3", 2, "a2"),
                        "Read from the future",
                        range("", 2, "a2", "a2"),
                        "Wrong range",
                        range("", 2, "a2").replace("'v'", "'w'"),
                        "Wrong value",
                        create("a", 0, done(3)),
                        "Wrong comparison",
                        create("b", 0, done(2)),
                        "Duplicate revision",
                        "{'Type':'leaseRevoke','LeaseRevoke':{'LeaseID':7}} =>"
                                + " {'LeaseRevoke':{},'Revision':2}",
                        "Key outlives its lease");
        for (Map.Entry<String, String> one : wrong.entrySet()) {
            assertThat(check(VIOLATION, porcupine(first, one.getKey()))).contains(one.getValue());
        }
    }

    @Test
    void partOfAReportIsNotAccused() throws IOException {
        assertThat(check(NO_EVIDENCE, porcupine(range("", 3, "a2", "b3"))))
                .contains("clients seem to be missing");
        assertThat(check(REFUSED, porcupine(range("", 2, "a2"))))
                .contains("clients seem to be missing");
    }

    @Test
    void unknownRequestsAndOptionsAreRefusedByName() throws IOException {
        assertThat(check(REFUSED, porcupine(range(",'CountOnly':true", 1)))).contains("CountOnly");
        assertThat(check(REFUSED, porcupine("{'Type':'alarm','Txn':null} => {}")))
                .contains("alarm");
    }

    @Test
    void reportIsExplainedAndImportedFromItsFolder() throws IOException {
        Path client = Files.createDirectories(folder.resolve("report/client-1"));
        Files.writeString(
                client.resolve("operations.json"),
                porcupine(create("a", 0, done(2)), range("", 2)));
        var commands = new Commands(folder.resolve("runs"));
        String report = client.getParent().toString();
        assertThat(commands.run("why", report).out()).contains("Missing key", "if a is absent");
        assertThat(commands.run("history", "import", report).status()).isEqualTo(VIOLATION);
        assertThat(check(VIOLATION, folder.resolve("runs/latest"))).contains("Missing key");
    }
}
