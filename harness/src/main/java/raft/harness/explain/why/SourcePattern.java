package raft.harness.explain.why;

import static raft.harness.explain.why.WeightedSourceClue.compares;
import static raft.harness.explain.why.WeightedSourceClue.fillsMessage;
import static raft.harness.explain.why.WeightedSourceClue.function;
import static raft.harness.explain.why.WeightedSourceClue.line;
import static raft.harness.explain.why.WeightedSourceClue.saves;
import static raft.harness.explain.why.WeightedSourceClue.sets;

import raft.harness.explain.why.WeightedSourceClue.Scope;

import java.util.List;

/**
 * A pattern that recognises one part of every Raft, such as granting a vote, in source code of any
 * language. A line that matches the first {@link WeightedSourceClue} is a possible place. The other
 * clues count if they are near it, in the same function.
 */
enum SourcePattern {
    START_ELECTION(
            "starts an election",
            6,
            line(4, WeightedSourceClue.NEXT_TERM),
            line(2, "candidate"),
            line(2, "<requestVote>|requestvote|voterequest"),
            line(1, "timeout|timer|deadline")),
    ELECTION_TIMER(
            "decides when to start an election",
            7,
            line(3, "time(?:out|r)|deadline|elapsed"),
            line(
                    4,
                    "(?:start|begin)election\\(|becomecandidate\\(|"
                            + WeightedSourceClue.NEXT_TERM),
            line(1, "\\bif\\b.*(?:time|deadline|elapsed)"),
            function(1, "tick|timer")),
    BECOME_CANDIDATE(
            "becomes a candidate",
            6,
            sets(4, "role|state|status", ".*candidate"),
            line(2, "<requestVote>|requestvote|voterequest"),
            line(2, "timeout|timer|deadline")),
    /** A candidate must note its vote for itself. */
    UNRECORDED_VOTE(
            "starts an election, and does not seem to note its own vote",
            6,
            line(4, WeightedSourceClue.NEXT_TERM),
            line(2, "candidate"),
            sets(-4, "<vote>", "(?!.*(?:<nothing>))")),
    HANDLE_VOTE(
            "handles a request for a vote",
            6,
            compares(4, "[\"'](?:request)?vote(?:request)?[\"']|<requestVote>"),
            line(2, "<term>.* [<>]=? .*<term>"),
            line(1, "follower")),
    COMPARE_LOGS(
            "compares a candidate's log",
            6,
            compares(5, "<lastLogTerm>|<lastLogIndex>"),
            sets(3, "<vote>", ""),
            line(1, "<voteGranted>"),
            function(2, "vote|uptodate|fresh|logok"),
            line(-3, "<prevLogTerm>")),
    GRANT_VOTE(
            "grants a vote",
            6,
            sets(4, "<vote>", "(?!.*(?:<nothing>|\"\"|\\+ *1))"),
            compares(3, "<lastLogTerm>|<lastLogIndex>"),
            compares(2, "<vote>"),
            line(1, "<voteGranted>"),
            function(1, "vote"),
            function(-5, "load|restore|recover")),
    /** Only a new term may clear the vote. */
    CLEAR_VOTE(
            "clears the vote, perhaps in the same term",
            5,
            sets(5, "<vote>", ".*(?:<nothing>|\"\")"),
            sets(-3, "<term>", ""),
            function(-5, WeightedSourceClue.SETS_UP),
            line(1, "follower")),
    /** A helper such as becomeFollower may also be called within a term. */
    UNGUARDED_CLEAR(
            "clears the vote, and does not seem to ask for a term above its own",
            5,
            sets(5, "<vote>", ".*(?:<nothing>|\"\")"),
            line(-5, "^(?=.*" + WeightedSourceClue.OWN_TERM + ").*term\\S* (?:[<>]|!=) .*term")
                    .in(Scope.ENCLOSING),
            line(
                            -5,
                            "term <= "
                                    + WeightedSourceClue.OWN_TERM
                                    + "|"
                                    + WeightedSourceClue.OWN_TERM
                                    + " >= ")
                    .in(Scope.BEFORE),
            line(2, "= .*leader\\)?;?$|\\(\\w*leader\\)"),
            function(-5, WeightedSourceClue.SETS_UP),
            line(1, "follower")),
    COUNT_VOTES(
            "counts votes",
            6,
            line(3, "\\b(?:if|elif|case|when)\\b.*(?:<voteGranted>|<voteAnswer>|votes)"),
            line(
                    3,
                    "votes?(?:count|received|granted)?s?\\b *(?:\\+="
                            + " *1|\\+\\+|\\.(?:add|append|push|increment)|\\[.*\\] *=)|countvote"),
            line(2, "<voteGranted>"),
            line(2, "candidate"),
            line(1, WeightedSourceClue.MAJORITY),
            compares(-3, "<lastLogTerm>")),
    ADOPT_TERM(
            "takes over a higher term",
            7,
            sets(4, "<term>", "(?!.*\\+ *1)(?! *0\\b)"),
            line(4, "<term>.* [<>]=? .*<term>"),
            fillsMessage(-6),
            line(1, "follower"),
            sets(1, "<vote>", ""),
            sets(1, "\\.<term>|currentterm", "")),
    /** A leader must step down when it takes over a term. */
    KEPT_ROLE(
            "takes over a higher term, and does not seem to step down",
            8,
            sets(4, "\\.<term>|currentterm", "(?!.*\\+ *1)(?! *0\\b)"),
            line(4, "<term>.* [<>]=? .*<term>"),
            fillsMessage(-6),
            line(-4, "follower|stepdown")),
    BECOME_LEADER(
            "becomes the leader",
            7,
            sets(4, "role|state|status", ".*leader"),
            sets(3, "<next>", ""),
            function(3, "becomeleader")),
    /** A new leader must forget what it knew about its followers. */
    KEPT_MATCH(
            "becomes the leader, and keeps the old match indexes",
            7,
            sets(3, "<next>", ""),
            sets(4, "role|state|status", ".*leader"),
            function(4, "(?:become|init|reset|to)\\w*leader|leader\\w*init"),
            sets(-8, "<match>", ".*(?:\\b0\\b|-1|make|new|\\{\\}|\\[\\])"),
            line(-8, "<match>.*(?:clear|fill)|(?:clear|fill).*<match>")),
    GUESSED_MATCH(
            "takes a match index from the leader's log",
            7,
            sets(
                    5,
                    "<match>",
                    ".*(?:len\\([\\w.]*<log>\\)|<log>\\.(?:size|length|len)|last(?:log)?index)"),
            line(2, "<success>"),
            line(-5, "=.*(?:args|req\\w*)\\.|len\\(\\w*entries\\)").in(Scope.SAME_LINE)),
    SEND_APPEND(
            "sends appends",
            7,
            line(3, "<prevLogIndex>[\"']? *(?::|=(?!=)|\\()|<appendEntries>"),
            line(3, "<next>"),
            line(2, "<leaderCommit>"),
            line(1, "<entries>"),
            compares(-4, "<prevLogTerm>"),
            sets(-1, "<match>", "")),
    /** Another thread may raise the term between a check of the role and the next lock. */
    UNCHECKED_SENDER(
            "builds an append with the current term, and does not seem to check the role again",
            10,
            line(
                    4,
                    "(?:[:=({,]"
                        + " *|^)(?!args|reply)(?:\\w+\\.)+(?:get)?(?:current|curr?|my)?term\\w*(?:\\(\\))?"
                        + " *(?:[,;})]|$)|= *\\w+\\.\\w*append\\w*(?:args|req\\w*)\\("),
            line(4, "<prevLogIndex>.*(?::|=(?!=))|append\\w*(?:args|req\\w*) *[{(]"),
            line(2, WeightedSourceClue.LOCKS).in(Scope.BEFORE),
            line(1, "<next>"),
            line(1, "heartbeat"),
            fillsMessage(-1),
            line(-8, "^reply\\.|^if\\b").in(Scope.SAME_LINE),
            compares(-4, "args\\.(?:<prevLogTerm>)"),
            line(-4, "\\bif\\b.*(?:leader\\b|<term>\\w* [!=]= )").in(Scope.CRITICAL_SECTION)),
    MATCH_CHECK(
            "checks the previous entry of an append",
            6,
            line(2, "<prevLogTerm>|<prevLogIndex>"),
            compares(4, "<prevLogTerm>|<prevLogIndex>"),
            line(2, "<entries>"),
            line(2, "<leaderCommit>"),
            line(1, "follower"),
            line(-4, "<next>")),
    TRUNCATE(
            "removes entries of a follower",
            7,
            line(
                    4,
                    "\\bdel .*<log>|<log>\\[[^\\]]*:[^\\]]*\\] *=(?!=)|<log> *="
                        + " *.*<log>(?:\\[:|\\.slice)|truncate|sublist|splice|deleteentries|<log>\\.(?:remove|pop|drain|erase|resize)|\\bsave\\(.+,"),
            line(3, "<prevLogTerm>|<prevLogIndex>"),
            line(2, "<entries>"),
            line(2, "<leaderCommit>"),
            line(-4, "<next>")),
    TAKE_ENTRIES(
            "takes entries, which must be on disk before it answers",
            7,
            line(4, "(?:save|persist|store|append|extend)\\w*\\(.*<entries>"),
            line(3, "<prevLogTerm>|<prevLogIndex>"),
            line(2, "<leaderCommit>"),
            line(-4, "<next>")),
    FOLLOWER_COMMIT(
            "takes over the leader's commit index",
            7,
            line(4, "min\\(.*<leaderCommit>|<commit>.*= .*<leaderCommit>|apply\\(.*<leaderCommit>"),
            line(3, "<prevLogTerm>|<prevLogIndex>"),
            line(2, "<entries>"),
            line(-4, "<next>")),
    APPEND_ANSWER(
            "handles the answer to an append",
            6,
            sets(4, "<match>", "(?! *(?:0\\b|-1|make|new|\\{|\\[))(?!.*: 0)"),
            line(2, "<success>"),
            sets(2, "<next>", ""),
            line(-2, "= .*leader[\"']?;?$")),
    COMMIT(
            "decides what is committed",
            7,
            line(4, WeightedSourceClue.MAJORITY),
            line(3, "<match>"),
            line(3, "<commit>(?: *=(?!=)|\\(|\\.set)|apply\\(|setcommit"),
            compares(1, "<term>"),
            function(2, "commit|advance"),
            line(-2, "votes"),
            line(-5, "votes").in(Scope.SAME_LINE)),
    /** Elections and commits may share this helper. */
    MAJORITY(
            "computes the majority",
            6,
            line(3, "//? *2\\b|>> *1\\b|\\* *2\\b"),
            function(3, "majority|quorum|median"),
            line(3, "\\.\\w*(?:majority|quorum)\\w* *=(?!=)|^(?:majority|quorum)\\w*: ")
                    .in(Scope.SAME_LINE)),
    APPLY(
            "applies entries to the store",
            5,
            line(3, "[\"'](?:cas|set|put|write)[\"']"),
            function(4, "apply|exec"),
            line(1, "applied"),
            line(1, "\\] *=(?!=)|\\.put\\(")),
    ANSWER_CLIENT(
            "answers a waiting client",
            6,
            line(
                    4,
                    "waiting|waiters?|\\bpending(?!conf|snap|read)|results\\b|futures?\\b|callbacks?\\b|notif(?:y|ier)ch"),
            line(2, "applied|<commit>"),
            line(2, "result|reply|respon|answer|complete|resolve|<-"),
            function(2, "apply|commit"),
            line(1, "client")),
    REFUSE_CLIENT(
            "refuses a client",
            6,
            line(4, "not ?(?:the )?leader|wrongleader|lost ?leader"),
            line(2, "inflight"),
            line(3, "waiting|waiters?|pending|wait\\w*\\(|futures?\\b|callbacks?\\b"),
            line(2, "applied|follower"),
            function(-2, "read|get")),
    READ(
            "serves reads",
            6,
            line(2, "[\"'/](?:read|get)\\b|readindex|\\.get\\(\\w*key|\\[\\w*key\\]"),
            line(2, "\\b(?:if|elif|case)\\b.*[\"'/](?:read|get) ?[\"']"),
            function(
                    4,
                    "^(?:handle|on|do|client|serve|linearizable)?(?:read|get|query|lookup)(?:s|value|key|index|handler|request)?$"),
            line(2, "leader"),
            line(1, "readindex|lease|confirm|\\breads\\b"),
            line(1, "(?:values|data|store|state|kv|db|map)\\w*(?:\\.get\\(|\\[)")),
    SNAPSHOT(
            "makes or installs a snapshot",
            6,
            line(3, "snapshot"),
            function(3, "snapshot"),
            line(1, "applied")),
    INSTALL_SNAPSHOT(
            "takes a snapshot of the leader",
            7,
            compares(3, "args\\.\\w*(?:last|snap)\\w*(?:index|idx)"),
            function(4, "snap"),
            line(1, "<commit>|applied"),
            line(-4, "<next>")),
    SNAPSHOT_ANSWER(
            "handles the answer to a snapshot",
            7,
            sets(4, "<next>", ""),
            function(3, "snap"),
            line(3, "lastincluded|snap").in(Scope.SAME_LINE)),
    CHANGE_MEMBERS(
            "begins a change of members",
            7,
            line(3, "^if\\b"),
            function(
                    4,
                    "change(?:cluster|config|member|peer)|(?:config|conf|member\\w*)change|remove(?:server|peer|member|voter)"),
            line(1, "pending|inprogress|applied|<commit>")),
    DROPPED_SNAPSHOT(
            "saves the state without the snapshot",
            4,
            line(4, "persister\\.save\\(.*, *nil\\)"),
            line(-4, "persister\\.save\\(.*, *(?!nil)\\w[\\w.()]*\\)$")),
    DELIVER_SNAPSHOT(
            "delivers a snapshot",
            4,
            line(4, "snapshotvalid *[:=] *true"),
            line(1, "<-"),
            function(-1, "make|readpersist")),
    DELIVER_COMMAND(
            "delivers commands",
            4,
            line(4, "commandvalid *[:=] *true|applymsg\\{ *true"),
            line(1, "<-"),
            line(1, "applied")),
    UNSAVED_VOTE(
            "grants a vote, and does not seem to save it",
            7,
            sets(4, "<vote>", "(?!.*(?:<nothing>|\"\"|\\+ *1))"),
            compares(3, "<lastLogTerm>|<lastLogIndex>"),
            compares(2, "<vote>"),
            saves(-4),
            line(-4, "^defer .*(?:persist|save)")),
    UNSAVED_TERM(
            "takes over a term, and does not seem to save it",
            7,
            sets(4, "<term>", "(?!.*\\+ *1)(?! *0\\b)"),
            line(4, "<term>.* [<>]=? .*<term>"),
            fillsMessage(-6),
            saves(-4),
            line(-4, "^defer .*(?:persist|save)")),
    UNSAVED_ENTRIES(
            "takes entries, and does not seem to save them",
            7,
            line(
                    4,
                    "\\b(?:raft)?logs?(?:\\.(?:append|extend|add|push)\\w*\\(|\\[[^\\]]*:\\] *=|"
                            + " *\\+=| *= *append\\()"),
            line(3, "<prevLogTerm>|<prevLogIndex>"),
            function(-4, "init|load|recover|restore"),
            saves(-4),
            line(-4, "^defer .*(?:persist|save)")),
    UNSYNCED(
            "writes a file, perhaps without a sync",
            6,
            line(3, "flush|\\.write\\w*\\(|dump\\("),
            function(3, "save|persist|write|store|append"),
            line(1, "file|disk|wal"),
            line(-1, "sync\\w*\\(|force\\("),
            line(-4, "sock|conn|http|stdout")),
    SAVE(
            "saves the state",
            6,
            line(
                    3,
                    "sync\\w*\\(|force\\(|flush|\\.write\\w*\\(|dump\\(|rename|replace\\(|persister\\.save"),
            function(3, "save|persist|write|store"),
            line(1, "<term>|<vote>"),
            line(-4, "sock|conn|http|stdout")),
    LOAD(
            "restores the state after a start",
            6,
            line(
                    3,
                    "<term>[^=]*=(?!=).*(?:load|record|state|saved|read|decode|parse)|decode\\(.*<term>|loads\\(line|\\.decode\\(&"),
            function(3, "load|recover|restore|replay|readpersist"),
            line(3, "open\\(|readfile|readline|readall|readstring"),
            line(1, "<vote>"),
            line(1, "<log>")),
    RESET_AFTER_LOAD(
            "loads the state, and then seems to overwrite the term or the vote",
            8,
            line(4, "^(?:\\w+\\.)*(?:readpersist|(?:load|restore|recover)(?:state)?)\\("),
            line(4, "(?:<vote>|currentterm) *=(?!=)|follower.*-1|(?:become|to)follower")
                    .in(Scope.JUST_AFTER)),
    FRESH_STATE(
            "begins in term 0; a restart must restore the term instead",
            6,
            sets(4, "<term>", " *0\\b"),
            function(2, "init|new|constructor"),
            line(1, "<log>"),
            line(1, "<commit>"));

    /** What the code at such a place does. */
    final String words;

    /** A place with a lower score is none of this concern. */
    final int scoreMin;

    @SuppressWarnings("ImmutableEnumChecker") // The list is immutable.
    final List<WeightedSourceClue> clues;

    SourcePattern(String words, int scoreMin, WeightedSourceClue... clues) {
        this.words = words;
        this.scoreMin = scoreMin;
        this.clues = List.of(clues);
    }
}
