package raft.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static raft.kv.StoreFixture.bytes;

import org.junit.jupiter.api.Test;

import raft.base.Bytes;
import raft.client.ClientCodec;
import raft.client.Request;
import raft.client.Result;

import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

class SnapshotTest {
    private static final long SEED = 20261124;

    private static void restore(KeyValueStore store, Bytes snapshot) throws Exception {
        store.restore(new ByteArrayInputStream(snapshot.unsafeArray()), snapshot.sizeBytes());
    }

    @Test
    void takeOverReplacesTheWholeState() throws Exception {
        StoreFixture on = new StoreFixture();
        long session = ((Result.Number) on.result(new Request.Session.Register())).number();
        on.result(new Request.InSession(session, 1, 1, new Request.Increment(bytes("c"), 1)));
        KeyValueStore restored = new KeyValueStore();
        restore(restored, on.store.snapshot());
        StoreFixture other = new StoreFixture();
        other.result(new Request.Put(bytes("what was there before"), bytes("goes")));
        other.store.takeOver(restored);
        assertThat(other.store.snapshot()).isEqualTo(on.store.snapshot());
        assertThat(other.store.stateHash()).isEqualTo(on.store.stateHash());
    }

    @Test
    void restoredStoreIsIndistinguishableFromTheOneThatApplied() throws Exception {
        Random random = new Random(SEED);
        StoreFixture on = new StoreFixture();
        List<Long> sessions = new ArrayList<>();
        for (int i = 0; i < 5000; i++) {
            on.apply(randomRequest(random, sessions, on.index + 1));
            if (i % 500 == 0) {
                StoreFixture other = new StoreFixture();
                other.result(new Request.Put(bytes("what was there before"), bytes("goes")));
                Bytes bytes = on.store.snapshot();
                restore(other.store, bytes);
                other.index = on.index;
                assertThat(other.store.stateHash()).isEqualTo(on.store.stateHash());
                assertThat(other.store.snapshot()).isEqualTo(bytes);
                List<Long> known = new ArrayList<>(sessions);
                for (int j = 0; j < 300; j++) {
                    Request next = randomRequest(random, known, on.index + 1);
                    assertThat(other.apply(next)).as("seed " + SEED).isEqualTo(on.apply(next));
                    assertThat(other.store.stateHash()).isEqualTo(on.store.stateHash());
                }
                assertThat(other.store.snapshot()).isEqualTo(on.store.snapshot());
                sessions = known;
            }
        }
        assertThat(on.store.duplicateCount()).isGreaterThan(50);
    }

    @Test
    void sessionsAndTheirAnswersSurvive() throws Exception {
        StoreFixture on = new StoreFixture();
        long session = ((Result.Number) on.result(new Request.Session.Register())).number();
        Request append =
                new Request.InSession(session, 1, 1, new Request.Append(bytes("l"), bytes("once")));
        Applied answer = on.apply(append);
        StoreFixture other = new StoreFixture();
        restore(other.store, on.store.snapshot());
        other.index = on.index;
        assertThat(other.apply(append)).isEqualTo(answer);
        assertThat(other.result(new Request.Get(bytes("l"))))
                .isEqualTo(new Result.Elements(List.of(bytes("once"))));
    }

    @Test
    void imageIsNotAffectedByLaterChanges() {
        StoreFixture on = new StoreFixture();
        long session = ((Result.Number) on.result(new Request.Session.Register())).number();
        on.result(new Request.Append(bytes("l"), bytes("1")));
        on.result(new Request.AddToSet(bytes("s"), bytes("1")));
        on.result(new Request.Enqueue(bytes("q"), bytes("1")));
        Image image = on.store.image();
        Bytes then = image.bytes();
        on.result(new Request.Append(bytes("l"), bytes("2")));
        on.result(new Request.AddToSet(bytes("s"), bytes("2")));
        on.result(new Request.Dequeue(bytes("q")));
        on.result(new Request.InSession(session, 1, 1, new Request.Increment(bytes("c"), 1)));
        on.result(new Request.Delete(bytes("l")));
        assertThat(image.bytes()).isEqualTo(then);
        assertThat(image.lastIndex()).isEqualTo(4);
    }

