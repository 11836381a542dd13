package raft.shell;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The fields and types of the JSON that a release prints and saves, as its shapes.txt lists them.
 *
 * <p>A line names a source: {@code ./raft COMMAND}, {@code raft> VERB} or {@code file GLOB}. All
 * verbs run in one shell, after the other sources. The lines below a source begin with a tab. Each
 * has the path of an object and its fields as {@code name:type}, separated by tabs.
 */
final class JsonShapes {
    static final String PROMPT = "raft> ";
    static final String FILE = "file ";

    private JsonShapes() {}

    /** Returns each source with its fields: the possible types of each path. */
    static Map<String, SortedMap<String, Set<String>>> read(Path file) throws IOException {
        Map<String, SortedMap<String, Set<String>>> sources = new LinkedHashMap<>();
        SortedMap<String, Set<String>> fields = new TreeMap<>();
        for (String line : Files.readAllLines(file)) {
            if (!line.startsWith("\t")) {
                fields = new TreeMap<>();
                if (sources.put(line, fields) != null) {
                    throw new IOException(file + " has this line twice: " + line);
                }
                continue;
            }
            List<String> parts = List.of(line.split("\t", -1));
            for (String field : parts.subList(2, parts.size())) {
                int colon = field.lastIndexOf(':');
                fields.put(
                        parts.get(1) + field.substring(0, colon),
                        Set.of(field.substring(colon + 1).split("\\|", -1)));
            }
        }
        return sources;
    }

    /** Returns the fields of all lines of an output that are JSON. */
    static SortedMap<String, Set<String>> ofOutput(String output) {
        SortedMap<String, Set<String>> fields = new TreeMap<>();
        output.lines()
                .filter(line -> line.matches("\\{.*}|\\[.*]"))
                .forEach(line -> add("$", JsonMapper.shared().readTree(line), fields));
        return fields;
    }

    /** Returns the fields of all files below a folder that match the glob of a source. */
    static SortedMap<String, Set<String>> ofFiles(String source, Path folder) throws IOException {
        PathMatcher glob =
                FileSystems.getDefault().getPathMatcher("glob:" + source.substring(FILE.length()));
        SortedMap<String, Set<String>> fields = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(one -> glob.matches(folder.relativize(one))).toList()) {
                List<String> documents =
                        file.toString().endsWith(".jsonl")
                                ? Files.readAllLines(file)
                                : List.of(Files.readString(file));
                documents.forEach(one -> add("$", JsonMapper.shared().readTree(one), fields));
            }
        }
        return fields;
    }

    private static void add(String path, JsonNode value, Map<String, Set<String>> fields) {
        fields.computeIfAbsent(path, _ -> new TreeSet<>()).add(type(value));
        if (value.isArray()) {
            value.forEach(element -> add(path + "[]", element, fields));
        }
        // Which nodes appear as keys depends on the run.
        value.forEachEntry(
                (name, field) -> add(path + "." + name.replaceAll("^n\\d+$", "*"), field, fields));
    }

    private static String type(JsonNode value) {
        return switch (value.getNodeType()) {
            case NUMBER -> value.isIntegralNumber() ? "integer" : "number";
            case ARRAY -> "array";
            case BOOLEAN -> "boolean";
            case NULL -> "null";
            case OBJECT -> "object";
            default -> "string";
        };
    }

    /**
     * Prints a shapes.txt. It runs the sources of an existing one with the release's script.
     *
     * @param arguments the script 'raft', the file with the sources, and a copy of the release's
     *     folder
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path files = Path.of(arguments[2]).toAbsolutePath();
        List<String> verbs = new ArrayList<>();
        for (String source : read(Path.of(arguments[1])).keySet()) {
            String line = source.replace("{files}", files.toString());
            if (source.startsWith(PROMPT)) {
                verbs.add(source);
            } else if (source.startsWith(FILE)) {
                print(source, ofFiles(source, files));
            } else {
                print(source, ofOutput(bash(arguments[0] + line.substring("./raft".length()))));
            }
        }
        // The help of one verb separates the outputs.
        StringBuilder script = new StringBuilder();
        verbs.forEach(verb -> script.append(verb.substring(PROMPT.length()) + "\nhelp dequeue\n"));
        Path file = files.resolve("verbs.raft");
        Files.writeString(file, script.toString().replace("{files}", files.toString()));
        String[] outputs =
                bash(arguments[0] + " shell --keep-going -f " + file)
                        .split("(?m)^Usage:.* dequeue", -1);
        for (int i = 0; i < verbs.size(); i++) {
            print(verbs.get(i), ofOutput(outputs[i]));
        }
    }

    private static String bash(String line) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder("bash", "-c", line)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        process.getOutputStream().close();
        String output = String.join("\n", process.inputReader().lines().toList());
        process.waitFor();
        return output;
    }

    private static void print(String source, SortedMap<String, Set<String>> fields) {
        Map<String, List<String>> objects = new TreeMap<>();
        fields.forEach((path, types) -> {
            int name = path.lastIndexOf('.') + 1;
            objects.computeIfAbsent(path.substring(0, name), _ -> new ArrayList<>())
                    .add(path.substring(name) + ":" + String.join("|", types));
        });
        System.out.println(source);
        objects.forEach((at, all) -> System.out.println("\t" + at + "\t" + String.join("\t", all)));
    }
}
