package raft.harness.real.docker.engine;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.AsyncDockerCmd;
import com.github.dockerjava.api.model.Frame;

import raft.harness.real.host.Shell;

import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * One long-lived shell in a pod's network container. A command costs about 3 ms this way. A new
 * {@code docker exec} for each command would cost 100 ms, and a partition takes about thirty
 * commands.
 */
public final class PodShell extends Shell {

    private final ChunkQueue input = new ChunkQueue();
    private final ResultCallback.Adapter<Frame> session;

    public PodShell(Engine engine, String container) {
        this(
                container,
                input ->
                        engine.streams()
                                .execStartCmd(createExec(engine, container))
                                .withStdIn(input));
    }

    private PodShell(String container, Function<InputStream, AsyncDockerCmd<?, Frame>> command) {
        super(container);
        this.session =
                command.apply(quietlyRead(input))
                        .exec(
                                new ResultCallback.Adapter<Frame>() {
                                    @Override
                                    public void onNext(Frame frame) {
                                        // The library reuses this array for the next frame.
                                        received(frame.getPayload().clone());
                                    }

                                    @Override
                                    public void onError(Throwable failure) {
                                        ended();
                                        super.onError(failure);
                                    }

                                    @Override
                                    public void onComplete() {
                                        ended();
                                        super.onComplete();
                                    }
                                });
    }

    /**
     * The library starts a thread that copies this input to the engine, and lets it die if the
     * connection breaks. The session reports that too.
     */
    private static InputStream quietlyRead(ChunkQueue input) {
        return new FilterInputStream(input) {
            @Override
            public int read(byte[] target, int offset, int length) {
                Thread.currentThread().setUncaughtExceptionHandler((_, _) -> input.close());
                return input.read(target, offset, length);
            }
        };
    }

    private static String createExec(Engine engine, String container) {
        return engine.commands()
                .execCreateCmd(container)
                .withAttachStdin(true)
                .withAttachStdout(true)
                .withAttachStderr(true)
                .withCmd("bash", "--norc", "--noprofile")
                .exec()
                .getId();
    }

    /**
     * Starts a container whose command is a shell. It attaches first, so the shell's input cannot
     * stay open without the lab.
     */
    static PodShell ofFirstProcess(Engine engine, String container) throws IOException {
        var shell =
                new PodShell(
                        "the sandbox",
                        input ->
                                engine.streams()
                                        .attachContainerCmd(container)
                                        .withStdOut(true)
                                        .withStdErr(true)
                                        .withFollowStream(true)
                                        .withStdIn(input));
        try {
            shell.session.awaitStarted();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted before the cluster was up", e);
        }
        engine.commands().startContainerCmd(container).exec();
        return shell;
    }

    /** Goes on in another shell, which this command starts. */
    void replaceBy(String command) {
        send("exec " + command + "\n");
    }

    @Override
    protected void send(String text) {
        input.add(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the standard input of a program that has replaced this shell. */
    OutputStream programInput() {
        return new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (size() > 0) {
                    input.add(toByteArray());
                    reset();
                }
            }

            @Override
            public void close() {
                input.close();
            }
        };
    }

    @Override
    public void close() {
        input.close();
        try {
            session.close();
        } catch (IOException e) {
            // The container is removed next, and its shell with it.
            ended();
        }
    }
}
