package raft.harness.subject;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;

import org.jspecify.annotations.Nullable;

import raft.harness.real.docker.engine.Images;
import raft.harness.support.files.SecretFreeText;
import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The checksums of a program's files, images and options. They depend only on the content: not on
 * the name of a folder or an image, on a secret, or on the engine.
 *
 * @param parts by name; a file of the project has its path from the project's top
 */
public record ProgramDigest(SortedMap<String, String> parts) {

    /** The name of the part that is no file and no image. */
    public static final String OPTIONS = "the command of the nodes or of the client";

    /** How the name of an image's part begins. */
    static final String IMAGE = "the image ";

    /** After so many bytes, the size and both ends of a file stand for its content. */
    static final long BYTES_MAX = 500L << 20;

    private static final int END_BYTES = 64 << 10;
    private static final int DIGITS = 16;

    /**
     * @param progress receives a sentence if an image must be pulled
     */
    public static ProgramDigest of(ProgramParts program, Consumer<String> progress) {
        return of(
                program,
                new PortableNames(program).in(program.settings(), null),
                image -> Images.identity(image, progress).digest());
    }

    /** Returns the digest of all that the user can change about a prepared subject. */
    public static ProgramDigest of(Subject subject) {
        return ofMoved(subject, null);
    }

    /**
     * @param formerTop a folder that the options may name, although the project has left it
     */
    public static ProgramDigest ofMoved(Subject subject, @Nullable Path formerTop) {
        ProgramParts program = subject.parts();
        return of(
                program,
                options(subject.choice(), program, formerTop),
                image -> Images.identity(image, _ -> {}).digest());
    }

    /**
     * @param images returns the digest of an image
     */
    static ProgramDigest of(ProgramParts program, String options, UnaryOperator<String> images) {
        SortedMap<String, String> parts = new TreeMap<>(Map.of(OPTIONS, checksum(options)));
        // The options refer to an image by its position.
        for (int i = 0; i < program.images().size(); i++) {
            String image = program.images().get(i);
            parts.put(IMAGE + image, checksum(i + " " + images.apply(image)));
        }
        parts.putAll(checksums(files(program, true), ProgramDigest::checksumWithoutSecrets));
        return new ProgramDigest(parts);
    }

    private static Multimap<String, Path> files(ProgramParts program, boolean asksGit) {
        var names = new PortableNames(program);
        SetMultimap<String, Path> files = MultimapBuilder.treeKeys().treeSetValues().build();
        ProjectFiles.of(program, asksGit)
                .forEach((root, file) -> {
                    if (!ProjectFiles.isLeftOut(program, file)) {
                        files.put(names.of(root, file), file);
                    }
                });
        return files;
    }

    private static String options(Choice choice, ProgramParts program, @Nullable Path formerTop) {
        var names = new PortableNames(program);
        Map<String, String> environment = choice.nodes().environment();
        List<String> variables = new ArrayList<>();
        new TreeMap<>(environment)
                .forEach((name, value) ->
                        ShellWords.add(variables, "--env", SecretFreeText.ofVariable(name, value)));
        List<String> commands = commands(choice);
        if (choice.image() != null) {
            commands.remove(commands.indexOf("--image") + 1);
        }
        commands.replaceAll(
                command -> withoutFolders(names.in(SecretFreeText.ofCommand(command), formerTop)));
        String options =
                List.of(
                                commands,
                                program.settings(),
                                SecretFreeText.ofCommand(String.valueOf(choice.run())),
                                SecretFreeText.ofWords(choice.binArguments()),
                                SecretFreeText.ofWords(choice.client().builtIn()),
                                String.valueOf(choice.client().port()),
                                variables,
                                choice.services())
                        .toString();
        return names.in(SecretFreeText.withoutValuesOf(environment, options), formerTop);
    }

    /** Returns the options whose paths are relative to the working folder. */
    static List<String> commands(Choice choice) {
        List<String> commands = new ArrayList<>(choice.variantWords());
        Stream.of(choice.bin(), choice.client().program())
                .filter(Objects::nonNull)
                .forEach(commands::add);
        return commands;
    }

