package raft.harness.traffic.messages;

import java.util.regex.Pattern;

/** A field of Raft's messages, with the spellings that the lab recognises without help. */
enum RaftFieldName {
    TERM(
            "term",
            "(current|curr?|leader|candidate|my|sender|node|reply|response|follower|voter|server|peer)?term(id|num|number|no)?"),
    LAST_LOG_INDEX(
            "lastLogIndex",
            "(candidate)?last(log)?(entry)?(index|idx|ind|id)|log(length|len|size)"),
    LAST_LOG_TERM("lastLogTerm", "(candidate)?last(log)?(entry)?term"),
    VOTE_GRANTED(
            "voteGranted",
            "(is)?(vote)?grant(ed)?|(is)?vote(given|granded|grand|success|ok)|grant(ed)?vote|isvoted?"),
    PREV_LOG_INDEX(
            "prevLogIndex",
            "(pre|prev|perv|previous)(log)?(entry)?(index|idx|ind|id)|prevlogentry|prefix(length|len)"),
    PREV_LOG_TERM("prevLogTerm", "(pre|prev|perv|previous|prefix)(log)?(entry)?term"),
    ENTRIES("entries", "(log|new)?(entries|entrys|entires)(list)?|logs?|(log)?entry|suffix"),
    ENTRY_TERM("entryTerm", "(log|entry)?term(id|num|number|no)?"),
    LEADER_COMMIT("leaderCommit", "(leaders?|last)?commit(t?ed)?(index|idx|ind|id|length|len)?"),
    SUCCESS(
            "success",
            "(is|was)?(append)?(success|sucess|succes|successful|succeeded|succ|ok|accepted)"),
    MATCH_INDEX("matchIndex", "match(ed)?(index|idx|ind|length|len)?|next(node)?(index|idx)");

    /** How the user writes it in the file of names. */
    final String word;

    /** Matches a name in lower case, with only its letters and digits. */
    final Pattern usual;

    RaftFieldName(String word, String usual) {
        this.word = word;
        this.usual = Pattern.compile(usual);
    }
}
