package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** What {@code check} says about an exported history, or about a part of it. */
@Tag("slow")
final class ExportedPartsTest {
    private static final List<String> FORMATS = List.of("jsonl", "edn", "jepsen-log", "porcupine");
    private static final int VALID = 0;
    private static final int VIOLATION = 1;
    private static final int INCONCLUSIVE = 2;
    private static final String PART = "The file is a part of a history";
    private static final int FILTERS = Integer.getInteger("raft.export.filters", 6);

    @TempDir private Path folder;

    private int fileCount;

    private Commands commands() {
        return new Commands(folder.resolve("runs"));
    }

    private Path history(String model, String operations) throws IOException {
        return new WrittenHistory(model, operations).save(folder.resolve("whole.jsonl"));
    }

    private Path export(Object source, String format, String options) {
        Path file = folder.resolve("export-" + fileCount++);
        List<String> words = new ArrayList<>(List.of("history", "export", source.toString()));
        words.addAll(List.of("--format", format, "--file", file.toString()));
        // Each option has a value, which may have spaces.
        Stream.of(options.split(" (?=--)"))
                .filter(option -> !option.isEmpty())
                .forEach(option -> words.addAll(List.of(option.split(" ", 2))));
        Commands.Ended ended = commands().run(words.toArray(String[]::new));
        assertThat(ended.status()).as("%s: %s", words, ended.err()).isZero();
        return file;
    }

    private static Commands.Ended check(Path file, String... options) {
        var out = new StringWriter();
        var err = new StringWriter();
        List<String> words = new ArrayList<>(List.of("check", file.toString()));
        words.addAll(List.of(options));
        int status = Commands.execute(out, err, words.toArray(String[]::new));
        return new Commands.Ended(status, out.toString(), err.toString());
    }

    /** Checks a file, and returns the output without its line breaks. */
    private static String said(int status, Path file, String... options) {
        Commands.Ended ended = check(file, options);
        assertThat(ended.status()).as(ended.out() + ended.err()).isEqualTo(status);
        assertThat(ended.err()).doesNotContain("unknown field", "skipped");
        return ended.out().replaceAll("\\s+", " ");
    }

    @ParameterizedTest
    @FieldSource("FORMATS")
    void valueFromBeforeThePartIsNoViolation(String format) throws IOException {
        Path whole =
                history("cas-register", "x write 1; x read null 1; x cas [1,2]; x read null 2");
        Path part = export(whole, format, "--since 1s");
        assertThat(said(INCONCLUSIVE, part))
                .contains(PART, "check the whole history", "writes itself are linearizable")
                .doesNotContain("Invented");
        assertThat(commands().run("why", part.toString()).status()).isEqualTo(INCONCLUSIVE);
        for (String other : FORMATS) {
            assertThat(said(INCONCLUSIVE, export(part, other, ""))).contains(PART);
        }
        assertThat(commands().run("history", "import", part.toString()).status())
                .isEqualTo(INCONCLUSIVE);
        assertThat(said(INCONCLUSIVE, export("latest", format, ""))).contains(PART);
    }

