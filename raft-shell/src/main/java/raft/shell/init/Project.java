package raft.shell.init;

import raft.harness.support.files.UserText;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of a project, by their paths from its top. Bounds the work for any folder. */
final class Project {
    private static final Pattern SKIPPED =
            Pattern.compile(
                    "\\..*|node_modules|vendor|third[-_]?party|venv|site-packages|__pycache__|histories|target");
    private static final int FILES_MAX = 20_000;
    private static final int FILE_BYTES_MAX = 300_000;
    private static final long BYTES_MAX = 30_000_000;

    /** Longer lines are data, such as an embedded picture. */
    private static final int LINE_LENGTH_MAX = 1_000;

    private final Path top;
    private final List<String> files = new ArrayList<>();
    private final Map<String, String> texts = new HashMap<>();
    private long bytesRead;

    Project(Path top) {
        this.top = top;
        Deque<String> open = new ArrayDeque<>(List.of(""));
        for (int visits = 0; visits < FILES_MAX && !open.isEmpty(); visits++) {
            String path = open.removeFirst();
            if (path.isEmpty() || (file(path).isDirectory() && !isLink(path))) {
                children(path).stream()
                        .filter(child -> !SKIPPED.matcher(name(child)).matches())
                        .forEach(open::add);
            } else if (isFile(path)) {
                files.add(path);
            }
        }
    }

    private File file(String path) {
        return new File(top.toFile(), path);
    }

    private boolean isLink(String path) {
        return Files.isSymbolicLink(top.resolve(path));
    }

    /** Leaves out names with a line break, which would end a comment in the draft. */
    List<String> children(String folder) {
        return Stream.ofNullable(file(folder).list())
                .flatMap(Stream::of)
                .filter(name -> name.chars().noneMatch(Character::isISOControl))
                .sorted()
                .map(name -> join(folder, name))
                .toList();
    }

    /** Returns the files whose names match in any case. Those near the top come first. */
    List<String> files(String namePattern) {
        Pattern pattern = Pattern.compile(namePattern, Pattern.CASE_INSENSITIVE);
        return files.stream().filter(path -> pattern.matcher(name(path)).matches()).toList();
    }

    boolean isFile(String path) {
        return !path.startsWith("..") && file(path).isFile();
    }

    boolean isFolder(String path) {
        return !path.startsWith("..") && file(path).isDirectory();
    }

    /** Returns the nearest file of this name in or above a folder. */
    Optional<String> above(String folder, String name) {
        if (isFile(join(folder, name))) {
            return Optional.of(join(folder, name));
        }
        return folder.isEmpty() ? Optional.empty() : above(folder(folder), name);
    }

    /** Returns "" for a file that is missing, unreadable or too large. */
    String text(String path) {
        return texts.computeIfAbsent(path, this::read);
    }

    private String read(String path) {
        if (!isFile(path) || file(path).length() > FILE_BYTES_MAX || bytesRead > BYTES_MAX) {
            return "";
        }
        bytesRead += file(path).length();
        try {
            return UserText.leniently(Files.readAllBytes(file(path).toPath()))
                    .lines()
                    .map(line -> line.length() > LINE_LENGTH_MAX || line.contains("\0") ? "" : line)
                    .collect(Collectors.joining("\n"));
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns the first group of the first match in a file. */
    Optional<String> find(String path, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text(path))
                .results()
                .map(found -> found.group(1))
                .findFirst();
    }

    /** Returns the name of a folder, also for the top. */
    String folderName(String folder) {
        return folder.isEmpty() ? String.valueOf(top.getFileName()) : name(folder);
    }

    static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    static String folder(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    static String join(String folder, String path) {
        String joined = com.google.common.io.Files.simplifyPath("./" + folder + "/" + path);
        return joined.equals(".") ? "" : joined;
    }

    /** Returns the path to a file, as seen from a folder. */
    static String from(String folder, String path) {
        if (folder.isEmpty() || (path + "/").startsWith(folder + "/")) {
            return join("", path.substring(folder.length()));
        }
        return join("..", from(folder(folder), path));
    }
}
