package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class DeadCodeFilterTest {
    private static final String GO =
            "func %s(a Args) {\n\tif a.LastLogTerm >= mine {\n\t\tvotedFor = a.From\n\t}\n}\n";
    private static final String PYTHON =
            """
            def vote(m):
                if m.last_log_term >= mine:
                    voted_for = m.sender
            serve(vote)
            """;

    @TempDir private Path folder;

    private void write(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name), text);
    }

    private String guess(String command) {
        SourceLocator.Guess guess =
                new SourceLocator(SourceProject.of(folder, command, ""), Map.of())
                        .of(SourcePattern.COMPARE_LOGS, List.of());
        return guess == null ? "" : guess.place().place();
    }

    @Test
    void aGoFileThatTheBinaryLacksIsLeftOut() throws IOException {
        write("draft.go", GO.formatted("Vote"));
        write("raft.go", GO.formatted("Handle"));
        assertThat(guess("./node")).isEqualTo("draft.go:2 Vote()");

        write("node", "\u007fELF\0/go/src/runtime/proc.go\0/elsewhere/raft.go\0");
        assertThat(guess("./node")).isEqualTo("raft.go:2 Handle()");
    }

    @Test
    void aScriptThatNothingLoadsIsLeftOut() throws IOException {
        write("core.py", PYTHON);
        write("node.py", "import library\n");
        assertThat(guess("python3 node.py")).isEmpty();

        write("node.py", "import core\n");
        assertThat(guess("python3 node.py")).isEqualTo("core.py:2 vote()");
    }

    @Test
    void aFunctionThatNothingCallsIsLeftOut() throws IOException {
        write("raft.go", GO.formatted("oldVote"));
        assertThat(guess("./node")).isEmpty();

        write("main.go", "func main() {\n\toldVote(args)\n}\n");
        assertThat(guess("./node")).isEqualTo("raft.go:2 oldVote()");
    }

    @Test
    void aGuessAmongManyEqualOnesIsNotMade() throws IOException {
        write("raft.go", GO.formatted("A") + GO.formatted("B") + GO.formatted("C"));
        assertThat(guess("./node")).isEmpty();
    }

    @Test
    void inALibraryTheNameOfAHandlerCounts() throws IOException {
        String handler = "func RequestVote(r Request) {\n\treply(r, state.Allows(r))\n}\n";
        write("net_transport.go", handler);
        write("raft.go", GO.formatted("Print") + handler);
        assertThat(guess("./node")).isEqualTo("raft.go:2 Print()");

        write("more.go", "// The leader.\n".repeat(3_000));
        assertThat(guess("./node")).isEqualTo("raft.go:7 RequestVote()");
    }

    @Test
    void aLabelEndsNoFunction() throws IOException {
        write("raft.go", GO.formatted("Vote").replaceFirst("\n", "\nSTART:\n"));
        assertThat(guess("./node")).isEqualTo("raft.go:3 Vote()");
    }
}
