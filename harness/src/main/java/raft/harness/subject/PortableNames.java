package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names a program's files and folders in a way that stays the same in each copy of its project.
 *
 * <p>The options of a copy may still have full paths into the original. Such a path gets the name
 * that it has there.
 */
final class PortableNames {
    private static final Pattern FULL_PATH =
            Pattern.compile("(?<![\\w./-])/[^\\s'\":;,=\\]\\x00]+");

    /** Null for the lab's own nodes. */
    private final @Nullable Path project;

    private final @Nullable Path top;

    private final List<Path> roots;

    /** A folder outside the project is known by its position here. */
    private final List<Path> otherFolders;

    PortableNames(ProgramParts program) {
        project = program.project() == null ? null : program.project().toAbsolutePath().normalize();
        top = project == null ? null : ProjectFiles.top(program);
        roots = ProjectFiles.roots(program);
        otherFolders =
                roots.stream()
                        .filter(root -> !Files.isRegularFile(root) && !isNear(inThisCopy(root)))
                        .toList();
    }

    /**
     * @param root the one of the program's paths that is this file, or a folder above it
     */
    String of(Path root, Path file) {
        Path here = inThisCopy(root);
        if (project != null && isNear(here)) {
            return project.relativize(here.resolve(root.relativize(file))).toString();
        }
        if (project == null || !otherFolders.contains(root)) {
            return "…/" + Objects.requireNonNullElse(root.getParent(), root).relativize(file);
        }
        return "…/" + (otherFolders.indexOf(root) + 1) + "/" + root.relativize(file);
    }

    /**
     * Replaces the full paths in a text that differ between copies.
     *
     * @param formerTop where the project was before it moved, or null
     */
    String in(String text, @Nullable Path formerTop) {
        if (top == null) {
            return text;
        }
        // A path must be replaced before the folders above it.
        Map<String, String> names = new TreeMap<>(Comparator.reverseOrder());
        List<Path> paths = new ArrayList<>(roots);
        FULL_PATH.matcher(text).results().flatMap(path -> path(path.group())).forEach(paths::add);
        roots.stream()
                .filter(root -> topOf(root) == null)
                .forEach(root -> names.put(root.toString(), of(root, root)));
        Stream.concat(paths.stream().map(this::topOf), Stream.of(top, formerTop))
                .filter(Objects::nonNull)
                .forEach(folder -> names.put(folder.toString(), ""));
        names.remove("/");
        String portable = text;
        for (Map.Entry<String, String> name : names.entrySet()) {
            portable = replace(portable, name.getKey(), name.getValue());
        }
        return portable;
    }

    /** Replaces a full path, unless it is only the end of a longer path or the start of a name. */
    static String replace(String text, String path, String replacement) {
        return text.replaceAll(
                "(?:(?<![\\w./-])|(?<=://|\\s-[A-Za-z]))" + Pattern.quote(path) + "(?![\\w.-])",
                Matcher.quoteReplacement(replacement));
    }

    /** A build context may be a folder above that of its Compose file. */
    private boolean isNear(Path path) {
        return project != null && top != null && (path.startsWith(top) || project.startsWith(path));
    }

    private Path inThisCopy(Path path) {
        Path other = topOf(path);
        return top == null || other == null ? path : top.resolve(other.relativize(path));
    }

    /** Returns the top folder of this project or of another copy that has the path, or null. */
    private @Nullable Path topOf(Path path) {
        if (top == null || path.startsWith(top)) {
            return top;
        }
        return Stream.iterate(path, Objects::nonNull, Path::getParent)
                .filter(folder ->
                        isTop(folder)
                                || (ProjectFiles.hasOptions(top)
                                        && ProjectFiles.hasOptions(folder)))
                .findFirst()
                .orElse(null);
    }

    /** A path may lead to the project through a symbolic link. */
    private boolean isTop(Path folder) {
        try {
            return top != null && Files.isSameFile(folder, top);
        } catch (IOException e) {
            return false;
        }
    }

    private static Stream<Path> path(String text) {
        try {
            return Stream.of(Path.of(text).normalize());
        } catch (InvalidPathException e) {
            return Stream.empty();
        }
    }
}
