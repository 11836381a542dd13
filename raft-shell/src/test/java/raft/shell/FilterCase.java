package raft.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A row of the table that tests the filter language in the terminal and in the browser.
 *
 * @param answer the matching events, or "!" and an error
 */
record FilterCase(String filter, String answer) {
    private static final Path FOLDER = Path.of("src/test/resources/raft/shell/filter");

    static List<FilterCase> all() throws IOException {
        return Files.readAllLines(FOLDER.resolve("filter-cases.txt")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("//"))
                .map(line -> line.split(" =>", -1))
                .map(parts -> new FilterCase(parts[0].strip(), parts[1].strip()))
                .toList();
    }

    /** Saves the history of the cases as the latest run. */
    static Commands.Ended importHistory(Commands commands) {
        return commands.run("history", "import", FOLDER.resolve("history.jsonl").toString());
    }
}
