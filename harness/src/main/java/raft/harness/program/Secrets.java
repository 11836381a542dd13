package raft.harness.program;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Removes secrets from what the nodes and clients have left in a run's folder. */
final class Secrets {
    /** A shorter word, such as "Bearer" or "1", is no secret, and hiding it would garble files. */
    private static final int LENGTH_MIN = 8;

    private static final int CHUNK_BYTES = 1 << 20;
    private static final List<String> PLACES = List.of("nodes", "clients", "messages.jsonl");

    private Secrets() {}

    /** Overwrites each word of these texts. The files keep their length. */
    static void hide(Collection<String> texts, Path runFolder) throws IOException {
        List<String> words =
                texts.stream()
                        .flatMap(text -> Stream.of(text.split("\\s+")))
                        .filter(word -> word.length() >= LENGTH_MIN)
                        .map(word -> latin(word.getBytes(StandardCharsets.UTF_8)))
                        .toList();
        for (String place : words.isEmpty() ? List.<String>of() : PLACES) {
            if (Files.exists(runFolder.resolve(place))) {
                try (Stream<Path> files =
                        Files.find(
                                runFolder.resolve(place),
                                Integer.MAX_VALUE,
                                (_, facts) -> facts.isRegularFile())) {
                    for (Path file : files.toList()) {
                        hideIn(file, words);
                    }
                } catch (UncheckedIOException e) {
                    throw e.getCause();
                }
            }
        }
    }

    private static void hideIn(Path path, List<String> words) throws IOException {
        var _ = path.toFile().setWritable(true);
        int overlap = words.stream().mapToInt(String::length).max().orElse(0);
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            for (long from = 0; from < file.length(); from += CHUNK_BYTES) {
                byte[] bytes =
                        new byte[(int) Math.min(CHUNK_BYTES + overlap, file.length() - from)];
                file.seek(from);
                file.readFully(bytes);
                String chunk = latin(bytes);
                for (String word : words) {
                    // A number must stay a number, because it may be a part of JSON.
                    String mask = (word.matches("[0-9]+") ? "1" : "*").repeat(word.length());
                    for (int at = chunk.indexOf(word); at >= 0; at = chunk.indexOf(word, at + 1)) {
                        file.seek(from + at);
                        file.writeBytes(mask);
                    }
                }
            }
        }
    }

    /** Returns one character for each byte. */
    private static String latin(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
