package raft.shell.init;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A program that the project builds or contains.
 *
 * @param source the file with its entry point
 * @param name what a README would call it
 * @param words the command that starts it from the top of the project
 * @param build the command that builds it, or ""
 */
record MainProgram(String source, String name, List<String> words, String build) {
    private static final Pattern OF_TOOL =
            Pattern.compile(
                    "(?i)client|cli(?![a-z])|ctl|test|bench|stress|load|chaos|stop|kill|reset|clean|admin|setup|install|build|check|visual|dashboard|gateway|proxy|sim(?!p)|mvnw|gradlew");
    private static final Pattern OF_NODE = Pattern.compile("(?i)serve|node|replica|peer|daemon");

    /** Returns whether a name suggests a program that is not a node. */
    static boolean isTool(String name) {
        return OF_TOOL.matcher(name).find();
    }

    /** Returns a higher number for a program that is more likely the node. */
    int rank() {
        // The folders of a Java package say little about a class.
        String names = isIn(".java") ? Project.name(source) : source + " " + name;
        return (isTool(source) ? -8 : 0)
                + (build.isEmpty()
                        ? 0
                        : 4) // Scripts beside a compiled language are usually helpers.
                + (OF_NODE.matcher(names).find() ? 2 : 0)
                + (names.matches("(?i).*(main|raft|kv|app|run|start).*") ? 1 : 0);
    }

    boolean isIn(String extension) {
        return source.endsWith(extension);
    }
}
