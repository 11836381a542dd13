package raft.harness.subject;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.io.MoreFiles;

import org.jspecify.annotations.Nullable;

import raft.harness.real.compose.ComposeFile;
import raft.harness.real.docker.engine.Images;
import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Computes the checksums that 0.4.0 would have saved for today's program, to compare them with
 * those in its files. They depend on folders, secrets and image IDs, so they are never saved.
 */
public final class OlderProgramDigest {
    /** Limits the tries if a plan has one checksum for many images with several IDs. */
    private static final int ID_COMBINATIONS_MAX = 1000;

    private final Choice choice;
    private final ProgramParts program;
    private final Path from;
    private final Path to;
    private final SortedMap<String, String> files;

    /** The names of the files that do not count today. */
    private final Set<String> leftOut = new HashSet<>();

    /**
     * @param from a folder of today's project
     * @param to where that folder was for the saved run
     */
    public OlderProgramDigest(Subject subject, Path from, Path to) {
        this.choice = subject.choice();
        this.program = subject.parts();
        this.from = from;
        this.to = to;
        SetMultimap<String, Path> named = MultimapBuilder.treeKeys().linkedHashSetValues().build();
        ProjectFiles.of(program, true)
                .forEach((root, file) -> {
                    String name = name(moved(root), moved(file));
                    if (!name.startsWith("…/") || !named.containsKey(name)) {
                        named.put(name, file);
                    }
                    if (ProjectFiles.isLeftOut(program, file)) {
                        leftOut.add(name);
                    }
                });
        this.files = ProgramDigest.checksums(named, OlderProgramDigest::checksum);
    }

    /** Returns the names of the parts that differ from those in a program.json of version 1. */
    public List<String> changesSince(ProgramDigest saved) {
        SortedMap<String, String> parts = new TreeMap<>(files);
        parts.put(ProgramDigest.OPTIONS, options());
        for (String image : program.images()) {
            String name = ProgramDigest.IMAGE + image;
            String then = saved.parts().getOrDefault(name, "");
            boolean isSame =
                    checksums(Images.identity(image, _ -> {}).ids()).contains(then)
                            || checksums(Images.idsInAnyStore(image)).contains(then);
            parts.put(name, isSame ? then : "other");
        }
        return new ProgramDigest(parts)
                .changesSince(saved).stream().filter(name -> !leftOut.contains(name)).toList();
    }

    /** Returns whether today's files and images give the checksum of a plan with these options. */
    public boolean gives(String checksum, String options) {
        List<String> images = program.images();
        return gives(checksum, options, image -> Images.identity(image, _ -> {}).ids())
                || (!images.isEmpty() && gives(checksum, options, Images::idsInAnyStore));
    }

    private boolean gives(String checksum, String options, Function<String, Set<String>> ids) {
        SortedMap<String, String> parts = new TreeMap<>(files);
        parts.put(ProgramDigest.OPTIONS, options);
        List<String> images = program.images();
        List<List<String>> choices =
                images.stream().map(ids).map(OlderProgramDigest::checksums).toList();
        for (List<String> chosen :
                Iterables.limit(Lists.cartesianProduct(choices), ID_COMBINATIONS_MAX)) {
            for (int i = 0; i < images.size(); i++) {
                parts.put(ProgramDigest.IMAGE + images.get(i), chosen.get(i));
            }
            if (ProgramDigest.checksum(parts.toString()).equals(checksum)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the checksum of the options. */
    public String options() {
        List<String> commands = ProgramDigest.commands(choice);
        commands.replaceAll(command -> ProgramDigest.withoutFolders(moved(command)));
        List<String> variables = new ArrayList<>();
        new TreeMap<>(choice.nodes().environment())
                .forEach((name, value) -> ShellWords.add(variables, "--env", name + "=" + value));
        Path project = project();
        String settings = program.olderSettings();
        if (choice.compose() != null && project != null) {
            settings = ComposeFile.inFolder(settings, project, moved(project));
        }
        String options =
                moved(
                        List.of(
                                        commands,
                                        settings,
                                        String.valueOf(choice.run()),
                                        choice.binArguments(),
                                        choice.client().builtIn(),
                                        String.valueOf(choice.client().port()),
                                        SecretVariables.withoutValues(variables),
                                        choice.services())
                                .toString());
        return ProgramDigest.checksum(
                project == null ? options : options.replace(moved(project).toString(), ""));
    }

    private @Nullable Path project() {
        return program.project() == null ? null : program.project().toAbsolutePath().normalize();
    }

    private String name(Path root, Path file) {
        Path project = project();
        return project != null && root.startsWith(moved(project))
                ? moved(project).relativize(file).toString()
                : "…/" + Objects.requireNonNullElse(root.getParent(), root).relativize(file);
    }

    private Path moved(Path path) {
        return path.startsWith(from) ? to.resolve(from.relativize(path)) : path;
    }

    private String moved(String text) {
        return PortableNames.replace(text, from.toString(), to.toString());
    }

    private static List<String> checksums(Set<String> ids) {
        return ids.stream().map(ProgramDigest::checksum).toList();
    }

    private static String checksum(Path file, boolean readsAll) throws IOException {
        if (file.toString().endsWith(".env")) {
            return ProgramDigest.checksum(
                    Files.readString(file, StandardCharsets.ISO_8859_1)
                            .lines()
                            .map(OlderProgramDigest::withoutSecret)
                            .collect(Collectors.joining("\n")));
        }
        return readsAll
                ? ProgramDigest.checksum(MoreFiles.asByteSource(file))
                : ProgramDigest.checksum(Files.size(file) + " " + Files.getLastModifiedTime(file));
    }

    private static String withoutSecret(String line) {
        String[] parts = line.split("=", 2);
        String name = parts[0].replaceFirst("^export ", "").strip();
        return parts.length == 2 && SecretVariables.isSecret(name, parts[1]) ? parts[0] : line;
    }
}
