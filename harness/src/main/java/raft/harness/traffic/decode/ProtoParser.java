package raft.harness.traffic.decode;

import raft.harness.traffic.decode.ProtoFile.Field;
import raft.harness.traffic.decode.ProtoFile.Shape;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the messages, enums and services of a .proto file, and skips everything else. */
final class ProtoParser {
    private static final Pattern TOKEN =
            Pattern.compile(
                    "//[^\\n"
                            + "]*+|/\\*.*?(?:\\*/|\\z)|([\"'])(?:\\\\.|(?!\\1)[^\\n"
                            + "])*+\\1?|-?[\\w.]++|\\S",
                    Pattern.DOTALL);

    private static final Set<String> NO_FIELDS =
            Set.of("option", "reserved", "extensions", "extend", ";");

    private final Deque<String> tokens = new ArrayDeque<>();
    private final ProtoFile file;
    private String prefix = "";
    private boolean isProto3;

    private ProtoParser(String path, String text) {
        file = new ProtoFile(path, new ArrayList<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
        for (Matcher token = TOKEN.matcher(text); token.find(); ) {
            if (!token.group().startsWith("//") && !token.group().startsWith("/*")) {
                tokens.add(token.group());
            }
        }
    }

    /** Returns the declarations that are complete before the first error, if there is one. */
    static ProtoFile parse(String path, String text) {
        ProtoParser parser = new ProtoParser(path, text);
        try {
            while (!parser.tokens.isEmpty()) {
                parser.topLevel();
            }
        } catch (RuntimeException e) {
            // A call that needs the rest of this file is reported when it appears.
        }
        return parser.file;
    }

    private void topLevel() {
        if (accept("package")) {
            prefix = tokens.pop() + ".";
        } else if (accept("service")) {
            service(prefix + tokens.pop());
        } else if (!type(prefix, 0)) {
            List<String> words = skipStatement();
            if (words.getFirst().equals("import")) {
                file.imports().add(unquoted(words.get(words.size() - 2)));
            }
            isProto3 |=
                    words.getFirst().equals("syntax") && unquoted(words.get(2)).equals("proto3");
        }
    }

    private static String unquoted(String word) {
        return word.replaceAll("^[\"']|[\"']$", "");
    }

    private boolean type(String scope, int depth) {
        Limits.checkDepth(depth);
        var _ = accept("export") || accept("local");
        if (accept("message")) {
            message(scope + tokens.pop(), depth);
            return true;
        }
        if (accept("enum")) {
            enumeration(scope + tokens.pop());
            return true;
        }
        return false;
    }

    private void message(String name, int depth) {
        Map<Integer, Field> fields = new TreeMap<>();
        members(name, fields, Shape.SINGLE, depth + 1);
        file.types().put(name, new ProtoFile.Message(file.path(), name, fields));
    }

    private void members(String message, Map<Integer, Field> fields, Shape shape, int depth) {
        expect("{");
        while (!accept("}")) {
            if (accept("oneof")) {
                tokens.pop();
                members(message, fields, Shape.OPTIONAL, depth + 1);
            } else if (NO_FIELDS.contains(tokens.getFirst())) {
                skipStatement();
            } else if (!type(message + ".", depth)) {
                field(message, fields, label(shape), depth);
            }
        }
    }

    private Shape label(Shape plain) {
        if (accept("repeated")) {
            return Shape.REPEATED;
        }
        return (accept("optional") || accept("required")) && isProto3 ? Shape.OPTIONAL : plain;
    }

    private void field(String message, Map<Integer, Field> fields, Shape shape, int depth) {
        String type = tokens.pop();
        boolean isMap = accept("<");
        if (isMap) {
            type = mapEntry(message);
        }
        String name = tokens.pop();
        expect("=");
        int number = Integer.decode(tokens.pop());
        if (type.equals("group")) {
            while (!"{".equals(tokens.peek())) {
                tokens.pop();
            }
            message(message + "." + name, depth);
            fields.put(number, new Field(name.toLowerCase(Locale.ROOT), name, shape, ""));
            return;
        }
        List<String> options = skipStatement();
        int preset = Collections.indexOfSubList(options, List.of("default", "="));
        fields.put(
                number,
                new Field(
                        name,
                        type,
                        isMap ? Shape.MAP : shape,
                        preset < 0 ? "" : unquoted(options.get(preset + 2))));
    }

    /** Declares the message that holds a key and a value, and returns its name. */
    private String mapEntry(String message) {
        Field key = new Field("key", tokens.pop(), Shape.SINGLE, "");
        expect(",");
        Field value = new Field("value", tokens.pop(), Shape.SINGLE, "");
        expect(">");
        String name = tokens.getFirst() + "$";
        file.types()
                .put(
                        message + "." + name,
                        new ProtoFile.Message(
                                file.path(), message + "." + name, Map.of(1, key, 2, value)));
        return name;
    }

    private void enumeration(String name) {
        Map<Integer, String> names = new LinkedHashMap<>();
        expect("{");
        while (!accept("}")) {
            List<String> words = skipStatement();
            if (words.indexOf("=") == 1) {
                names.putIfAbsent(Integer.decode(words.get(2)), words.getFirst());
            }
        }
        file.types().put(name, new ProtoFile.Enumeration(names));
    }

    private void service(String service) {
        expect("{");
        while (!accept("}")) {
            if (accept("rpc")) {
                String name = tokens.pop();
                String path = "/" + service + "/" + name;
                expect("(");
                boolean isStreaming = accept("stream");
                String request = tokens.pop();
                List.of(")", "returns", "(").forEach(this::expect);
                isStreaming |= accept("stream");
                file.methods()
                        .put(
                                path,
                                new ProtoFile.Method(
                                        file.path(),
                                        service,
                                        name,
                                        request,
                                        tokens.pop(),
                                        isStreaming));
                expect(")");
            }
            skipStatement();
        }
    }

    /** Takes the tokens up to a semicolon or the end of a block, and returns them. */
    private List<String> skipStatement() {
        List<String> words = new ArrayList<>();
        int depth = 0;
        String word;
        do {
            word = tokens.pop();
            words.add(word);
            depth += word.equals("{") || word.equals("[") ? 1 : 0;
            depth -= word.equals("}") || word.equals("]") ? 1 : 0;
            Unreadable.unless(depth >= 0, "a statement has no semicolon");
        } while (depth > 0 || !(word.equals(";") || word.equals("}")));
        return words;
    }

    private boolean accept(String word) {
        return word.equals(tokens.peek()) && tokens.remove(word);
    }

    private void expect(String word) {
        Unreadable.unless(accept(word), "a .proto file is malformed");
    }
}
