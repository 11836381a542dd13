package raft.harness.subject;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;

import raft.harness.real.docker.engine.Images;
import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The checksums of a program's files, images and options. They stay the same if the files move.
 *
 * @param parts by name; a file of the project has its path from the project's top
 */
public record ProgramDigest(SortedMap<String, String> parts) {

    /** The name of the part that is no file and no image. */
    public static final String OPTIONS = "the command of the nodes or of the client";

    /** After so many bytes, the size and time of a file stand for its content. */
    private static final long BYTES_MAX = 500L << 20;

    private static final int DIGITS = 16;

    /**
     * @param progress receives a sentence if an image must be pulled
     */
    public static ProgramDigest of(ProgramParts program, Consumer<String> progress) {
        SortedMap<String, String> parts =
                new TreeMap<>(Map.of(OPTIONS, checksum(program.settings())));
        program.images()
                .forEach(
                        image ->
                                parts.put(
                                        "the image " + image,
                                        checksum(Images.id(image, progress))));
        long byteCount = 0;
        for (Map.Entry<String, Path> file : ProjectFiles.of(program).entrySet()) {
            byteCount += file.getValue().toFile().length();
            parts.put(file.getKey(), checksum(file.getValue(), byteCount <= BYTES_MAX));
        }
        return new ProgramDigest(parts);
    }

    /** Returns the digest of all that the user can change about a prepared subject. */
    public static ProgramDigest of(Subject subject) {
        ProgramParts program = subject.parts();
        Choice choice = subject.choice();
        List<String> paths = new ArrayList<>(choice.variantWords());
        Stream.of(choice.bin(), choice.client().program())
                .filter(Objects::nonNull)
                .forEach(paths::add);
        // The folders in these paths differ with the place from which the user starts the lab.
        paths.replaceAll(text -> text.replaceAll("[^\\s'\":]*/", ""));
        List<String> variables = new ArrayList<>();
        new TreeMap<>(choice.nodes().environment())
                .forEach((name, value) -> ShellWords.add(variables, "--env", name + "=" + value));
        String options =
                List.of(
                                paths,
                                program.settings(),
                                String.valueOf(choice.run()),
                                choice.binArguments(),
                                choice.client().builtIn(),
                                String.valueOf(choice.client().port()),
                                SecretVariables.withoutValues(variables),
                                choice.services())
                        .toString();
        Path project = program.project();
        options =
                project == null
                        ? options
                        : options.replace(project.toAbsolutePath().normalize().toString(), "");
        return of(
                new ProgramParts(program.project(), program.paths(), program.images(), options),
                _ -> {});
    }

    /** Returns one checksum for all parts. */
    public String checksum() {
        return checksum(parts.toString());
    }

    /** Returns the checksum of the options alone. */
    public String options() {
        return parts.getOrDefault(OPTIONS, "");
    }

    /**
     * Returns the names of the parts that differ. A copy without Git has no list of its other
     * files, so only code can be new or gone.
     */
    public List<String> changesSince(ProgramDigest earlier) {
        MapDifference<String, String> difference = Maps.difference(earlier.parts, parts);
        Stream<String> newOrGone =
                Stream.concat(
                        difference.entriesOnlyOnLeft().keySet().stream(),
                        difference.entriesOnlyOnRight().keySet().stream());
        return Stream.concat(
                        difference.entriesDiffering().keySet().stream(),
                        newOrGone.filter(ProjectFiles::hasNameOfCode))
                .sorted(Comparator.comparing(name -> !ProjectFiles.hasNameOfCode(name)))
                .toList();
    }

    private static String checksum(String text) {
        return Hashing.sha256()
                .hashString(text, StandardCharsets.UTF_8)
                .toString()
                .substring(0, DIGITS);
    }

    private static String checksum(Path file, boolean readsIt) {
        try {
            if (file.toString().endsWith(".env")) {
                return checksum(withoutSecrets(file));
            }
            return readsIt
                    ? MoreFiles.asByteSource(file)
                            .hash(Hashing.sha256())
                            .toString()
                            .substring(0, DIGITS)
                    : checksum(Files.size(file) + " " + Files.getLastModifiedTime(file));
        } catch (IOException e) {
            return "unreadable";
        }
    }

    /** A checksum would let others test guesses of a password. */
    private static String withoutSecrets(Path variables) throws IOException {
        return Files.readString(variables, StandardCharsets.ISO_8859_1)
                .lines()
                .map(line -> line.split("=", 2))
                .map(
                        parts ->
                                parts.length == 2
                                                && SecretVariables.isSecret(
                                                        parts[0].replaceFirst("^export ", "")
                                                                .strip(),
                                                        parts[1])
                                        ? parts[0]
                                        : String.join("=", parts))
                .collect(Collectors.joining("\n"));
    }
}
