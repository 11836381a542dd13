package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.shell.live.Session;
import raft.shell.repl.LineWords;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Every JSON field that a release printed or saved is still there, with the same type. */
@Tag("slow")
final class ReleasedJsonTest {
    @TempDir Path folder;

    @Test
    void noOtherFieldIsGoneOrHasAnotherType() throws IOException {
        // The changelog lists these.
        assertThat(breaks(Releases.LATEST))
                .hasSize(7)
                .allMatch(one ->
                        one.matches(
                                        "\\./raft replay .*: \\$\\.(search|findings|seeds|count) is"
                                                + " gone")
                                || one.matches(
                                        "\\./raft history list .*: \\$\\.incomplete is gone"));
    }

    private List<String> breaks(Path release) throws IOException {
        Path files = Releases.copy(release, folder);
        List<String> breaks = new ArrayList<>();
        StringWriter out = new StringWriter();
        try (Session session = new Session(folder.resolve("runs"), _ -> {})) {
            var shell =
                    Verbs.engine(
                            session, new PrintWriter(out), new PrintWriter(Writer.nullWriter()));
            for (var released : JsonShapes.read(release.resolve("shapes.txt")).entrySet()) {
                String source = released.getKey();
                String line = source.replace("{files}", files.toString());
                out.getBuffer().setLength(0);
                if (source.startsWith(JsonShapes.PROMPT)) {
                    var _ = shell.line(line.substring(JsonShapes.PROMPT.length()));
                } else if (!source.startsWith(JsonShapes.FILE)) {
                    List<String> words = LineWords.commands(line).getFirst();
                    Commands.execute(
                            out, new StringWriter(), words.stream().skip(1).toArray(String[]::new));
                }
                Map<String, Set<String>> today =
                        source.startsWith(JsonShapes.FILE)
                                ? JsonShapes.ofFiles(source, files)
                                : JsonShapes.ofOutput(out.toString());
                breaks(released.getValue(), today).forEach(one -> breaks.add(source + ": " + one));
            }
        }
        return breaks;
    }

    @Test
    void changedAndDroppedFieldsAreBreaksButNewOnesAreNot() {
        assertThat(
                        breaks(
                                JsonShapes.ofOutput("{\"a\":[\"x\"],\"b\":{\"c\":1},\"d\":1}"),
                                JsonShapes.ofOutput("{\"a\":[{}],\"b\":{},\"d\":1.5,\"e\":1}")))
                .containsExactly(
                        "$.a[] was [string], is [object]",
                        "$.b.c is gone",
                        "$.d was [integer], is [number]");
    }

    private static List<String> breaks(
            Map<String, Set<String>> released, Map<String, Set<String>> today) {
        List<String> breaks = new ArrayList<>();
        released.forEach((path, types) -> {
            Set<String> now = today.get(path);
            if (now == null) {
                breaks.add(path + " is gone");
            } else if (!allowed(types, now)) {
                breaks.add(path + " was " + types + ", is " + now);
            }
        });
        return breaks;
    }

    /** A field that was only seen as null may have any type, and an integer is a number. */
    private static boolean allowed(Set<String> released, Set<String> today) {
        Set<String> allowed = new HashSet<>(released);
        if (allowed.contains("number")) {
            allowed.add("integer");
        }
        return released.equals(Set.of("null")) || allowed.containsAll(today);
    }
}