    @ParameterizedTest
    @FieldSource("FORMATS")
    void validPartSaysThatItIsOne(String format) throws IOException {
        Path whole = history("cas-register", "x read null 7; x write 1; x read null 1");
        Path part = export(whole, format, "--since 1s");
        assertThat(said(VALID, part)).contains("this part is linearizable", PART);
        JsonNode json = JsonMapper.shared().readTree(said(VALID, part, "-o", "json"));
        assertThat(json.path("part").asBoolean()).isTrue();
        assertThat(said(VIOLATION, export(whole, format, "--until 1h"))).doesNotContain("part");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cas-register | --since 1s | x write 1; x cas [1,2]; x write 3; x read null 2
                    cas-register | --since 1s | x write 1; x read null 1; x write 2; x read null null
                    cas-register | --key y    | x write 1; y write 2; y read null 1
                    key-value    | --since 1s | x put "a"; x get null "a"; x put "b"; x get null ""
                    list-append  | --since 1s | x append 1; x append 2; x append 3; x read null [1,3]
                    set          | --since 1s | x add 1; x add 2; x read null [1]
                    counter      | --since 1s | x read null 0; x add 1; x read null 2
                    queue        | --key y    | x enqueue 1; y enqueue 2; y enqueue 3; y dequeue null 3
                    unique-ids   | --since 1s | x generate null 1; x generate null 2; x generate null 2
                    """)
    void violationInsideAPartIsFound(String model, String filter, String operations)
            throws IOException {
        Path whole = history(model, operations);
        for (String format : FORMATS) {
            Path part = export(whole, format, filter);
            assertThat(said(VIOLATION, part)).contains(PART, "cannot explain this violation");
            assertThat(commands().run("why", part.toString()).status()).isEqualTo(VIOLATION);
        }
    }

    @Test
    void whyBlamesNoValueFromBeforeThePart() throws IOException {
        Path whole = history("cas-register", "x write 1; x cas [1,2]; x write 3; x read null 2");
        String part = export(whole, "jsonl", "--since 1s").toString();
        String kept = folder.resolve("kept").toString();
        assertThat(commands().run("history", "import", part).status()).isEqualTo(VIOLATION);
        for (String name : List.of(part, "latest")) {
            assertThat(commands().run("why", name, "--save", kept).out())
                    .contains("Stale read")
                    .doesNotContain("Invented");
            assertThat(said(VIOLATION, Path.of(kept + ".jsonl"))).contains("Stale read", PART);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cas-register | x write 1; x write 2; x write 1; x read null 1
                    cas-register | x write 1; x write 2; x write null; x read null null
                    cas-register | x write 1; x write 2; x write 3; x cas [2,4] refused
                    key-value    | x put "a"; x put "b"; x delete null; x get null ""
                    key-value    | x put "ab"; x put "a"; x append "b"; x get null "ab"
                    key-value    | x put "a"; x append "b"; x put "ab"; x get null "ab"
                    set          | x add 1; x add 2; x remove 1; x read null [2]
                    set          | x add 1; x remove 1; x add 1; x read null [1]
                    set-full     | x add 1; x read null []; x read null [1]
                    counter      | x add 1; x add 2; x add 3; x read null 6
                    queue        | x enqueue 1; x enqueue 2; x dequeue null 1; x dequeue null 2
                    serializable | - txn [["append",1,1]]; - txn [["append",2,1]]; - txn [["append",1,2],["append",2,2]]; - txn [["r",1,null],["r",2,null]] [["r",1,[1,2]],["r",2,[1,2]]]
                    """)
    void missingOperationThatExplainsTheAnswersIsNoViolation(String model, String operations)
            throws IOException {
        Path whole = history(model, operations);
        said(VALID, whole);
        for (String format : FORMATS) {
            said(VALID, export(whole, format, ""));
            assertThat(check(export(whole, format, "--filter not client:2")).status())
                    .as(format)
                    .isIn(VALID, INCONCLUSIVE);
        }
    }

    @ParameterizedTest
    @FieldSource("FORMATS")
    void initialValueSurvives(String format) throws IOException {
        Path whole = history("cas-register", "x read null 0; y read null 0; x write 1");
        Files.writeString(
                whole, Files.readString(whole).replace("\"seed\"", "\"initial\":0,\"seed\""));
        said(VALID, export(whole, format, ""));
        said(VALID, export(whole, format, "--key x"));
    }

    @Test
    void exportOfADamagedFileIsAPart() throws IOException {
        Path whole = history("cas-register", "x write 1; x read null 1");
        Files.writeString(whole, Files.readString(whole).replace("\"write\"", "write"));
        assertThat(said(INCONCLUSIVE, export(whole, "jsonl", ""))).contains(PART);
    }

