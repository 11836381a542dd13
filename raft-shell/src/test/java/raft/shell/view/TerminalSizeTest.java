package raft.shell.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.jline.reader.LineReaderBuilder;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

final class TerminalSizeTest {
    @ParameterizedTest
    @CsvSource({"0, 80", "-1, 80", "1, 20", "2, 20", "5, 20", "21, 21", "200, 200"})
    void linesHaveAUsableWidthOnAnyTerminal(int reported, int columns) {
        assertThat(TerminalSize.columns(reported)).isEqualTo(columns);
    }

    @Test
    void aScreenGetsTheUsualSizeOnlyForWhatIsMissing() {
        assertThat(TerminalSize.ofScreen(Size.of(0, 50))).isEqualTo(Size.of(80, 50));
        assertThat(TerminalSize.ofScreen(Size.of(5, 0))).isEqualTo(Size.of(5, 24));
    }

    @Test
    void aLineIsWrappedEvenIfItsIndentFillsTheTerminal() {
        assertThat(TextLines.wrap(" ".repeat(30), "one two three", 1))
                .map(String::strip)
                .containsExactly("one two", "three");
    }

    @Test
    void aTerminalWithoutASizeShowsThePrompt() throws IOException {
        var typed = new ByteArrayInputStream("status\r".getBytes(StandardCharsets.UTF_8));
        var shown = new ByteArrayOutputStream();
        var real = new DumbTerminal("test", "xterm", typed, shown, StandardCharsets.UTF_8);
        try (Terminal terminal = SizedTerminal.of(real)) {
            var reader = LineReaderBuilder.builder().terminal(terminal).build();

            assertThat(reader.readLine("raft> ")).isEqualTo("status");
            assertThat(shown.toString(StandardCharsets.UTF_8)).contains("raft> ");
            assertThat(real.getSize().getColumns()).isZero();
        }
    }
}
