package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.UserText;
import raft.harness.traffic.messages.FieldFlattener.Field;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The user's table of names: what a program calls the fields and the types of Raft's messages. It
 * remembers which lines have matched, so each run reads its own.
 */
public final class UserFieldNames {
    public static final String FILE = "raft.names";
    public static final UserFieldNames NONE = new UserFieldNames();

    // What the user may promise with "assume".
    static final String MAJORITIES = "majorities";
    static final String OTHER_QUORUMS = "other-quorums";
    static final String WHOLE_APPENDS = "whole-appends";
    static final String EXACT_HEARTBEATS = "exact-heartbeats";
    static final String PLAIN_MESSAGES = "plain-messages";

    private static final List<String> PROMISES =
            List.of(MAJORITIES, OTHER_QUORUMS, WHOLE_APPENDS, EXACT_HEARTBEATS, PLAIN_MESSAGES);
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern SOURCE =
            Pattern.compile(
                    "(?<not>!\\s*|not\\s+)?(?<path>\\S+?)"
                            + "(?:\\s*(?<sign>[+-])\\s*(?<shift>\\d{1,3})"
                            + "|\\s+is\\s+(?<isNot>not\\s+)?(?<value>\\S.*))?");

    /**
     * Where a field comes from.
     *
     * @param path a name, or names and positions with dots between them
     * @param shift is added to a number; null if the lab may find it out
     * @param value if not null, the field says whether the path has this value
     * @param line its number in the file
     */
    record Source(
            String path,
            @Nullable Integer shift,
            @Nullable String value,
            boolean isNegated,
            int line) {
        /** The user may leave out envelopes, and the lab leaves out the list of a batch. */
        boolean isAt(String found) {
            return found.equals(path)
                    || found.endsWith("." + path)
                    || ("." + path).endsWith(".0." + found);
        }

        boolean holdsFor(Field field) {
            return isAt(field.path()) && field.value().asString("").equals(value) != isNegated;
        }
    }

    private record Type(RpcKind kind, int line) {}

    private final Map<RaftFieldName, Source> sources = new EnumMap<>(RaftFieldName.class);
    private final Map<String, Type> types = new HashMap<>();
    private final Map<Source, RpcKind> tests = new LinkedHashMap<>();

    // Words with the numbers of their lines.
    private final Map<String, Integer> ignored = new HashMap<>();
    private final Map<String, Integer> membership = new HashMap<>();

    private final Set<String> promises = new HashSet<>();
    private final Map<Integer, String> unmatched = new TreeMap<>();
    private @Nullable Set<String> learners;
    private int learnersLine;
    private String text = "";

    private UserFieldNames() {}

    /** Reads the table in the first of these folders that has one, or else in the current one. */
    public static UserFieldNames find(List<Path> folders) throws IOException {
        for (Path folder : Stream.concat(folders.stream(), Stream.of(Path.of(""))).toList()) {
            Path file = folder.resolve(FILE);
            if (Files.exists(file)) {
                return parse(UserText.read(file, BYTES_MAX), file.toString());
            }
        }
        return NONE;
    }

    /**
     * @param place names the text in an error
     */
    public static UserFieldNames parse(String text, String place) throws IOException {
        UserFieldNames names = new UserFieldNames();
        names.text = text;
        int number = 0;
        for (String whole : text.lines().toList()) {
            number++;
            String line = plain(whole);
            String problem = line.isEmpty() ? "" : names.add(line, number);
            if (!problem.isEmpty()) {
                throw new IOException(place + ", line " + number + ": " + problem);
            }
        }
        return names;
    }

    /** Removes a comment, and what word processors and habits from other languages add. */
    private static String plain(String line) {
        return line.replaceAll("\\h", " ")
                .replaceAll("[“”„]", "\"")
                .replaceAll("[‘’]", "'")
                .replaceAll("[–—−]", "-")
                .replaceFirst("(^|\\s)(#|//).*", "")
                .strip()
                .replaceFirst("\\s*[;,]$", "");
    }

    /** Takes a line, and returns what is wrong with it, or "". */
    private String add(String line, int number) {
        String[] sides = line.split("\\s*=\\s*", 2);
        if (sides.length < 2 || sides[1].isEmpty()) {
            return "write the paper's name, '=' and your own, for example 'term = epoch'";
        }
        String word = FieldFlattener.plain(sides[0]);
        List<String> listed =
                Stream.of(sides[1].split("\\s*,\\s*", -1)).map(UserFieldNames::bare).toList();
        unmatched.put(number, line);
        for (RpcKind kind : RpcKind.values()) {
            if (word.equals(FieldFlattener.plain(kind.word))) {
                listed.forEach(type -> addType(kind, type, number));
                return "";
            }
        }
        for (RaftFieldName name : RaftFieldName.values()) {
            if (word.equals(FieldFlattener.plain(name.word))) {
                return addField(name, sides[1], number);
            }
        }
        switch (word) {
            case "ignore" -> listed.forEach(path -> ignored.put(dotted(path), number));
            case "membership" -> listed.forEach(own -> membership.put(own, number));
            case "learners" -> {
                return addLearners(listed, number);
            }
            case "assume" -> {
                return addPromises(listed, number);
            }
            default -> {
                return unknown(sides[0]);
            }
        }
        return "";
    }