    @Test
    void markOfALaterReleaseAccusesNobody() throws IOException {
        Path part = export(history("register", "x write 1; y read null 2"), "edn", "--key y");
        said(VIOLATION, part);
        Files.writeString(part, Files.readString(part).replace("\"keys\"", "\"snapshots\""));
        said(INCONCLUSIVE, part);
    }

    @Test
    void ednHasPairsOnlyForSeveralKeys() throws IOException {
        Path whole = history("cas-register", "x write 1; y write 2; x cas [1,3]; x read null 3");
        Path pairs = export(whole, "edn", "");
        assertThat(Files.readString(pairs))
                .startsWith("{:index 0")
                .contains(":value [\"x\" 1]", ":value [\"x\" [1 3]]", ":value [\"x\" nil]")
                .doesNotContain(":key");
        said(VALID, pairs);
        assertThat(Files.readString(export(whole, "edn", "--key x"))).contains(":value [1 3]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"edn", "jepsen-log"})
    void keysSurviveIfNoOperationShowsThem(String format) throws IOException {
        String increments = "x increment 2 [2,2]; y increment 1 [1,1]; - increment 3 [3,%d]";
        said(VALID, export(history("counter", increments.formatted(3)), format, ""));
        said(VIOLATION, export(history("counter", increments.formatted(5)), format, ""));
    }

    @Test
    void ednOfEarlierReleasesKeepsItsKeys() throws IOException {
        String edn =
                """
                {:index 0, :process 0, :type :invoke, :f :write, :key 0, :value 1}
                {:index 1, :process 0, :type :ok, :f :write, :key 0, :value 1}
                {:index 2, :process 0, :type :invoke, :f :read, :key 1, :value nil}
                {:index 3, :process 0, :type :ok, :f :read, :key 1, :value nil}
                """;
        said(VALID, Files.writeString(folder.resolve("earlier.edn"), edn));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "register",
                "register:keys=1",
                "cas-register",
                "list-append",
                "counter",
                "set",
                "queue",
                "lock",
                "versioned-register",
                "retries"
            })
    void noPartOfAValidRunIsAViolation(String workload) {
        Commands.Ended run =
                commands().simulate("--seed 3 --time-limit 6s --rate 40 --workload " + workload);
        assertThat(run.status()).as(run.out() + run.err()).isIn(VALID, INCONCLUSIVE);
        var random = new SplittableRandom(workload.hashCode());
        for (String format : FORMATS) {
            said(VALID, export("latest", format, ""));
            for (int i = 0; i < FILTERS; i++) {
                String filter = filter(random);
                Path part = export("latest", format, filter);
                if (requireNoAccusation(part, format + " " + filter).contains("whole history")) {
                    String other = FORMATS.get(random.nextInt(FORMATS.size()));
                    Path smaller = export(part, other, "--type " + any(random, "ok", "invoke"));
                    requireNoAccusation(smaller, format + " " + filter + ", then " + other);
                }
            }
        }
    }

    /** Returns the output. A file without operations is refused. */
    private static String requireNoAccusation(Path part, String how) {
        Commands.Ended checked = check(part);
        if (!checked.err().contains("no operations")) {
            assertThat(checked.status())
                    .as("%s: %s", how, checked.out() + checked.err())
                    .isIn(VALID, INCONCLUSIVE);
        }
        return checked.out();
    }

    private static String filter(SplittableRandom random) {
        int from = random.nextInt(5000);
        String client = "client:" + random.nextInt(5);
        return any(
                random,
                "--since " + from + "ms",
                "--until " + (from + 500) + "ms",
                "--since " + from + "ms --until " + (from + 900) + "ms",
                "--key " + random.nextInt(2),
                "--node n" + (1 + random.nextInt(5)),
                "--type " + any(random, "ok", "fail", "info"),
                "--f " + any(random, "read", "write", "cas", "append", "dequeue", "acquire"),
                "--filter " + client,
                "--filter not " + client,
                "--filter not outcome:" + any(random, "unknown", "failed"),
                "--filter not time:" + from + "ms.." + (from + 100) + "ms");
    }

    private static String any(SplittableRandom random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