    /** The folders in these paths differ with the place from which the user starts the lab. */
    static String withoutFolders(String command) {
        return command.replaceAll("[^\\s'\":]*/", "");
    }

    /** Returns one checksum for all parts. */
    public String checksum() {
        SortedMap<String, String> nameless = new TreeMap<>();
        parts.forEach((name, sum) -> nameless.put(isImage(name) ? IMAGE + sum : name, sum));
        return checksum(nameless.toString());
    }

    /**
     * Returns the checksum that this program has in a copy without Git, which lists fewer files.
     */
    public String checksumWithoutGit(ProgramParts program) {
        Set<String> files = files(program, false).keySet();
        return new ProgramDigest(
                        Maps.filterKeys(
                                parts,
                                name ->
                                        files.contains(name)
                                                || isImage(name)
                                                || name.equals(OPTIONS)))
                .checksum();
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
        MapDifference<String, String> difference =
                Maps.difference(
                        Maps.filterKeys(earlier.parts, name -> !isImage(name)),
                        Maps.filterKeys(parts, name -> !isImage(name)));
        Stream<String> newOrGone =
                Stream.concat(
                        difference.entriesOnlyOnLeft().keySet().stream(),
                        difference.entriesOnlyOnRight().keySet().stream());
        Stream<String> images =
                parts.keySet().stream()
                        .filter(name ->
                                isImage(name) && !earlier.parts.containsValue(parts.get(name)));
        return Stream.of(
                        difference.entriesDiffering().keySet().stream(),
                        images,
                        newOrGone.filter(ProjectFiles::hasNameOfCode))
                .flatMap(names -> names)
                .sorted(Comparator.comparing(name -> !ProjectFiles.hasNameOfCode(name)))
                .toList();
    }

    private static boolean isImage(String part) {
        return part.startsWith(IMAGE);
    }

    /** Computes the checksum of a file. */
    interface FileChecksum {
        /**
         * @param readsAll false if the files before it have used up {@link #BYTES_MAX}
         * @return null if the file does not count
         */
        @Nullable String of(Path file, boolean readsAll) throws IOException;
    }

    /**
     * Files of two copies of a project may have the same name. They count once if they are equal.
     */
    static SortedMap<String, String> checksums(Multimap<String, Path> files, FileChecksum method) {
        SortedMap<String, String> parts = new TreeMap<>();
        long byteCount = 0;
        for (Map.Entry<String, Collection<Path>> named : files.asMap().entrySet()) {
            byteCount += named.getValue().iterator().next().toFile().length();
            boolean readsAll = byteCount <= BYTES_MAX;
            String checksums =
                    named.getValue().stream()
                            .map(file -> checksum(file, readsAll, method))
                            .filter(Objects::nonNull)
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining(" "));
            if (!checksums.isEmpty()) {
                parts.put(named.getKey(), checksums);
            }
        }
        return parts;
    }

    private static @Nullable String checksum(Path file, boolean readsAll, FileChecksum method) {
        try {
            return method.of(file, readsAll);
        } catch (IOException e) {
            return "unreadable";
        }
    }

    /** A file that has only secrets does not count, because a clone of the project may lack it. */
    private static @Nullable String checksumWithoutSecrets(Path file, boolean readsAll)
            throws IOException {
        String text = SecretFreeText.ofFile(file);
        if (text != null) {
            return text.isEmpty() ? null : checksum(text);
        }
        ByteSource content = MoreFiles.asByteSource(file);
        long size = Files.size(file);
        return readsAll || size <= 2 * END_BYTES
                ? checksum(content)
                : checksum(
                        size
                                + checksum(content.slice(0, END_BYTES))
                                + checksum(content.slice(size - END_BYTES, END_BYTES)));
    }

    static String checksum(String text) {
        return Hashing.sha256()
                .hashString(text, StandardCharsets.UTF_8)
                .toString()
                .substring(0, DIGITS);
    }

    static String checksum(ByteSource content) throws IOException {
        return content.hash(Hashing.sha256()).toString().substring(0, DIGITS);
    }
}
