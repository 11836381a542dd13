package raft.harness.decode;

import raft.harness.decode.ProtoFile.Field;
import raft.harness.decode.ProtoFile.Shape;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private final Deque<String> tokens = new ArrayDeque<>();
    private final ProtoFile file;
    private String prefix = "";
    private Shape plainShape = Shape.OPTIONAL;

    private ProtoParser(String path, String text) {
        file = new ProtoFile(path, new HashMap<>(), new HashMap<>());
        for (Matcher token = TOKEN.matcher(text.replace("\ufeff", "")); token.find(); ) {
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
            boolean isProto3 = words.contains("\"proto3\"") || words.contains("'proto3'");
            plainShape = isProto3 ? Shape.IMPLICIT : presence(words, plainShape);
        }
    }

    /** Applies the option with which editions replace the word "optional". */
    private static Shape presence(List<String> words, Shape otherwise) {
        if (!words.contains("features.field_presence")) {
            return otherwise;
        }
        return words.contains("IMPLICIT") ? Shape.IMPLICIT : Shape.OPTIONAL;
    }

    private boolean type(String scope, int depth) {
        Limits.checkDepth(depth);
        if (accept("message")) {
            String name = scope + tokens.pop();
            Map<Integer, Field> fields = new TreeMap<>();
            members(name, fields, plainShape, depth + 1);
            file.types().put(name, new ProtoFile.Message(file, name, fields));
            return true;
        }
        if (accept("enum")) {
            enumeration(scope + tokens.pop());
            return true;
        }
        return false;
    }

    private void members(String message, Map<Integer, Field> fields, Shape shape, int depth) {
        expect("{");
        while (!accept("}")) {
            if (accept("oneof")) {
                tokens.pop();
                members(message, fields, Shape.OPTIONAL, depth + 1);
            } else if (!type(message + ".", depth)) {
                field(message, skipStatement(), fields, shape);
            }
        }
    }

    private void field(
            String message, List<String> words, Map<Integer, Field> fields, Shape plain) {
        int equals = words.indexOf("=");
        if (equals < 2
                || words.getFirst().equals("option")
                || words.get(equals - 2).equals("group")) {
            return;
        }
        String name = words.get(equals - 1);
        String type = words.get(equals - 2);
        Shape shape =
                switch (words.getFirst()) {
                    case "repeated" -> Shape.REPEATED;
                    case "optional", "required" -> Shape.OPTIONAL;
                    default -> presence(words, plain);
                };
        if (type.equals(">")) {
            // The words are: map < key , value > name
            type = name + "$Entry";
            shape = Shape.MAP;
            Map<Integer, Field> entry =
                    Map.of(
                            1,
                            new Field("key", words.get(2), Shape.IMPLICIT),
                            2,
                            new Field("value", words.get(4), Shape.IMPLICIT));
            file.types().put(message + "." + type, new ProtoFile.Message(file, message, entry));
        }
        fields.put(Integer.decode(words.get(equals + 1)), new Field(name, type, shape));
    }

    private void enumeration(String name) {
        Map<Integer, String> names = new HashMap<>();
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
                String path = "/" + service + "/" + tokens.pop();
                expect("(");
                boolean isStreaming = accept("stream");
                String request = tokens.pop();
                List.of(")", "returns", "(").forEach(this::expect);
                isStreaming |= accept("stream");
                file.methods()
                        .put(
                                path,
                                new ProtoFile.Method(
                                        file, service, request, tokens.pop(), isStreaming));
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
