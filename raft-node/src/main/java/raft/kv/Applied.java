package raft.kv;

import raft.base.Refusal;
import raft.client.Reply;
import raft.client.Result;

/**
 * The outcome of a read or of one command of the log. A command has the same outcome on every node.
 */
public sealed interface Applied {
    /**
     * The store ran the request. In a session, this may be the stored answer to a duplicate write.
     */
    record Answered(Result result) implements Applied {}

    /**
     * The store rejected the request and changed nothing. In a session, duplicates get the same
     * rejection.
     */
    record Rejected(Refusal reason, String message) implements Applied {}

    /**
     * A duplicate of an old write. The client has confirmed that it no longer needs the answer. The
     * store has dropped that answer, so it cannot say whether the write succeeded.
     */
    record Forgotten() implements Applied {}

    /**
     * Returns the reply for the client.
     *
     * @param term term of the log entry; for a read, the node's current term
     * @param logIndex index of the log entry; for a read, the applied index
     */
    default Reply reply(long term, long logIndex) {
        return switch (this) {
            case Answered(Result result) -> new Reply.Ok(result, term, logIndex);
            case Rejected(Refusal reason, String message) ->
                    new Reply.Refused(reason, null, message);
            case Forgotten() ->
                    new Reply.Unknown(
                            "This write is a duplicate, and the session no longer has its answer.");
        };
    }
}
