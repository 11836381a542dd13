package raft.harness.support.files;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

final class OutputFileTest {
    private static final Pattern NOTE = Pattern.compile("\\[raft: (\\d+) bytes are left out .*\n");
    private static final String LINE = "x".repeat(99) + "\n";

    @TempDir private Path run;

    private OutputFile output(String node) {
        return OutputFile.of(OutputWatch.log(run, node));
    }

    private static String text(OutputFile output) throws IOException {
        output.close();
        return Files.readString(output.path(), ISO_8859_1);
    }

    @Test
    void anOutputUpToTheLimitStaysAsItIs() throws IOException {
        OutputFile output = output("n1");
        String printed = "y".repeat(OutputFile.BYTES_MAX);
        output.append(printed);

        assertThat(text(output).equals(printed)).isTrue();
        assertThat(output.isCut()).isFalse();
    }

    @Test
    void aFloodKeepsWholeLinesOfBothEndsAndCountsTheRest() throws IOException {
        OutputFile output = output("n1");
        output.append("first\n");
        for (int i = 0; i < 70; i++) {
            output.append(LINE.repeat(1_000));
            assertThat(Files.size(output.path())).isLessThanOrEqualTo(OutputFile.BYTES_MAX);
        }
        output.append("last\n");

        String text = text(output);
        var note = NOTE.matcher(text).results().toList().getFirst();
        assertThat(text.lines().distinct())
                .containsExactly("first", LINE.strip(), note.group().strip(), "last");
        assertThat(text.length() - note.group().length() + Long.parseLong(note.group(1)))
                .isEqualTo(output.size())
                .isEqualTo(7_000_011);
    }

    @Test
    void theCutsDoNotDependOnHowTheBytesArrive() throws IOException {
        var random = new SplittableRandom(1);
        byte[] bytes = new byte[5 << 20];
        random.nextBytes(bytes);
        OutputFile whole = output("n1");
        OutputFile pieces = output("n2");

        whole.append(bytes);
        for (int from = 0, to; from < bytes.length; from = to) {
            to = Math.min(bytes.length, from + random.nextInt(100_000));
            pieces.append(Arrays.copyOfRange(bytes, from, to));
        }

        assertThat(text(whole).equals(text(pieces))).isTrue();
    }

    @Test
    void theLastWordsOfAProcessOutlastTheFloodOfTheNextOne() throws IOException {
        OutputFile output = output("n1");
        output.append(LINE.repeat(30_000) + "bye\n");
        long end = output.size();
        output.keepPresent();
        output.append(LINE.repeat(50_000));

        assertThat(output.text(end - 4, end)).isEqualTo("bye\n");
        assertThat(NOTE.matcher(text(output)).results()).hasSize(2);
    }

    @Test
    void aSecretThatACutSplitsIsMaskedOnBothSides() throws IOException {
        var secrets = new Secrets();
        secrets.add("QWERTY7ZUIOP9ASDFG");
        for (int shift = 0; shift < 24; shift += 5) {
            OutputFile output = output("n" + shift);
            output.append(".".repeat(shift) + ".".repeat(500 << 10));
            output.append("token=QWERTY7ZUIOP9ASDFG".repeat(1_000) + ".".repeat(1_000 << 10));
            output.append("token=QWERTY7ZUIOP9ASDFG".repeat(1_000) + ".".repeat(600 << 10));

            Scrubber.scrub(output.path(), Set.of(), secrets, _ -> {});

            String rest = NOTE.matcher(text(output)).replaceAll("");
            assertThat(rest.chars().filter(one -> one >= '0' && one <= 'Z' && one != '='))
                    .isEmpty();
            assertThat(rest.split("\n", -1)).hasSize(2).allMatch(side -> side.contains("***"));
        }
    }

    @Test
    void theTimesStaySmallAndFitTheCutFile() throws IOException {
        OutputFile output = output("n1");
        for (int micros = 1; micros <= 30_000; micros++) {
            output.append(LINE);
            output.stamp(micros * 1_000L);
        }
        output.close();

        List<JsonNode> stamps =
                Files.readAllLines(output.path().resolveSibling(OutputTimes.FILE)).stream()
                        .map(JsonMapper.shared()::readTree)
                        .toList();
        assertThat(stamps).hasSizeLessThanOrEqualTo(16_000);
        assertThat(stamps.getLast().path("bytes").asLong()).isEqualTo(Files.size(output.path()));
        assertThat(stamps.getLast().path("utc").asLong()).isEqualTo(30_000);
        assertThat(OutputTimes.isBeforeCuts(output.path(), 1_000)).isTrue();
        assertThat(OutputTimes.isBeforeCuts(output.path(), 1 << 20)).isFalse();
    }

    @Test
    void theEndOfACutOutputCanMoveToAnotherFile() throws IOException {
        OutputFile output = output("n1");
        output.append(LINE.repeat(30_000) + "end\n");
        long end = output.size();
        output.append("stacks\n");

        output.moveEnd(end, run.resolve("stacks.txt"));

        assertThat(run.resolve("stacks.txt")).hasContent("stacks");
        assertThat(output.lastLines()).endsWith("end");
        assertThat(output.size()).isEqualTo(end);
    }

    @Test
    void aProcessThatFloodsItsPipeLosesNoByte() throws Exception {
        OutputFile output = output("n1");
        var command =
                new ProcessBuilder("sh", "-c", "head -c 5000000 /dev/zero >&2; echo end >&2")
                        .redirectError(ProcessBuilder.Redirect.appendTo(output.path().toFile()));

        OutputPipe.start(command, ProcessBuilder::start).waitFor();

        assertThat(output.size()).isEqualTo(5_000_004);
        assertThat(output.lastText(0)).endsWith("\0end\n");
        assertThat(Files.size(output.path())).isLessThanOrEqualTo(OutputFile.BYTES_MAX);
    }

    @Test
    void aLongLineIsReadAsItsBeginningAndItsEnd() {
        List<String> lines = new ArrayList<>();
        try (var splitter = new OutputLines((line, offset) -> lines.add(offset + ":" + line))) {
            for (String piece : List.of("a\r\nb", ".".repeat(1 << 20), "c", "d\nlast")) {
                byte[] bytes = piece.getBytes(UTF_8);
                splitter.write(bytes, 0, bytes.length);
            }
        }

        assertThat(lines).hasSize(3).startsWith("0:a").endsWith("1048583:last");
        assertThat(lines.get(1)).matches("3:b\\.+…\\.+cd").hasSizeLessThan(21 << 10);
    }
}
