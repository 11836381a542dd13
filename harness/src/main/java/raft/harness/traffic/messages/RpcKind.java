package raft.harness.traffic.messages;

/** The kind of a message in Raft's terms, such as a vote request or the answer to an append. */
enum RpcKind {
    VOTE_REQUEST("requestVote"),
    VOTE_ANSWER("voteAnswer"),
    /** A request or an answer that promises nothing, and whose term may not have begun. */
    PRE_VOTE("preVote"),
    APPEND("appendEntries"),
    APPEND_ANSWER("appendAnswer"),
    SNAPSHOT("installSnapshot"),
    SNAPSHOT_ANSWER("snapshotAnswer"),
    OTHER("other");

    /** How the user writes it in the file of names. */
    final String word;

    RpcKind(String word) {
        this.word = word;
    }

    /** Returns the kind of the answer to a request of this kind. */
    RpcKind answer() {
        return switch (this) {
            case VOTE_REQUEST -> VOTE_ANSWER;
            case APPEND -> APPEND_ANSWER;
            case SNAPSHOT -> SNAPSHOT_ANSWER;
            case PRE_VOTE -> PRE_VOTE;
            default -> OTHER;
        };
    }
}
