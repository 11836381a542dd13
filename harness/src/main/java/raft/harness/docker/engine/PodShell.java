package raft.harness.docker.engine;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;

import raft.harness.host.Shell;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * One long-lived shell in a pod's network container. A command costs about 3 ms this way. A new
 * {@code docker exec} for each command would cost 100 ms, and a partition takes about thirty
 * commands.
 */
public final class PodShell extends Shell {

    private final Input input = new Input();
    private final ResultCallback.Adapter<Frame> session;

    public PodShell(Engine engine, String container) {
        super(container);
        String exec =
                engine.commands()
                        .execCreateCmd(container)
                        .withAttachStdin(true)
                        .withAttachStdout(true)
                        .withAttachStderr(true)
                        .withCmd("bash", "--norc", "--noprofile")
                        .exec()
                        .getId();
        this.session =
                engine.streams()
                        .execStartCmd(exec)
                        .withStdIn(input)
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

    @Override
    protected void send(String text) {
        input.add(text);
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

    /**
     * Standard input of the shell. A PipedInputStream would not work: it fails as soon as the last
     * thread that wrote to it has ended.
     */
    private static final class Input extends InputStream {
        private static final byte[] END = new byte[0];

        private final BlockingQueue<byte[]> lines = new LinkedBlockingQueue<>();
        private byte[] current = END;
        private int position;
        private volatile boolean closed;

        void add(String line) {
            lines.add(line.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            while (position == current.length) {
                if (closed) {
                    return -1;
                }
                try {
                    current = lines.take();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return -1;
                }
                position = 0;
            }
            int count = Math.min(length, current.length - position);
            System.arraycopy(current, position, target, offset, count);
            position += count;
            return count;
        }

        @Override
        public void close() {
            closed = true;
            lines.add(END);
        }
    }
}
