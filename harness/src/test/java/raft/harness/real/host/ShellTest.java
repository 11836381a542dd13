package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ShellTest {
    @Test
    void anAnswerEndsWithTheLineOfItsMarker() {
        assertThat(Shell.parse("some output\n@@7@@0\n", "@@7@@"))
                .isEqualTo(new Shell.Answer(0, "some output\n"));
        assertThat(Shell.parse("@@7@@12\n", "@@7@@")).isEqualTo(new Shell.Answer(12, ""));
    }

    @Test
    void anIncompleteAnswerIsNotParsed() {
        assertThat(Shell.parse("some outp", "@@7@@")).isNull();
        assertThat(Shell.parse("some output\n@@7@@1", "@@7@@")).isNull();
        assertThat(Shell.parse("late\n@@6@@0\n", "@@7@@")).isNull();
    }
}
