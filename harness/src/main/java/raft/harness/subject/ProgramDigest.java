package raft.harness.subject;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;

import raft.harness.real.docker.engine.Images;
import raft.harness.support.files.Git;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Computes a checksum of a program's files and images, which stays the same if the files move.
 *
 * <p>In a folder, only code, settings and the files in Git count. The rest may be logs, which
 * change while the program stays the same.
 */
public final class ProgramDigest {
    private static final int VISITS_MAX = 100_000;

    /** After so many bytes, the size and time of a file stand for its content. */
    private static final long BYTES_MAX = 500L << 20;

    private static final int DIGITS = 16;

    private static final Pattern CODE =
            Pattern.compile(
                    "(?:Docker|Make)file.*|raft\\.names|package(?:-lock)?\\.json|requirements.*\\.txt"
                        + "|.*\\.(?:py|go|java|kts?|scala|clj|[cm]?js|ts|rs|[ch](?:c|pp)?|[cf]s|rb|exs?|erl|hs|ml|swift|zig|lua|php|pl|sh"
                        + "|jar|class|so|dll|beam|wasm|proto|mod|lock|gradle|ya?ml|toml|ini|conf|cfg|env|properties)|pom\\.xml|.*conf.*\\.(?:json|xml)");

    private static final Pattern SKIPPED_FOLDER =
            Pattern.compile("\\..*|histories|node_modules|__pycache__");

    private final Hasher hasher = Hashing.sha256().newHasher();
    private long byteCount;

    private ProgramDigest() {}

    /**
     * @param progress receives a sentence if an image must be pulled
     */
    public static String of(ProgramParts parts, Consumer<String> progress) {
        ProgramDigest digest = new ProgramDigest();
        digest.add(parts.settings());
        parts.images().forEach(image -> digest.add(Images.id(image, progress)));
        for (Path path : parts.paths().stream().distinct().toList()) {
            if (Files.isDirectory(path)) {
                digest.addFolder(path.toAbsolutePath().normalize());
            } else {
                digest.addContent(path);
            }
        }
        return digest.hasher.hash().toString().substring(0, DIGITS);
    }

    private void add(String text) {
        hasher.putString(text, StandardCharsets.UTF_8).putByte((byte) 0);
    }

    private void addFolder(Path folder) {
        Set<Path> files = new TreeSet<>(Git.files(folder));
        Deque<File> waiting = new ArrayDeque<>(entries(folder.toFile()));
        for (int visits = 0; visits < VISITS_MAX && !waiting.isEmpty(); visits++) {
            File entry = waiting.remove();
            if (entry.isFile() && isCode(entry)) {
                files.add(entry.toPath());
            } else if (mayHoldCode(entry)) {
                waiting.addAll(entries(entry));
            }
        }
        for (Path file : files) {
            add(folder.relativize(file).toString());
            addContent(file);
        }
    }

    /** Some filesystems mark every file as executable. */
    private static boolean isCode(File file) {
        return CODE.matcher(file.getName()).matches()
                || (file.canExecute()
                        && !file.getName().matches(".*\\.(?:log|txt|jsonl?|html|index)"));
    }

    private static List<File> entries(File folder) {
        return Stream.of(Objects.requireNonNullElse(folder.listFiles(), new File[0]))
                .sorted()
                .toList();
    }

    /** The lab's runs and nights may hold copies of the program's files. */
    private static boolean mayHoldCode(File folder) {
        return Files.isDirectory(folder.toPath(), LinkOption.NOFOLLOW_LINKS)
                && !SKIPPED_FOLDER.matcher(folder.getName()).matches()
                && !folder.getName().matches("\\d{8}T\\d{6}.*");
    }

    private void addContent(Path file) {
        if (!Files.isRegularFile(file)) {
            return;
        }
        try {
            byteCount += Files.size(file);
            add(
                    byteCount > BYTES_MAX
                            ? Files.size(file) + " " + Files.getLastModifiedTime(file)
                            : MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString());
        } catch (IOException e) {
            add("unreadable");
        }
    }
}
