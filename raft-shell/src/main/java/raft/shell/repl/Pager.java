package raft.shell.repl;

import org.jline.builtins.Less;
import org.jline.builtins.Source;
import org.jline.terminal.Terminal;
import org.jline.utils.Status;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Shows long output in {@code $PAGER} (default: {@code less}). If that program is missing, this
 * class uses JLine's pager.
 */
public final class Pager implements Consumer<String> {
    /** Exit status of {@code sh} for an unknown program. */
    private static final int NOT_FOUND = 127;

    private static final String LESS = "less -FRX '-Psspace shows more, q returns to the shell'";

    private final Terminal terminal;

    public Pager(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public void accept(String text) {
        Optional<Status> status = Status.getExistingStatus(terminal);
        status.ifPresent(Status::suspend);
        try {
            if (!ownProgram(text)) {
                InputStream bytes = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
                new Less(terminal, Path.of(""))
                        .run(new Source.InputStreamSource(bytes, true, "output"));
            }
        } catch (IOException e) {
            terminal.writer().print(text);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            status.ifPresent(Status::restore);
            terminal.flush();
        }
    }

    /** Shows the text in {@code $PAGER} or less. Returns false if that program does not exist. */
    private static boolean ownProgram(String text) throws IOException, InterruptedException {
        String given = System.getenv("PAGER");
        String program = given == null || given.isBlank() ? LESS : given;
        Process process =
                new ProcessBuilder("sh", "-c", program)
                        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try (Writer input = process.outputWriter(StandardCharsets.UTF_8)) {
            input.write(text);
        } catch (IOException e) {
            // The user left the pager before it had read everything.
        }
        return process.waitFor() != NOT_FOUND;
    }
}
