package raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import raft.base.Bytes;
import raft.client.ClientCodec;
import raft.client.ClientConnection;
import raft.client.Limits;
import raft.client.Reply;
import raft.client.Request;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Checks that a node survives any input on its ports and still serves well-behaved clients. */
@Timeout(300)
@Isolated
@Tag("slow")
final class HostileClientsTest {
    private static final long CALL_MILLIS = 30_000;
    private static final int ATTACK_COUNT = 300;

    @TempDir private Path folder;
    private TestCluster cluster = TestCluster.NONE;

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void garbageOnEitherPortDoesNotHarmOtherClients() throws Exception {
        long seed = System.nanoTime();
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        List<Integer> ports = cluster.ports("n1");
        try (ClientConnection good = cluster.client("n1")) {
            SplittableRandom random = new SplittableRandom(seed);
            for (int i = 0; i < ATTACK_COUNT; i++) {
                attack(ports.get(i % 2), bytes(random));
                if (i % 10 == 0) {
                    Reply reply = good.call(put(i), CALL_MILLIS);
                    assertThat(reply)
                            .as("seed %d, attack %d", seed, i)
                            .isInstanceOf(Reply.Ok.class);
                }
            }
            assertThat(good.call(put(ATTACK_COUNT), CALL_MILLIS)).isInstanceOf(Reply.Ok.class);
        }
        assertThat(cluster.log()).as("seed %d", seed).doesNotContain("a bug in");
        assertThat(cluster.status("n1").role().name()).isEqualTo("LEADER");
    }

    /** A client that announces a large frame but never sends it must cost little memory. */
    @Test
    void announcedButUnsentFramesAreNotAllocated() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        List<Socket> idle = new ArrayList<>();
        try (ClientConnection good = cluster.client("n1")) {
            long before = usedBytes();
            for (int i = 0; i < 200; i++) {
                Socket socket =
                        new Socket(InetAddress.getLoopbackAddress(), cluster.ports("n1").get(1));
                idle.add(socket);
                socket.getOutputStream().write(ClientCodec.encodeClientHello().array());
                // Announce a frame of 2 MiB, but never send it.
                socket.getOutputStream().write(new byte[] {0, 0x20, 0, 0, 1});
            }
            assertThat(good.call(put(1), CALL_MILLIS)).isInstanceOf(Reply.Ok.class);
            // If the node had allocated the frames, it would need 200 × 2 MiB = 400 MiB.
            assertThat(usedBytes() - before).isLessThan(60L << 20);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    /** 75 clients each send most of a 2 MiB request. The node must not buffer all of them. */
    @Test
    void clientsThatStopInTheMiddleOfALargeRequestGiveWayToOthers() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        byte[] most = new byte[Limits.FRAME_BYTES_MAX - 1000];
        ByteBuffer.wrap(most).putInt(Limits.FRAME_BYTES_MAX);
        List<Socket> slow = new ArrayList<>();
        try (ClientConnection good = cluster.client("n1")) {
            long before = usedBytes();
            for (int i = 0; i < 75; i++) {
                Socket socket =
                        new Socket(InetAddress.getLoopbackAddress(), cluster.ports("n1").get(1));
                slow.add(socket);
                socket.getOutputStream().write(ClientCodec.encodeClientHello().array());
                Thread.startVirtualThread(() -> send(socket, most));
            }
            cluster.await("closed slow client", () -> closedSlowCount() > 0);
            Request large =
                    new Request.Put(
                            Bytes.ofText("k"), Bytes.wrap(new byte[Limits.VALUE_BYTES_MAX]));
            assertThat(good.call(large, CALL_MILLIS)).isInstanceOf(Reply.Ok.class);
            assertThat(usedBytes() - before).isLessThan(60L << 20);
            cluster.await("closing of most slow clients", () -> closedSlowCount() > 60);
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    private static void send(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException e) {
            // The node has closed the connection, as it should.
        }
    }

    private long closedSlowCount() throws Exception {
        return cluster.status("n1").counters().stream()
                .filter(count -> count.name().equals("clientsClosedSlow"))
                .findAny()
                .orElseThrow()
                .value();
    }

    private static long usedBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    private static Request put(int i) {
        return new Request.Put(Bytes.ofText("k" + i), Bytes.ofText("v"));
    }

    /**
     * Returns either random bytes or valid traffic (a hello and requests). The traffic may be cut
     * short and may have flipped bits.
     */
    private static byte[] bytes(SplittableRandom random) {
        if (random.nextInt(3) == 0) {
            byte[] noise = new byte[random.nextInt(1, 2000)];
            random.nextBytes(noise);
            return noise;
        }
        ByteBuffer all = ByteBuffer.allocate(4096);
        all.put(ClientCodec.encodeClientHello());
        int count = random.nextInt(1, 20);
        for (int i = 0; i < count; i++) {
            all.put(ClientCodec.encodeCall(i + 1, put(i)));
        }
        byte[] bytes = new byte[random.nextInt(1, all.position() + 1)];
        all.flip().get(bytes);
        int flips = random.nextInt(5);
        for (int i = 0; i < flips; i++) {
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return bytes;
    }

    private static void attack(int port, byte[] bytes) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(bytes);
        } catch (IOException e) {
            // The node may close the connection first.
        }
    }
}
