package raft.harness.clients.go;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A file of Go.
 *
 * @param text one character for each byte, so that a copy has the same bytes
 * @param code the text without comments
 */
public record GoFile(Path path, String text, String code) {
    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile(
                    "(\"(?:[^\"\\\\\\n"
                            + "]|\\\\.)*+\"|`[^`]*+`|'(?:[^'\\\\\\n"
                            + "]|\\\\.)++')|//[^\\n"
                            + "]*+|/\\*(?s:.*?)\\*/");

    /** Returns the files that {@code go build} compiles in a folder. */
    public static List<GoFile> in(Path folder) throws IOException {
        return withTests(folder).stream().filter(file -> !file.isTest()).toList();
    }

    /** Returns the files that {@code go test} compiles in a folder. */
    public static List<GoFile> withTests(Path folder) throws IOException {
        BuildConstraints constraints = BuildConstraints.ofUser();
        List<GoFile> files = new ArrayList<>();
        try (Stream<Path> all = Files.list(folder)) {
            for (Path path : all.sorted().toList()) {
                String name = String.valueOf(path.getFileName());
                if (!name.endsWith(".go") || !Files.isRegularFile(path)) {
                    continue;
                }
                String text = Files.readString(path, StandardCharsets.ISO_8859_1);
                if (constraints.allow(name, text)) {
                    files.add(
                            new GoFile(
                                    path, text, STRING_OR_COMMENT.matcher(text).replaceAll("$1")));
                }
            }
        }
        return files;
    }

    public boolean isTest() {
        return path.toString().endsWith("_test.go");
    }

    public boolean has(Pattern pattern) {
        return pattern.matcher(code).find();
    }

    /** Returns the first group of the first match in the code, or null. */
    public @Nullable String first(Pattern pattern) {
        Matcher found = pattern.matcher(code);
        return found.find() ? found.group(1) : null;
    }
}
