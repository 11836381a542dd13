package raft.shell.init;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A command that may start a node.
 *
 * @param origin where the command is written, as in "README.md:12"
 * @param folder the working folder
 * @param variables assignments such as "ID=1"
 * @param words the program and its arguments
 */
record StartLine(String origin, String folder, List<String> variables, List<String> words) {
    /** Takes the assignments from the start of the words. */
    static StartLine of(String origin, String folder, List<String> all) {
        List<String> variables =
                all.stream().takeWhile(word -> word.matches("(?s)[A-Za-z_]\\w*=.*")).toList();
        return new StartLine(origin, folder, variables, all.subList(variables.size(), all.size()));
    }

    List<String> allWords() {
        return Stream.concat(variables.stream(), words.stream()).toList();
    }

    StartLine withAllWords(List<String> all) {
        return of(origin, folder, all);
    }

    /** Returns the values, each with the name of its flag or variable. */
    List<Argument> arguments() {
        List<Argument> arguments = new ArrayList<>();
        String flag = "";
        for (String word : allWords()) {
            int end = flag.isEmpty() || word.startsWith("-") ? lengthOfName(word) : 0;
            boolean isFlag = end == 0 && word.startsWith("-");
            String prefix = word.substring(0, end);
            arguments.add(
                    new Argument(isFlag || end > 0 ? prefix : flag, prefix, word.substring(end)));
            flag = isFlag ? word : "";
        }
        return arguments;
    }

    private static int lengthOfName(String word) {
        return word.matches("(?s)(-[\\w.-]+|[A-Z_][A-Z_0-9]*|[a-z_]+)=.*")
                ? word.indexOf('=') + 1
                : 0;
    }

    /**
     * One word.
     *
     * @param name its flag or variable, or ""
     * @param prefix the part before the value, as in "--id="
     */
    record Argument(String name, String prefix, String value) {
        String word() {
            return prefix + value;
        }
    }
}
