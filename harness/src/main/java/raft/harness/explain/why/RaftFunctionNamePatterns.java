package raft.harness.explain.why;

import com.google.common.io.MoreFiles;

import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The names that Raft libraries give to the function of a {@link SourcePattern}. Libraries keep
 * their state behind getters and helpers, so there the name of a function says more than its lines.
 */
final class RaftFunctionNamePatterns {
    private static final String HANDLES = "(?:handle|on|recv|receive|process)";
    private static final String REQUEST = "(?:request|req|rpc)?(?:handler)?";
    private static final String ANSWER =
            "(?:success|failure)?(?:response|resp|reply|result)(?:handler)?";
    private static final String VOTE = "(?:requestvote|voterequest)";
    private static final String APPEND = "append(?:entries|entry)";

    /** Such a function is named by its class. */
    private static final Pattern GENERIC =
            Pattern.compile("handle(?:response|request)?|(?:do)?run|process|call");

    private static final Pattern TRANSPORT =
            Pattern.compile("(?i)(?:transport|codec|conn|sock)[^/]*$");

    private RaftFunctionNamePatterns() {}

    /** Returns a pattern for {@link #of}, which matches nothing if a concern has no usual name. */
    static Pattern usual(SourcePattern sourcePattern) {
        return Pattern.compile(
                switch (sourcePattern) {
                    case START_ELECTION, BECOME_CANDIDATE ->
                            "(?:start|begin|leader)election(?:task)?|electionstart|electself|campaign|(?:become|to)candidate";
                    case ELECTION_TIMER ->
                            "runfollower|followerloop|tickelection|heartbeattask|\\w*election(?:timer|timeout)(?:task)?";
                    case LOAD ->
                            "(?:load|restore|recover|replay)(?:from)?(?:state|snapshot|log|wal)";
                    case HANDLE_VOTE, GRANT_VOTE -> HANDLES + "?" + VOTE + REQUEST;
                    case COMPARE_LOGS -> HANDLES + "?" + VOTE + REQUEST + "|\\w*uptodate";
                    case COUNT_VOTES ->
                            HANDLES
                                    + "?(?:request)?vote"
                                    + ANSWER
                                    + "|(?:tally|count)votes|(?:run|step)candidate";
                    case SEND_APPEND ->
                            "(?:maybe)?sendappend(?:entries)?(?:request)?|replicate(?:to)?";
                    case MATCH_CHECK, TRUNCATE, TAKE_ENTRIES, FOLLOWER_COMMIT ->
                            HANDLES + "?" + APPEND + REQUEST + "|maybeappend";
                    case APPEND_ANSWER ->
                            HANDLES + "?append(?:entries)?" + ANSWER + "|stepleader|replicateto";
                    case COMMIT -> "(?:try|maybe)?(?:advance|update)commit\\w*|maybecommit";
                    case INSTALL_SNAPSHOT ->
                            HANDLES + "?installsnapshot" + REQUEST + "|" + HANDLES + "snapshot";
                    case SNAPSHOT_ANSWER ->
                            HANDLES
                                    + "?(?:install)?snapshot"
                                    + ANSWER
                                    + "|send\\w*snapshot|reportsnapshot";
                    default -> "(?!)";
                });
    }

    /** Returns the plain name of a function, or that of its file. */
    static String of(Path file, String function) {
        String plain = SourceFile.plain(function).replaceFirst("^raft", "");
        return GENERIC.matcher(plain).matches()
                ? SourceFile.plain(MoreFiles.getNameWithoutExtension(file))
                : plain;
    }

    /** Returns whether a file only moves messages. Its functions have the names of the handlers. */
    static boolean isTransport(String file) {
        return TRANSPORT.matcher(file).find();
    }
}
