package raft.shell;

import raft.harness.real.docker.engine.DockerSettings;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A socket that leads to the Docker engine until a test closes it. */
final class EngineRelay implements AutoCloseable {
    private final Path socket;
    private final ServerSocketChannel server =
            ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final List<SocketChannel> connections = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> serving;

    EngineRelay(Path socket) throws IOException {
        this.socket = socket;
        Path engine = Objects.requireNonNull(DockerSettings.ofUser().address().socket());
        server.bind(UnixDomainSocketAddress.of(socket));
        serving =
                CompletableFuture.runAsync(
                        () -> serve(engine), Thread.ofPlatform().daemon()::start);
    }

    /** Returns the variable that makes the lab use this socket. */
    String variable() {
        return "DOCKER_HOST=unix://" + socket;
    }

    private void serve(Path engine) {
        try {
            while (true) {
                SocketChannel lab = server.accept();
                SocketChannel other = SocketChannel.open(UnixDomainSocketAddress.of(engine));
                connections.addAll(List.of(lab, other));
                Thread.ofPlatform().daemon().start(() -> copy(lab, other));
                Thread.ofPlatform().daemon().start(() -> copy(other, lab));
            }
        } catch (IOException e) {
            // The relay is closed.
        }
    }

    private static void copy(SocketChannel from, SocketChannel to) {
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        try {
            while (from.read(buffer.clear()) >= 0) {
                to.write(buffer.flip());
            }
            to.shutdownOutput();
        } catch (IOException e) {
            // One side has closed the connection.
        }
    }

    /** Ends all connections, and takes no new one. */
    void cut() throws IOException {
        server.close();
        // A thread that waits in accept() can take one more connection after close() has returned.
        serving.join();
        for (SocketChannel connection : connections) {
            connection.close();
        }
    }

    @Override
    public void close() throws IOException {
        cut();
    }
}
