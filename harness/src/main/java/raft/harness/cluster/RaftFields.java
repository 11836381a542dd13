package raft.harness.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * The Raft fields of a message between nodes, whatever the program calls them. They are saved as
 * the field "raft" of a line in messages.jsonl. A field is null if the message does not have it.
 *
 * @param number identifies the message in its run
 * @param index in an append, the previous entry; in a request for a vote, the last entry; in the
 *     answer to an append, the index that it names; in a snapshot, its last entry
 * @param indexTerm the term of the entry at {@code index}
 * @param terms the term of each entry of an append; 0 if it is unknown
 * @param commit the index of the last entry that the sender of an append calls committed
 * @param yes whether a vote is granted, or an append accepted
 * @param next the index from which a follower that rejects an append wants entries
 * @param answers the number of the request, if that is certain
 * @param isSure whether the lab had confirmed its reading of logs, had missed no message, and knew
 *     of no change of members or damaged disk
 * @param entries by index, the content of the entries that no earlier message has carried
 * @param names the program's own words that no earlier message has shown, each with the paper's
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record RaftFields(
        long number,
        Kind kind,
        @Nullable Long term,
        @Nullable Long index,
        @Nullable Long indexTerm,
        List<Long> terms,
        @Nullable Long commit,
        @Nullable Boolean yes,
        @Nullable Long next,
        @Nullable Long answers,
        boolean isSure,
        Map<Long, String> entries,
        Map<String, List<String>> names) {
    /** What a message is for. */
    public enum Kind {
        VOTE_REQUEST,
        VOTE_ANSWER,
        PRE_VOTE,
        APPEND,
        APPEND_ANSWER,
        SNAPSHOT,
        SNAPSHOT_ANSWER,
        OTHER
    }

    /** A file leaves out empty lists. */
    public RaftFields(
            long number,
            Kind kind,
            @Nullable Long term,
            @Nullable Long index,
            @Nullable Long indexTerm,
            @Nullable List<Long> terms,
            @Nullable Long commit,
            @Nullable Boolean yes,
            @Nullable Long next,
            @Nullable Long answers,
            boolean isSure,
            @Nullable Map<Long, String> entries,
            @Nullable Map<String, List<String>> names) {
        this.number = number;
        this.kind = kind;
        this.term = term;
        this.index = index;
        this.indexTerm = indexTerm;
        this.terms = terms == null ? List.of() : terms;
        this.commit = commit;
        this.yes = yes;
        this.next = next;
        this.answers = answers;
        this.isSure = isSure;
        this.entries = entries == null ? Map.of() : entries;
        this.names = names == null ? Map.of() : names;
    }
}
