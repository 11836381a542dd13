package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;

import raft.shell.Commands.Ended;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes small histories of other tools, and runs commands on them. */
abstract class HistoryChecks {
    static final int VALID = 0;

    static final int VIOLATION = 1;

    static final int NO_EVIDENCE = 2;

    static final int REFUSED = 254;

    @TempDir Path folder;

    /** Turns "0 write 1; 1 read nil -> 1; 2 cas [1 2] -> fail" into EDN, one after the other. */
    static String edn(String operations) {
        var text = new StringBuilder();
        for (String operation : operations.split("; ", -1)) {
            String[] sides = operation.split(" -> ", -1);
            String[] words = sides[0].split(" ", 3);
            String end = sides.length > 1 ? sides[1] : words[2];
            String start = "{:process " + words[0] + " :f :" + words[1];
            text.append(start + " :type :invoke :value " + words[2] + "}\n");
            text.append(
                    end.matches("(fail|info).*")
                            ? start + " :value " + words[2] + " :type :" + end + "}\n"
                            : start + " :type :ok :value " + end + "}\n");
        }
        return text.toString();
    }

    /** Turns lines "INPUT => OUTPUT" with single quotes into Porcupine's operations. */
    static String porcupine(String... operations) {
        List<String> objects = new ArrayList<>();
        for (String operation : operations) {
            String[] sides = operation.replace('\'', '"').split(" => ", -1);
            int call = 10 * objects.size() + 1;
            objects.add(
                    "{\"ClientId\":0,\"Input\":%s,\"Call\":%d,\"Output\":%s,\"Return\":%d}"
                            .formatted(sides[0], call, sides[1], call + 5));
        }
        return "[" + String.join(",\n", objects) + "]";
    }

    Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "history", ""), text);
    }

    static Ended run(Object... words) {
        var out = new StringWriter();
        var err = new StringWriter();
        String[] texts = List.of(words).stream().map(Object::toString).toArray(String[]::new);
        return new Ended(Commands.execute(out, err, texts), out.toString(), err.toString());
    }

    /** Checks a history, and returns all output in one line. */
    String check(int status, String history, String... options) throws IOException {
        return check(status, file(history), options);
    }

    static String check(int status, Path file, String... options) {
        List<Object> words = new ArrayList<>(List.of("check", file));
        words.addAll(List.of(options));
        Ended ended = run(words.toArray());
        String said = (ended.out() + ended.err()).replaceAll("\\s+", " ");
        assertThat(ended.status()).as(said).isEqualTo(status);
        return said;
    }
}
