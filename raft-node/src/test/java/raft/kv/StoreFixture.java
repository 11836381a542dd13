package raft.kv;

import static org.assertj.core.api.Assertions.assertThat;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.ClientCodec;
import raft.client.Request;
import raft.client.Result;

/** A store that applies commands one after the other, as from a log. */
final class StoreFixture {
    static final Result DONE = new Result.Done();
    static final Result ABSENT = new Result.Absent();
    static final Result COMPARE_FAILED = new Result.CompareFailed();

    KeyValueStore store = new KeyValueStore();
    long index;

    Applied apply(Request request) {
        return store.apply(++index, ClientCodec.encodeCommand(request));
    }

    Result result(Request request) {
        Applied applied = apply(request);
        assertThat(applied).isInstanceOf(Applied.Answered.class);
        return ((Applied.Answered) applied).result();
    }

    /**
     * Applies a request, and asserts that the store rejects it with this reason and stays
     * unchanged. Returns the message of the rejection.
     */
    String rejection(Refusal reason, Request request) {
        long before = store.stateHash();
        Applied applied = apply(request);
        assertThat(applied).isInstanceOf(Applied.Rejected.class);
        Applied.Rejected rejected = (Applied.Rejected) applied;
        assertThat(rejected.reason()).isEqualTo(reason);
        assertThat(store.stateHash()).isEqualTo(before);
        return rejected.message();
    }

    static Bytes bytes(String text) {
        return Bytes.ofText(text);
    }

    static Result number(long number) {
        return new Result.Number(number);
    }

    static Result found(String value) {
        return new Result.Found(bytes(value));
    }
}
