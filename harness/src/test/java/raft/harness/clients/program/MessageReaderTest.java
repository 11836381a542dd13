package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

class MessageReaderTest {
    private static final String HELLO =
            "{\"src\":\"n1\",\"dest\":\"n2\",\"body\":{\"type\":\"a\"}}";

    /** Returns the lines of all messages in the output of a program. */
    private static List<String> read(String output) throws Exception {
        var reader =
                new MessageReader(
                        new ByteArrayInputStream(output.getBytes(StandardCharsets.UTF_8)));
        List<String> lines = new ArrayList<>();
        for (Message next = reader.next(); next != null; next = reader.next()) {
            lines.add(next.line());
        }
        return lines;
    }

    @Test
    void threadsThatPrintAtTheSameTimeCanShareALine() throws Exception {
        assertThat(read(HELLO + HELLO + "\n\n" + HELLO + "\n"))
                .containsExactly(HELLO, HELLO, HELLO);
    }

    @Test
    void lineEndsOfWindowsAndAByteOrderMarkAreAccepted() throws Exception {
        assertThat(read("\uFEFF" + HELLO + "\r\n")).containsExactly(HELLO);
    }

    @Test
    void anIncompleteLastLineIsNoMessage() throws Exception {
        assertThat(read(HELLO + "\n" + HELLO)).containsExactly(HELLO);
    }

    @Test
    void garbageIsQuotedWithoutEscapeSequences() {
        assertThatThrownBy(() -> read("\u001b[31mlog:\u001b[0m\u0007 started\n"))
                .hasMessageStartingWith(
                        "printed a line that is not a message (not JSON): log: started;");
    }
}
