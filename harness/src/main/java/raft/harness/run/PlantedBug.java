package raft.harness.run;

import raft.harness.support.files.FileFormat;
import raft.harness.support.files.UserJson;
import raft.harness.support.files.UserText;
import raft.harness.support.text.PackagedText;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * A bug that is planted on purpose: one edit of the node's source code.
 *
 * <p>The node itself has no switch for bugs. The buggy node is compiled from edited sources, so it
 * differs from the correct one in nothing else.
 *
 * @param id short name, for example "L1"
 * @param title description of the bug
 * @param file path relative to the node's source root
 * @param find text that occurs exactly once in the file
 * @param replace text that replaces it
 */
public record PlantedBug(String id, String title, String file, String find, String replace) {
    private static final String FILE_ENDING = ".json";
    private static final String NEEDS = "needs the fields id, title, file, find and replace";

    /**
     * Returns a built-in planted bug, or reads one of the user's own.
     *
     * @param id for example "L1", or the path of a JSON file with the five fields of this record
     * @throws IllegalArgumentException if the bug does not exist or the file does not describe one
     */
    public static PlantedBug named(String id) {
        return isFile(id) ? read(Path.of(id)) : ours(id);
    }

    /** Returns whether a value of {@code --bug} names a file, and none of the lab's own bugs. */
    public static boolean isFile(String id) {
        return UserText.hasExtension(id, FILE_ENDING);
    }

    private static PlantedBug read(Path path) {
        PlantedBug bug;
        try {
            UserJson json = UserJson.read(path, "a mutant, which " + NEEDS);
            FileFormat.PLANTED_BUG.known(json.tree(), path);
            bug = json.as(PlantedBug.class, JsonMapper.shared());
        } catch (FileSystemException e) {
            throw new IllegalArgumentException("the mutant " + path + " is not a readable file", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (Stream.of(bug.id, bug.title, bug.file, bug.find, bug.replace)
                .anyMatch(Objects::isNull)) {
            throw new IllegalArgumentException("the mutant " + path + " " + NEEDS);
        }
        if (!bug.id.matches("[A-Za-z0-9][A-Za-z0-9_-]*")
                || bug.file.contains("..")
                || new File(bug.file).isAbsolute()) {
            throw new IllegalArgumentException(
                    "the mutant "
                            + path
                            + " needs an id of letters, digits, '_' and '-', and a file below the"
                            + " node's sources, such as raft/core/Raft.java");
        }
        return bug;
    }

    private static PlantedBug ours(String id) {
        String resource = "planted/" + id + ".json";
        try (InputStream in =
                id.matches("[A-Z][0-9]+") ? PlantedBug.class.getResourceAsStream(resource) : null) {
            if (in == null) {
                throw new IllegalArgumentException(
                        "unknown mutant '"
                                + id
                                + "'; choose from "
                                + ids()
                                + ", or name your own file that ends in "
                                + FILE_ENDING);
            }
            return JsonMapper.shared().readValue(in.readAllBytes(), PlantedBug.class);
        } catch (IOException | JacksonException e) {
            throw new IllegalStateException(
                    "the mutant " + id + " cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the ids of all built-in bugs. Ids that begin with B are harmless edits, for which the
     * lab must not report a violation.
     */
    public static List<String> ids() {
        return PackagedText.of(PlantedBug.class, "planted/index.txt").lines().toList();
    }

    /** Returns whether the edit is harmless, so that reporting it would be a false alarm. */
    public boolean isBenign() {
        return id.startsWith("B");
    }

    /**
     * Compiles the edit. Usually only the edited file has to be compiled.
     *
     * @param sourceRoot the node's sources, raft-node/src/main/java
     * @return the classes that replace those of the correct node, by their path in a jar
     * @throws IOException if sources cannot be read, {@link #find} does not occur exactly once, or
     *     the edited sources do not compile
     */
    public Map<String, byte[]> compile(Path sourceRoot) throws IOException {
        return BugCompiler.compile(this, sourceRoot);
    }

    /**
     * Builds a jar that can replace the correct node's jar, and returns its path.
     *
     * @param folder receives the jar
     * @throws IOException for the same reasons as {@link #compile}
     */
    public Path build(Path sourceRoot, Path folder) throws IOException {
        Map<String, byte[]> classes = BugCompiler.correctClasses();
        classes.putAll(compile(sourceRoot));
        Path jar = Files.createDirectories(folder).resolve("raft-node.jar");
        pack(classes, jar);
        return jar;
    }

    /**
     * Returns the file's text after the edit.
     *
     * @throws IOException if the text to replace does not occur exactly once
     */
    String edited(String text) throws IOException {
        int at = text.indexOf(find);
        if (at < 0 || text.indexOf(find, at + 1) >= 0) {
            throw new IOException(
                    "mutant "
                            + id
                            + ": the text of 'find' must occur exactly once in "
                            + file
                            + "; update it to match the node's source");
        }
        return text.substring(0, at) + replace + text.substring(at + find.length());
    }

    private static void pack(Map<String, byte[]> classes, Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, "raft.node.Main");
        ByteArrayOutputStream manifestBytes = new ByteArrayOutputStream();
        manifest.write(manifestBytes);
        try (JarOutputStream packed = new JarOutputStream(Files.newOutputStream(jar))) {
            put(packed, JarFile.MANIFEST_NAME, manifestBytes.toByteArray());
            for (Map.Entry<String, byte[]> one : classes.entrySet()) {
                put(packed, one.getKey(), one.getValue());
            }
        }
    }

    private static void put(JarOutputStream packed, String name, byte[] content)
            throws IOException {
        JarEntry entry = new JarEntry(name);
        // With a fixed time, the same edit always gives the same jar, and so the same image.
        entry.setTime(0);
        packed.putNextEntry(entry);
        packed.write(content);
        packed.closeEntry();
    }
}
