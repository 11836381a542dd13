package raft.harness.subject;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The templates that {@code {file:NAME}} names. Each node gets a copy with its own values. */
final class ConfigFiles {
    /** Each copy must fit into one argument of a command. */
    private static final int BYTES_MAX = 50_000;

    /** The text of each template, by its name in the placeholder. */
    private final Map<String, String> texts = new LinkedHashMap<>();

    private ConfigFiles() {}

    /**
     * Reads the templates that these options name, and those that the templates name.
     *
     * @throws IOException with one sentence for the user
     */
    static ConfigFiles namedIn(Stream<String> options, Path folder) throws IOException {
        ConfigFiles files = new ConfigFiles();
        Deque<String> names = new ArrayDeque<>(options.flatMap(Template::files).toList());
        while (!names.isEmpty()) {
            String name = names.remove();
            if (!files.texts.containsKey(name)) {
                String text = read(name, folder);
                files.texts.put(name, text);
                Template.files(text).forEach(names::add);
            }
        }
        return files;
    }

    private static String read(String name, Path folder) throws IOException {
        String placeholder = "{file:" + name + "}";
        try {
            Path file = folder.resolve(name);
            if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
                throw new IOException(
                        placeholder
                                + " names "
                                + file
                                + ", which is no readable file; correct the name, or write that"
                                + " template");
            }
            if (Files.size(file) > BYTES_MAX) {
                throw new IOException(
                        placeholder
                                + " has more than "
                                + BYTES_MAX
                                + " bytes; remove its comments, or include the long part from"
                                + " another file");
            }
            String text = Files.readString(file);
            if (text.indexOf(0) >= 0) {
                throw new CharacterCodingException();
            }
            return text;
        } catch (CharacterCodingException e) {
            throw new IOException(
                    placeholder + " is not text in UTF-8; save it in that encoding", e);
        } catch (InvalidPathException e) {
            throw new IOException(placeholder + " names no valid path; correct it", e);
        }
    }

    Stream<String> texts() {
        return texts.values().stream();
    }

    /**
     * Returns the path of a node's copy for each name. A copy keeps its template's file name, by
     * which programs tell the format, and has a folder of its own.
     */
    Map<String, String> paths(String folder) {
        Map<String, String> paths = new LinkedHashMap<>();
        for (String name : texts.keySet()) {
            String plain = String.valueOf(Path.of(name).getFileName()).replaceAll("[^\\w.-]", "_");
            paths.put(name, folder + "/" + (paths.size() + 1) + "/" + plain);
        }
        return paths;
    }

    /** Returns the text of each copy for a node, by its path. */
    Map<String, String> filled(Template.Cluster cluster, int index) {
        Map<String, String> copies = new LinkedHashMap<>();
        cluster.files()
                .forEach((name, path) ->
                        copies.put(
                                path,
                                Template.ofFile(cluster, name)
                                        .filled(texts.getOrDefault(name, ""), index)));
        return copies;
    }
}
