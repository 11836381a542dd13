package raft.shell.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import raft.shell.live.UsageException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class ArgumentFilesTest {
    @TempDir private Path folder;

    private String at(String name, String text) throws IOException {
        return "@" + Files.writeString(folder.resolve(name), text);
    }

    private static void assertRefused(String sentence, String... arguments) {
        assertThatThrownBy(() -> ArgumentFiles.expanded(List.of(arguments)))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(sentence);
    }

    @Test
    void wordsAreThosePicocliReads() throws IOException {
        String inner = at("inner", "in");
        String outer =
                at(
                        "outer",
                        "# remark\r\n--a 'b c' \"d\\te\" f\\g h#i\nñ→ '' @@j 1.50 'open\n%s %s"
                                .formatted(inner, inner));
        String[] arguments = {"@", "@@k", "@/no/such/file", outer, "@/dev/null", "--", inner};

        assertThat(ArgumentFiles.expanded(List.of(arguments)))
                .contains("b c", "in")
                .isEqualTo(
                        new CommandLine(CommandSpec.create())
                                .setUnmatchedArgumentsAllowed(true)
                                .parseArgs(arguments)
                                .expandedArgs());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkIsNoPartOfTheFirstWord(String charset) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("marked"), "\ufeff--nodes 3\r\n", Charset.forName(charset));

        assertThat(ArgumentFiles.expanded(List.of("@" + file))).containsExactly("--nodes", "3");
    }

    @Test
    void fileThatIncludesItselfIsRefusedUnderAnyName() throws IOException {
        Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("first"));

        assertRefused("link includes itself", at("first", at("second", "@" + link)));
    }

    @Test
    void depthIsLimited() throws IOException {
        String argument = "end";
        for (int i = 0; i < 10; i++) {
            argument = at("file" + i, argument);
        }

        assertThat(ArgumentFiles.expanded(List.of(argument))).containsExactly("end");
        assertRefused("too deep", at("more", argument));
    }

    @Test
    void sizeIsLimitedForAllFilesTogether() throws IOException {
        String half = at("half", "x".repeat(500_000));

        assertThat(ArgumentFiles.expanded(List.of(half, half))).hasSize(2);
        assertRefused("exceed 1 MB", half, half, at("more", "x"));
        assertRefused("exceed 10,000 words", at("many", "x ".repeat(10_001)));
        assertRefused("larger than the limit of 1 MB", at("large", "x".repeat(1_000_001)));
    }

    @Test
    void onlyTextIsRead() throws IOException {
        assertRefused("is a device", "@/dev/zero");
        assertRefused("is a folder", "@" + folder);
        assertRefused("zero bytes", at("binary", "--nodes\0"));
    }
}
