package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import raft.harness.support.files.ShellWords;

import java.util.List;
import java.util.regex.Pattern;

/** Finds the commands in the lab's output. */
final class PrintedCommands {
    private static final Pattern REPEAT =
            Pattern.compile("To repeat: ([^\\n<]*)|\"repeat\": ?\"([^\"]*)\"");

    private PrintedCommands() {}

    /** Returns the arguments of each distinct command that should repeat a run; at least one. */
    static List<List<String>> repeats(String output) {
        List<List<String>> commands =
                REPEAT.matcher(output)
                        .results()
                        .map(found -> ShellWords.split(found.group(found.group(1) == null ? 2 : 1)))
                        .map(words -> words.subList(1, words.size()))
                        .distinct()
                        .toList();
        assertThat(commands).as("commands in %s", output).isNotEmpty();
        return commands;
    }
}
