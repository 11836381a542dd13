package raft.harness.clients.program;

import raft.harness.support.files.FileTools;
import raft.harness.support.files.SecretFreeText;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;

/**
 * The files that a program's command names. Files that the program loads itself are unknown.
 *
 * @param fingerprint checksum of the files' content and of the other arguments, without secrets. It
 *     stays the same if the files move. It is "" if a file cannot be read
 */
public record ProgramFiles(Program program, List<Path> files, String fingerprint) {
    public static ProgramFiles of(Program program) {
        return of(program, true);
    }

    /**
     * Returns whether a saved fingerprint is this program's, also if it is from 0.4.0 or earlier.
     */
    public boolean hasFingerprint(String saved) {
        return saved.equals(fingerprint) || saved.equals(of(program, false).fingerprint);
    }

    /**
     * @param isPortable false for the fingerprint with secrets and folders
     */
    private static ProgramFiles of(Program program, boolean isPortable) {
        List<String> command = program.command();
        List<String> words = isPortable ? SecretFreeText.ofWords(command) : command;
        List<Path> files = new ArrayList<>();
        CRC32 sum = new CRC32();
        try (OutputStream summed = new CheckedOutputStream(OutputStream.nullOutputStream(), sum)) {
            for (int i = hasInterpreter(command) ? 1 : 0; i < command.size(); i++) {
                List<Path> named = filesOf(words.get(i));
                for (Path file : named) {
                    if (isPortable) {
                        writeWithoutSecrets(file, summed);
                    } else {
                        Files.copy(file, summed);
                    }
                }
                if (named.isEmpty()) {
                    String word = isPortable ? withoutFolder(words.get(i), files) : words.get(i);
                    summed.write((word + "\n").getBytes(StandardCharsets.UTF_8));
                }
                files.addAll(named);
            }
        } catch (IOException | UncheckedIOException e) {
            return new ProgramFiles(program, List.of(), "");
        }
        return new ProgramFiles(
                program, List.copyOf(files), HexFormat.of().toHexDigits((int) sum.getValue()));
    }

    private static void writeWithoutSecrets(Path file, OutputStream output) throws IOException {
        String text = SecretFreeText.isSecretFile(file) ? "" : SecretFreeText.ofFile(file);
        if (text == null) {
            Files.copy(file, output);
        } else {
            output.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Removes the folder of the program's first file from an argument. */
    private static String withoutFolder(String word, List<Path> files) {
        Path folder = files.isEmpty() ? null : files.getFirst().getParent();
        return folder == null ? word : word.replace(folder.toString(), "");
    }

    /** An update of Python or Java does not change the user's program. */
    private static boolean hasInterpreter(List<String> command) {
        String name = String.valueOf(Path.of(command.getFirst()).getFileName());
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
        return command.size() > 1 && FileTools.program(name, path).isPresent();
    }

    /** Returns the file that a word names, or the class files of the folder that it names. */
    private static List<Path> filesOf(String word) throws IOException {
        Path path = Path.of(word);
        if (!path.isAbsolute() || !Files.isDirectory(path)) {
            return path.isAbsolute() && Files.isRegularFile(path) ? List.of(path) : List.of();
        }
        try (Stream<Path> all = Files.walk(path)) {
            return all.filter(file -> file.toString().endsWith(".class")).sorted().toList();
        }
    }
}
