package raft.harness.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.files.UserText;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The user's table of names: what a program calls the fields and the types of Raft's messages. */
public final class Names {
    public static final String FILE = "raft.names";
    public static final Names NONE = new Names();

    private static final int BYTES_MAX = 1 << 20;
    private static final String IGNORE = "ignore";
    private static final Pattern SOURCE =
            Pattern.compile("(\\S+?)(?:\\s*([+-])\\s*(\\d{1,3})|\\s+is\\s+(\\S.*))?");

    /**
     * Where a field comes from.
     *
     * @param path a name, or names and positions with dots between them
     * @param shift is added to a number
     * @param value if not null, the field says whether the path has this value
     */
    record Source(String path, int shift, @Nullable String value) {}

    private final Map<Name, Source> sources = new EnumMap<>(Name.class);
    private final Map<String, Kind> kinds = new HashMap<>();
    private final Set<String> ignored = new HashSet<>();
    private String text = "";

    private Names() {}

    /** Reads the table in the first of these folders that has one, or else in the current one. */
    public static Names find(List<Path> folders) throws IOException {
        for (Path folder : Stream.concat(folders.stream(), Stream.of(Path.of(""))).toList()) {
            Path file = folder.resolve(FILE);
            if (Files.exists(file)) {
                return parse(UserText.readWords(file, BYTES_MAX), file.toString());
            }
        }
        return NONE;
    }

    /**
     * @param place names the text in an error
     */
    public static Names parse(String text, String place) throws IOException {
        Names names = new Names();
        names.text = text;
        int number = 0;
        for (String whole : text.lines().toList()) {
            number++;
            String line = whole.replaceFirst("(^|\\s)#.*", "").strip();
            String problem = line.isEmpty() ? "" : names.add(line);
            if (!problem.isEmpty()) {
                throw new IOException(place + ", line " + number + ": " + problem);
            }
        }
        return names;
    }

    /** Takes a line, and returns what is wrong with it, or "". */
    private String add(String line) {
        String[] sides = line.split("\\s*=\\s*", 2);
        if (sides.length < 2 || sides[1].isEmpty()) {
            return "write the paper's name, '=' and your own, for example 'term = epoch'";
        }
        String word = Fields.plain(sides[0]);
        List<String> listed = Stream.of(sides[1].split("\\s*,\\s*", -1)).map(Names::bare).toList();
        if (word.equals(IGNORE)) {
            ignored.addAll(listed);
            return "";
        }
        for (Kind kind : Kind.values()) {
            if (word.equals(Fields.plain(kind.word))) {
                listed.forEach(type -> kinds.put(type, kind));
                return "";
            }
        }
        for (Name name : Name.values()) {
            if (word.equals(Fields.plain(name.word))) {
                return add(name, sides[1]);
            }
        }
        return "the lab does not know '"
                + sides[0]
                + "'; left of '=' write one of "
                + Stream.concat(
                                Stream.of(Name.values()).map(name -> name.word),
                                Stream.of(Kind.values()).map(kind -> kind.word))
                        .collect(Collectors.joining(", "))
                + " or "
                + IGNORE;
    }

    private String add(Name name, String right) {
        Matcher parts = SOURCE.matcher(right);
        if (!parts.matches()) {
            return "cannot read '" + right + "'; write FIELD, FIELD - 1 or FIELD is VALUE";
        }
        int shift = parts.group(2) == null ? 0 : Integer.parseInt(parts.group(2) + parts.group(3));
        String value = parts.group(4) == null ? null : bare(parts.group(4));
        return sources.putIfAbsent(name, new Source(bare(parts.group(1)), shift, value)) == null
                ? ""
                : name.word + " is named twice; remove one of the lines";
    }

    private static String bare(String word) {
        return word.replaceFirst("^(['\"])(.*)\\1$", "$2");
    }

    @Nullable Source source(Name name) {
        return sources.get(name);
    }

    @Nullable Kind kind(String type) {
        return kinds.get(type);
    }

    /** Returns whether the user says that a field means nothing for Raft's rules. */
    boolean ignores(String path) {
        return ignored.contains(path) || ignored.contains(Fields.lastPart(path));
    }

    /** Returns the table as the user wrote it. */
    String text() {
        return text;
    }
}
