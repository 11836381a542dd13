package raft.harness.explain.why;

import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A weighted pattern in source code, which speaks for or against a line being the one that is
 * sought. The pattern is for {@link SourceFile#plain plain} text. In it, {@code <name>} stands for
 * a word of Raft in its usual spellings and in the program's own.
 */
record WeightedSourceClue(int weight, String pattern, Scope scope) {
    /** Where a clue must be, seen from the line in question. It is always in the same function. */
    enum Scope {
        FUNCTION_NAME,
        SAME_LINE,
        NEAR,
        BEFORE,
        /** The heads of the blocks around the line, such as its conditions. */
        ENCLOSING,
        JUST_AFTER,
        /** From the lock before the line to the unlock after it. */
        CRITICAL_SECTION
    }

    static final String LOCKS = "\\.r?lock\\(|\\.acquire\\(|with .*lock|synchronized";
    static final String UNLOCKS = "^(?!defer).*(?:unlock|release)\\(";
    private static final String SAVES =
            "save|persist|stor(?:e|age)|sync|flush|write|journal|\\bwal";

    /** The name of a function that sets up a node, and not a role. */
    static final String SETS_UP =
            "^(?!.*(?:leader|follower|candidate)).*(?:init|new|make|constructor|load|recover|readpersist)";

    static final String OWN_TERM =
            "(?:(?:rf?|self|this|s|n|node)\\.[\\w.]*term\\b(?:\\(\\))?|(?<![\\w.])(?:current|curr?|my)term)";
    static final String NEXT_TERM =
            "<term> *(?:\\+= *1|\\+\\+|\\.increment)|<term>.*= .*<term>(?:\\(\\))? *\\+ *1";
    static final String MAJORITY = "majority|quorum|//? *2\\b|sort|>> *1|\\* *2\\b|median";

    private static final Pattern PLACEHOLDER = Pattern.compile("<([a-zA-Z]{3,})>");

    /** Behind a variable: its indexes, and the other targets of the same assignment. */
    private static final String BEFORE_EQUALS = "(?:\\[[^=]*\\])*(?: *, *[\\w.\\[\\]]+)* *:?=(?!=)";

    private static final String COMPARES =
            "(?:[=!]=| [<>]=? |[\\w)\\]][<>]=|equals|compare| in | is )";

    private static final Map<String, String> USUAL =
            Map.ofEntries(
                    Map.entry("term", "(?:current|curr?|my|raftcurrent)?term"),
                    Map.entry("lastLogTerm", "\\w*last(?:log)?(?:entry)?term"),
                    Map.entry("lastLogIndex", "\\w*last(?:log)?(?:entry)?(?:index|idx)|loglength"),
                    Map.entry("voteGranted", "\\w*grant(?:ed)?"),
                    Map.entry("prevLogIndex", "\\w*prev?(?:ious)?(?:log)?(?:index|idx)"),
                    Map.entry("prevLogTerm", "\\w*prev?(?:ious)?(?:log)?term"),
                    Map.entry("entries", "\\w*entries(?:list)?"),
                    Map.entry("leaderCommit", "\\w*leadercommit\\w*"),
                    Map.entry("success", "\\w*success"),
                    Map.entry("vote", "\\w*vote[d]?for\\w*|vote|voted"),
                    Map.entry("commit", "\\w*commit(?:ted)?(?:index|idx|length)|commit"),
                    Map.entry(
                            "match",
                            "\\w*match(?:ed)?(?:index|idx|indices|indexes)\\w*|match|acked\\w*"),
                    Map.entry("next", "\\w*next(?:index|idx|indices|indexes)\\w*|next"),
                    Map.entry("log", "(?:raft)?logs?|logentries|entries"),
                    Map.entry("nothing", "none|null|nil|-1|undefined|false"));

    static WeightedSourceClue line(int weight, String pattern) {
        return new WeightedSourceClue(weight, pattern, Scope.NEAR);
    }

    /** Returns this clue with another scope. */
    WeightedSourceClue in(Scope other) {
        return new WeightedSourceClue(weight, pattern, other);
    }

    /** A line that changes the state comes before the line that saves it. */
    static WeightedSourceClue saves(int weight) {
        return new WeightedSourceClue(weight, SAVES, Scope.JUST_AFTER);
    }

    /** The line fills in a message, and does not change the node. */
    static WeightedSourceClue fillsMessage(int weight) {
        return new WeightedSourceClue(
                weight,
                "^\\*?(?:\\w*reply|resp\\w*|res|\\w*args|req\\w*|msg)\\.\\w+ *=",
                Scope.SAME_LINE);
    }

    static WeightedSourceClue function(int weight, String pattern) {
        return new WeightedSourceClue(weight, pattern, Scope.FUNCTION_NAME);
    }

    /** A line compares something with this. */
    static WeightedSourceClue compares(int weight, String pattern) {
        return line(weight, "^(?=.*" + COMPARES + ").*(?:" + pattern + ")");
    }

    /** A line gives this variable a value that fits {@code value}. */
    static WeightedSourceClue sets(int weight, String variable, String value) {
        return line(
                weight,
                "(?:(?:%s)(?:%s|\\.(?:set|put|store)\\()|\\b(?:set|update)(?:%s)\\()(?:%s)"
                        .formatted(variable, BEFORE_EQUALS, variable.replace(">", "Tail>"), value));
    }

    /**
     * @param names the program's own words for each of the paper's
     */
    Pattern compile(Map<String, Set<String>> names) {
        return Pattern.compile(
                PLACEHOLDER
                        .matcher(pattern)
                        .replaceAll(found ->
                                Matcher.quoteReplacement(spellings(found.group(1), names))));
    }

    /** A name that ends with "Tail" may be the end of a longer word. */
    private static String spellings(String placeholder, Map<String, Set<String>> names) {
        String word = placeholder.replaceFirst("Tail$", "");
        String start = word.equals(placeholder) ? "(?<!\\w)" : "";
        Stream<String> own =
                names.getOrDefault(word, Set.of()).stream()
                        .map(name -> SourceFile.plain(name.substring(name.lastIndexOf('/') + 1)))
                        .filter(name -> !name.isEmpty())
                        .sorted()
                        .map(name -> "(?:get)?" + Pattern.quote(name));
        return Stream.concat(Stream.of(USUAL.getOrDefault(word, "(?!)")), own)
                .collect(Collectors.joining("|", start + "(?:", ")(?!\\w)"));
    }
}
