package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import raft.shell.command.ExitStatus;
import raft.shell.drive.ClientCommand;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Errors before a request is sent, and when no node answers. */
final class ClientCommandTest {
    private final StringWriter err = new StringWriter();

    private int call(String... words) {
        CommandLine line = new CommandLine(new ClientCommand());
        line.setErr(new PrintWriter(err, true));
        line.setParameterExceptionHandler((e, args) -> {
            line.getErr().println(e.getMessage());
            return ExitStatus.USAGE;
        });
        return line.execute(words);
    }

    @Test
    void badInputIsOneSentence() {
        assertThat(call("--endpoints", "n1", "get", "k")).isEqualTo(ExitStatus.USAGE);
        assertThat(call("--endpoints", "n1=h:1", "got", "k")).isEqualTo(ExitStatus.USAGE);
        assertThat(call("--endpoints", "n1=h:1", "put", "k")).isEqualTo(ExitStatus.USAGE);
        assertThat(call("--endpoints", "n1=h:1", "increment", "k", "x"))
                .isEqualTo(ExitStatus.USAGE);
        assertThat(call("--endpoints", "n1=h:1", "--tls-ca", "ca", "get", "k"))
                .isEqualTo(ExitStatus.USAGE);
        assertThat(err.toString())
                .isEqualToIgnoringNewLines(
                        """
                        invalid endpoint 'n1'; write ID=HOST:PORT
                        unknown request 'got'; see --help
                        put needs 2 arguments; see --help
                        invalid delta 'x'; write a whole number
                        TLS needs all of --tls-cert, --tls-key and --tls-ca
                        """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"members", "snapshot", "elect"})
    void extraWordIsRefused(String request) {
        assertThat(call("--endpoints", "n1=127.0.0.1:1", "--timeout", "1ms", request, "n2"))
                .isEqualTo(ExitStatus.USAGE);
        assertThat(err.toString()).startsWith(request + " takes no arguments, but got 'n2'");
    }

    @Test
    void aRequestThatReachedNoNodeWasNotExecuted() throws Exception {
        int port;
        // The port is bound but never listens, so no other test can take it.
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            port = socket.getLocalPort();
            String node = "n1=127.0.0.1:" + port;
            assertThat(call("--endpoints", node, "--timeout", "200ms", "put", "k", "v"))
                    .isEqualTo(ExitStatus.FAILURE);
        }
        assertThat(err.toString())
                .startsWith(
                        "raft: the request was not executed (other): No answer within 200 ms; the"
                                + " last")
                .contains("cannot talk to 127.0.0.1:" + port);
    }
}
