package raft.harness.explain.why;

import raft.harness.support.files.UserText;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The location of the source code of the user's nodes. The lab only reads it.
 *
 * @param named the files that the command of a node names
 * @param clients the files that the command of the client names
 * @param hasOnlyNamed whether the named files are known to be all of the Raft
 */
public record SourceProject(
        Path folder, List<Path> named, List<Path> clients, boolean hasOnlyNamed) {
    private static final int VISITS_MAX = 20_000;
    private static final int DEPTH_MAX = 14;
    private static final long FILE_BYTES_MAX = 1 << 20;
    private static final long BYTES_MAX = 8 << 20;

    private static final Pattern SOURCE =
            Pattern.compile(
                    ".*\\.(?:py|go|java|kt|scala|[cm]?js|ts|rs|c|cc|cpp|h|hpp|cs|rb|exs?|swift|zig|lua)");

    /** Tests, generated code, and what others wrote. */
    private static final Pattern OTHER =
            Pattern.compile(
                    "\\..*|node_modules|vendor|target|build|dist|histories|venv|site-packages|__pycache__|tests?|examples?"
                        + "|test_.*|.*(?:[_.](?:test|spec|pb|pb2|pb2_grpc|min|d)|Tests?)\\.\\w+");

    /** The folder of a package on the JVM, such as org.example, may have any name. */
    private static final Pattern PACKAGE =
            Pattern.compile("(?:.*/)?(?:main/(?:java|kotlin|scala)|org|com|net|io)/(?:\\w+/)*\\w+");

    private static final Pattern OF_RAFT = Pattern.compile("(?i)leader|vote|commit");

    /**
     * @param folder the working folder of the commands
     * @param command starts a node
     * @param client starts the client, or is ""
     */
    public static SourceProject of(Path folder, String command, String client) {
        return new SourceProject(folder, files(folder, command), files(folder, client), false);
    }

    /** Returns a project whose Raft is exactly these files. */
    public static SourceProject ofFiles(Path folder, List<Path> files) {
        return new SourceProject(folder, files, List.of(), true);
    }

    /**
     * Returns the project of a program that may lie anywhere. A script has its source beside it.
     */
    public static SourceProject ofProgram(Path folder, String command) {
        List<Path> named = files(folder, command);
        Path home =
                named.stream()
                        .filter(SourceProject::isSource)
                        .map(Path::getParent)
                        .findFirst()
                        .orElse(folder);
        return new SourceProject(home, named, List.of(), false);
    }

    private static List<Path> files(Path folder, String command) {
        try {
            return Stream.concat(Stream.of(command), Stream.of(command.split("[\\s'\";]+")))
                    .map(word -> folder.resolve(word).toAbsolutePath().normalize())
                    .filter(Files::isRegularFile)
                    .distinct()
                    .toList();
        } catch (InvalidPathException e) {
            return List.of();
        }
    }

    private static boolean isSource(Path file) {
        return SOURCE.matcher(file.toString()).matches();
    }

    /** Returns all files of source code, the named ones first. */
    List<Path> files() {
        return hasOnlyNamed
                ? named
                : Stream.concat(named.stream(), walk().stream()).distinct().toList();
    }

    /** Returns the names of its classes on the JVM, without their packages. */
    public List<String> classNames() {
        return files().stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(name -> name.matches("\\w+\\.(?:java|kt|scala)"))
                .map(name -> name.substring(0, name.indexOf('.')))
                .distinct()
                .toList();
    }

    /** Names a file of the nodes or the client that is newer than a time, or returns "". */
    public String changedSince(long utcMillis) {
        return Stream.concat(files().stream(), clients.stream())
                .filter(file -> file.toFile().lastModified() > utcMillis)
                .map(this::shown)
                .findFirst()
                .orElse("");
    }

    /** Reads the files that the nodes may have run. Those that cannot be read are left out. */
    Map<Path, String> texts(List<Path> files) {
        Map<Path, String> texts = new LinkedHashMap<>();
        long raftBytes = 0;
        long otherBytes = 0;
        for (Path file : files) {
            String text =
                    raftBytes > BYTES_MAX || (clients.contains(file) && !named.contains(file))
                            ? ""
                            : text(file);
            if (!hasOnlyNamed && !isSource(file) && !text.startsWith("#!")) {
                continue;
            }
            if (mayHoldRaft(text)) {
                texts.put(file, text);
                raftBytes += text.length();
            } else if (otherBytes < BYTES_MAX) {
                texts.put(file, text);
                otherBytes += text.length();
            }
        }
        return hasOnlyNamed ? texts : DeadCodeFilter.built(texts, named);
    }

    /** Returns false if the source seems to wrap a library. */
    public boolean hasRaft() {
        return new SourceLocator(this, Map.of()).hasRaft();
    }

    boolean mayHoldRaft(String text) {
        return hasOnlyNamed || OF_RAFT.matcher(text).find();
    }

    static String text(Path file) {
        try {
            return Files.size(file) > FILE_BYTES_MAX
                    ? ""
                    : UserText.leniently(Files.readAllBytes(file));
        } catch (IOException e) {
            return "";
        }
    }

    private Set<Path> walk() {
        Set<Path> files = new TreeSet<>();
        try {
            Files.walkFileTree(
                    root().resolve("."), Set.of(), DEPTH_MAX, new Collector(files, root()));
        } catch (IOException e) {
            // The files that were found so far still count.
        }
        return files;
    }

    private static final class Collector extends SimpleFileVisitor<Path> {
        private final Set<Path> files;
        private int visitCount;

        private final Path root;

        Collector(Set<Path> files, Path root) {
            this.files = files;
            this.root = root;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return visitCount++ > 0 && isOther(folder) && !isPackage(folder)
                    ? FileVisitResult.SKIP_SUBTREE
                    : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile() && isSource(file) && !isOther(file)) {
                files.add(file.normalize());
            }
            return visitCount++ < VISITS_MAX ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException cause) {
            return FileVisitResult.CONTINUE;
        }

        private boolean isPackage(Path folder) {
            return PACKAGE.matcher(root.relativize(folder.normalize()).toString()).matches();
        }

        private static boolean isOther(Path path) {
            return OTHER.matcher(String.valueOf(path.getFileName())).matches();
        }
    }

    Path root() {
        return folder.toAbsolutePath().normalize();
    }

    /** Returns a file's path as the user knows it. */
    String shown(Path file) {
        Path root = root();
        return (file.startsWith(root) ? root.relativize(file) : file).toString();
    }
}