    private static String unknown(String word) {
        return "the lab does not know '"
                + word
                + "'; left of '=' write one of "
                + Stream.concat(
                                Stream.of(RaftFieldName.values()).map(name -> name.word),
                                Stream.of(RpcKind.values()).map(kind -> kind.word))
                        .collect(Collectors.joining(", "))
                + ", ignore, membership, learners or assume";
    }

    private void addType(RpcKind kind, String type, int number) {
        types.put(type, new Type(kind, number));
        Source test = source(type, number);
        if (test != null && test.value != null) {
            tests.put(test, kind);
        }
    }

    private String addLearners(List<String> listed, int number) {
        if (learners != null) {
            return "learners is named twice; remove one of the lines";
        }
        learners = Set.copyOf(listed);
        learnersLine = number;
        if (listed.equals(List.of("none"))) {
            matched(number);
        }
        return "";
    }

    private String addPromises(List<String> listed, int number) {
        promises.addAll(listed);
        matched(number);
        return PROMISES.containsAll(listed)
                ? ""
                : "cannot assume '"
                        + String.join(", ", listed)
                        + "'; write one of "
                        + String.join(", ", PROMISES);
    }

    private static @Nullable Source source(String text, int number) {
        Matcher parts = SOURCE.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        return new Source(
                dotted(bare(parts.group("path"))),
                parts.group("sign") == null
                        ? null
                        : Integer.valueOf(parts.group("sign") + parts.group("shift")),
                parts.group("value") == null ? null : bare(parts.group("value")),
                (parts.group("not") == null) != (parts.group("isNot") == null),
                number);
    }

    private static String dotted(String path) {
        return path.replaceAll("\\[(\\d+)]", ".$1").replaceFirst("^\\.", "");
    }

    private String addField(RaftFieldName name, String right, int number) {
        Source source = source(right, number);
        if (source == null) {
            return "cannot read '"
                    + right
                    + "'; write FIELD, FIELD - 1, not FIELD or FIELD is VALUE";
        }
        return sources.putIfAbsent(name, source) == null
                ? ""
                : name.word + " is named twice; remove one of the lines";
    }

    private static String bare(String word) {
        return word.replaceFirst("^(['\"])(.*)\\1$", "$2");
    }

    @Nullable Source source(RaftFieldName name) {
        return sources.get(name);
    }

    @Nullable RpcKind kind(String type) {
        Type known = types.get(type);
        if (known == null) {
            return null;
        }
        matched(known.line);
        return known.kind;
    }

    /** Returns the kind that the user gives a message, by a field, its label or its type. */
    @Nullable RpcKind kind(String label, String type, List<Field> fields) {
        RpcKind byLabel = kind(label);
        RpcKind byType = kind(type);
        for (var test : tests.entrySet()) {
            if (fields.stream().anyMatch(test.getKey()::holdsFor)) {
                matched(test.getKey().line);
                return test.getValue();
            }
        }
        return byLabel != null ? byLabel : byType;
    }

    /** Returns whether the user says exactly how a number relates to the paper's. */
    boolean givesShift(RaftFieldName name) {
        Source source = sources.get(name);
        return source != null && source.shift != null;
    }

    boolean assumes(String promise) {
        return promises.contains(promise);
    }

    boolean namesLearners() {
        return learners != null;
    }

    boolean isLearner(String node) {
        boolean isLearner = learners != null && learners.contains(node);
        if (isLearner) {
            matched(learnersLine);
        }
        return isLearner;
    }

    /** Returns whether an entry with this word changes the members. */
    boolean changesMembers(String word) {
        return has(membership, word);
    }

    private boolean has(Map<String, Integer> words, String word) {
        Integer line = words.get(word);
        if (line != null) {
            matched(line);
        }
        return line != null;
    }

    void matched(int line) {
        unmatched.remove(line);
    }

    /** Returns the lines that have matched no message so far. */
    List<String> unmatched() {
        return unmatched.entrySet().stream()
                .map(line -> "line " + line.getKey() + ": " + line.getValue())
                .toList();
    }

    /** Returns whether the user says that a field means nothing for Raft's rules. */
    boolean ignores(String path) {
        return has(ignored, path) || has(ignored, FieldFlattener.lastPart(path));
    }

    /** Returns the table as the user wrote it. */
    String text() {
        return text;
    }
}
