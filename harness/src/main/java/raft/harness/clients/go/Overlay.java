package raft.harness.clients.go;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files that {@code go build -overlay} sees instead of those on the disk. */
public final class Overlay {
    private final Path scratch;

    /** The lab's copy of each file; "" hides the file. */
    private final Map<String, String> copies = new TreeMap<>();

    public Overlay(Path scratch) {
        this.scratch = scratch;
    }

    /**
     * @param text as in {@link GoFile#text}
     */
    public void put(Path file, String text) throws IOException {
        Path copy = Files.createTempFile(scratch, "", "-" + file.getFileName());
        Files.writeString(copy, text, StandardCharsets.ISO_8859_1);
        copies.put(file.toString(), copy.toString());
    }

    public void hide(Path file) {
        copies.put(file.toString(), "");
    }

    /** Replaces a package with one of the lab. The new files get names that no user's file has. */
    public void replace(Path folder, Path ofLab) throws IOException {
        if (Files.isDirectory(folder)) {
            GoFile.in(folder).forEach(file -> hide(file.path()));
        }
        for (GoFile file : GoFile.in(ofLab)) {
            put(folder.resolve("raftlab_" + file.path().getFileName()), file.text());
        }
    }

    /** Returns the file for Go. */
    public Path write() throws IOException {
        return Files.writeString(
                scratch.resolve("overlay.json"),
                JsonMapper.shared().writeValueAsString(Map.of("Replace", copies)));
    }

    /** Returns Go's output with the user's paths instead of those of the copies. */
    public String withOriginalPaths(String output) {
        String text = output;
        for (Map.Entry<String, String> one : copies.entrySet()) {
            if (!one.getValue().isEmpty()) {
                String copy = scratch.getFileName() + "/" + Path.of(one.getValue()).getFileName();
                text =
                        text.replaceAll(
                                "\\S*" + Pattern.quote(copy),
                                Matcher.quoteReplacement(one.getKey()));
            }
        }
        return text;
    }
}
