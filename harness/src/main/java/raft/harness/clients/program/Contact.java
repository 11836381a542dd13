package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts a program once before the run, to learn what it can do. */
public final class Contact {
    /** Time limit for the answer to init, the same as in Maelstrom. */
    public static final long INIT_MILLIS = 10_000;

    private Contact() {}

    /**
     * Starts one process, sends it init, and ends it. The init message offers the lab's protocol
     * extension for virtual time (see docs/programs.md).
     *
     * <p>If init fails, this method tries again without the extension, because the program may not
     * accept unknown fields.
     *
     * @throws IOException if the program does not answer init; the message is one sentence
     */
    public static Abilities with(Program program, List<String> nodes)
            throws IOException, InterruptedException {
        Path folder = ProcessGuard.LAB.temporaryFolder();
        try {
            return ask(program, nodes, folder, true);
        } catch (IOException first) {
            try {
                return ask(program, nodes, folder, false);
            } catch (IOException second) {
                throw first;
            }
        } finally {
            FileTools.deleteTree(folder);
        }
    }

    private static Abilities ask(Program program, List<String> nodes, Path folder, boolean offer)
            throws IOException, InterruptedException {
        NodeProcess process = new NodeProcess(program, nodes.getFirst(), folder);
        try {
            Init init = new Init(nodes.getFirst(), nodes, 0, 1, offer);
            CompletableFuture<Abilities> answer =
                    CompletableFuture.supplyAsync(
                            () -> answer(process, init), Thread::startVirtualThread);
            return answer.get(INIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException(
                    program.name()
                            + " did not answer init within "
                            + INIT_MILLIS / 1000
                            + " s"
                            + process.output.unfinishedLine()
                            + process.misplacedAnswer(),
                    e);
        } catch (ExecutionException e) {
            @Nullable Throwable cause = e.getCause();
            throw new IOException(
                    program.name() + " " + (cause == null ? e : cause.getMessage()), cause);
        } finally {
            process.kill();
            ProcessGuard.LAB.endLeftBehind(folder);
        }
    }

    private static Abilities answer(NodeProcess process, Init init) {
        try {
            process.write(init.message().line());
            process.flush();
        } catch (IOException e) {
            // The program has ended already. Its output, read below, shows why.
        }
        var services = new Services();
        try {
            while (true) {
                Message message = process.output.next();
                if (message == null) {
                    throw new IllegalStateException(process.epitaph());
                }
                if (Init.isAnswer(message)) {
                    return Abilities.of(message.body());
                }
                if (services.has(message.to())) {
                    process.write(services.answer(init.message().to(), message, 0).line());
                    process.flush();
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(process.epitaph(), e);
        } catch (Message.NotAMessageException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }
}
