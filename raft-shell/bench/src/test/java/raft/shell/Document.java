package raft.shell;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A page of the manual, in Markdown. Its name is its path in the project. */
record Document(String name) {
    static final Path HOME = Path.of("../..").toAbsolutePath().normalize();

    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```$");

    static List<Document> all() throws IOException {
        List<Document> all = new ArrayList<>();
        for (String folder : List.of("", "raft-node", "docs", "examples")) {
            int depth = folder.equals("docs") || folder.equals("examples") ? 2 : 1;
            try (Stream<Path> files = Files.walk(HOME.resolve(folder), depth)) {
                files.map(file -> HOME.relativize(file).toString())
                        .filter(name -> name.endsWith(".md"))
                        .sorted()
                        .forEach(name -> all.add(new Document(name)));
            }
        }
        return all;
    }

    Path file() {
        return HOME.resolve(name);
    }

    /** Returns the lines of each fenced block that is not in a programming language. */
    List<List<String>> blocks() {
        return BLOCK.matcher(text())
                .results()
                .filter(block -> List.of("", "sh", "bash").contains(block.group(1)))
                .map(block -> block.group(2).replace("\\\n", " ").lines().toList())
                .toList();
    }

    /** Returns the inline code. In a table, a backslash precedes each "|". */
    List<String> spans() {
        return found("`([^`]+)`", prose()).map(span -> span.replace("\\|", "|")).toList();
    }

    /** Returns the targets of all links, except those to the web. */
    List<String> links() {
        return found("]\\((?!https?:)([^)]+)\\)", prose()).toList();
    }

    /** Returns the anchors that GitHub makes from the headings. */
    List<String> anchors() {
        return found("(?m)^#+ (.*)$", prose())
                .map(heading -> heading.toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    private static Stream<String> found(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(found -> found.group(1));
    }

    /** Returns the text without its fenced and its indented blocks. */
    private String prose() {
        return BLOCK.matcher(text()).replaceAll("").replaceAll("(?m)^ {4}.*$", "");
    }

    String text() {
        try {
            return Files.readString(file());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