    @Test
    void entriesOfTheSnapshotAreNotAppliedAgain() throws Exception {
        StoreFixture on = new StoreFixture();
        on.index = 40;
        on.result(new Request.Put(bytes("x"), bytes("1")));
        KeyValueStore other = new KeyValueStore();
        restore(other, on.store.snapshot());
        Bytes command = ClientCodec.encodeCommand(new Request.Delete(bytes("x")));
        assertThatThrownBy(() -> other.apply(41, command))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("entry 41 applied after entry 41");
        other.apply(42, command);
        assertThat(other.keyCount()).isZero();
    }

    @Test
    void damagedSnapshotsAreRefusedAndLeaveTheStoreUnchanged() throws Exception {
        Random random = new Random(SEED);
        StoreFixture on = new StoreFixture();
        List<Long> sessions = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            on.apply(randomRequest(random, sessions, on.index + 1));
        }
        byte[] right = on.store.snapshot().unsafeArray();
        KeyValueStore other = new KeyValueStore();
        restore(other, on.store.snapshot());
        long before = other.stateHash();
        int refused = 0;
        for (int i = 0; i < 3000; i++) {
            byte[] wrong = Arrays.copyOf(right, random.nextInt(right.length + 8));
            if (random.nextBoolean()) {
                wrong = right.clone();
            }
            for (int j = random.nextInt(3); j > 0 && wrong.length > 0; j--) {
                wrong[random.nextInt(wrong.length)] ^= (byte) (1 << random.nextInt(8));
            }
            try {
                restore(other, Bytes.wrap(wrong));
                // Some damage goes unnoticed: the state hash covers neither the last index nor the
                // error messages that sessions store.
                assertThat(other.stateHash()).as("seed " + SEED).isEqualTo(before);
            } catch (UnreadableSnapshotException e) {
                refused++;
                assertThat(other.stateHash()).as("seed " + SEED).isEqualTo(before);
            }
        }
        assertThat(refused).isGreaterThan(2000);
        assertThatThrownBy(() -> restore(other, Bytes.wrap(new byte[] {0, 9})))
                .hasMessage("the snapshot has format 9, this software reads format 1");
        assertThatThrownBy(() -> restore(other, Bytes.EMPTY))
                .hasMessage("the snapshot is cut short at byte 0");
    }

    /** Uses few keys and sessions, so that requests of all kinds clash and repeat. */
    private static Request randomRequest(Random random, List<Long> sessions, long index) {
        if (sessions.size() < 5 && random.nextInt(20) == 0) {
            sessions.add(index);
            return new Request.Session.Register();
        }
        if (!sessions.isEmpty() && random.nextInt(200) == 0) {
            return new Request.Session.Close(sessions.remove(random.nextInt(sessions.size())));
        }
        Request.Write write = randomWrite(random);
        if (sessions.isEmpty() || random.nextBoolean()) {
            return write;
        }
        long lowest = 1 + index / 20;
        return new Request.InSession(
                sessions.get(random.nextInt(sessions.size())),
                lowest + random.nextInt(20),
                lowest,
                write);
    }

    private static Request.Write randomWrite(Random random) {
        Bytes key = bytes("k" + random.nextInt(12));
        Bytes value = bytes("v" + random.nextInt(5));
        return switch (random.nextInt(11)) {
            case 0 -> new Request.Put(key, value);
            case 1 -> new Request.Cas(key, random.nextBoolean() ? null : value, value);
            case 2, 3 -> new Request.Delete(key);
            case 4 -> new Request.Append(key, value);
            case 5 -> new Request.Increment(key, random.nextInt(10));
            case 6 -> new Request.AddToSet(key, value);
            case 7 -> new Request.Enqueue(key, value);
            case 8 -> new Request.Dequeue(key);
            case 9 -> new Request.Acquire(key, value);
            default -> new Request.Release(key, value, 0);
        };
    }
}
