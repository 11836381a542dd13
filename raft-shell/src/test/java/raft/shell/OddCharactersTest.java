package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.checker.history.HistoryIndex;
import raft.checker.history.Surrogates;
import raft.harness.explain.report.Html;
import raft.harness.explain.report.Statistics;
import raft.harness.support.files.FileTools;
import raft.shell.command.ExitStatus;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

import javax.xml.parsers.DocumentBuilderFactory;

/** A value may have any character that JSON can express. */
@Tag("slow")
final class OddCharactersTest {
    private static final String ODD = "\ufffe\uffff\ufffd\ufeff\\u0000";

    /** The read differs from the write only in half of a surrogate pair. */
    private static final String HISTORY =
            """
            {"process":0,"type":"invoke","f":"write","value":"%1$s\\ud800"}
            {"process":0,"type":"ok","f":"write","value":"%1$s\\ud800"}
            {"process":0,"type":"invoke","f":"read"}
            {"process":0,"type":"ok","f":"read","value":"%1$s\\udfff"}
            """
                    .formatted(ODD);

    @TempDir private Path folder;

    private static void assertStatus(int status, String... words) {
        var said = new StringWriter();
        var out = new PrintWriter(said, true);
        int actual = Main.commandLine().setOut(out).setErr(out).execute(words);
        assertThat(actual).as(said.toString()).isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jsonl", "edn", "jepsen-log", "porcupine", "csv"})
    void anExportKeepsTheViolation(String format) throws IOException {
        String history = Files.writeString(folder.resolve("history.jsonl"), HISTORY).toString();
        String export = folder.resolve("export").toString();

        assertStatus(0, "history", "export", history, "--format", format, "--file", export);
        assertStatus(ExitStatus.VIOLATION, "check", export);
    }

    @Test
    void aFileOfARunTakesHalfOfASurrogatePair() throws IOException {
        Path file = FileTools.writeText(folder.resolve("file"), "a\ud800");
        assertThat(file).hasContent("a\\ud800");

        try (Writer out = FileTools.newWriter(file)) {
            out.write("b\udfff");
        }
        assertThat(file).hasContent("b\\udfff");
    }

    @Test
    void escapedTextIsValidXml() throws Exception {
        Path file = folder.resolve("junit.xml");
        FileTools.replace(file, "<a>" + Html.text("\ufffe\uffff\0\ud800") + "</a>");

        var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        assertThat(parser.parse(file.toFile()).getDocumentElement().getTextContent())
                .isEqualTo("\ufffd\ufffd\ufffd\\ud800");
    }

    private String readAfterWriteOfOne(String text) throws IOException {
        String history =
                """
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"ok","f":"write","value":1}
                {"process":0,"type":"invoke","f":"read"}
                {"process":0,"type":"ok","f":"read","value":"%s"}
                """
                        .formatted(text);
        return Files.writeString(folder.resolve("one.jsonl"), history).toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufffe", "\uffff", "a\ufeffb"})
    void aReadOfGarbageIsAViolation(String text) throws IOException {
        assertStatus(ExitStatus.VIOLATION, "check", readAfterWriteOfOne(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1",
                "MQ==",
                "\ufeff1",
                "1\\u0000",
                "\\u0000\\u0001",
                "\\u0000A",
                "\ufffd",
                "\\udcc8"
            })
    void aNumberInAnotherNotationAccusesNoStore(String text) throws IOException {
        assertStatus(ExitStatus.USAGE, "check", readAfterWriteOfOne(text));
    }

    @Test
    void statisticsThatNameAnErrorCanBeParsed() throws IOException {
        Path file = folder.resolve("failed.jsonl");
        Files.writeString(
                file,
                """
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"fail","f":"write","value":1,"error":"\\ud800z"}
                """);

        try (HistoryIndex history = HistoryIndex.open(file)) {
            String json = JsonMapper.shared().writeValueAsString(Statistics.of(history).errors());
            assertThat(JsonMapper.shared().readTree(Surrogates.encodable(json))).hasSize(1);
        }
    }
}
