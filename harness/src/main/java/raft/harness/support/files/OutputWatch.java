package raft.harness.support.files;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * Knows all {@link OutputFile}s in the folder of one run, and passes the nodes' lines to readers
 * before a cut can remove them. Open it before the nodes start.
 */
public final class OutputWatch implements AutoCloseable {
    private static final String NODE_LOG = "node.log";
    private static final Map<Path, OutputWatch> OPEN = new ConcurrentHashMap<>();

    /** Reads the output of the nodes. */
    public interface Reader {
        /** Returns what gets each line of a node, with its offset, in the writer's thread. */
        ObjLongConsumer<String> linesOf(String node, OutputFile output);
    }

    private final Path folder;
    private final Path nodes;

    // Guarded by this.
    private final SortedMap<Path, OutputFile> files = new TreeMap<>();
    private final List<Reader> readers = new ArrayList<>();

    private volatile @Nullable Throwable failure;

    private OutputWatch(Path folder) {
        this.folder = folder;
        this.nodes = folder.resolve("nodes");
    }

    public static OutputWatch open(Path runFolder) {
        var watch = new OutputWatch(runFolder.toAbsolutePath().normalize());
        OPEN.put(watch.folder, watch);
        return watch;
    }

    /** Returns the file with the output of a node. */
    public static Path log(Path runFolder, String node) {
        return runFolder.resolve("nodes").resolve(node).resolve(NODE_LOG);
    }

    static void announce(OutputFile output) {
        for (Path above = output.path(); above != null; above = above.getParent()) {
            OutputWatch watch = OPEN.get(above);
            if (watch != null) {
                watch.take(output);
            }
        }
    }

    private synchronized void take(OutputFile output) {
        if (files.putIfAbsent(output.path(), output) == null) {
            readers.forEach(reader -> connect(reader, output));
        }
    }

    /** Adds a reader. If the nodes run already, it begins with what their files still have. */
    public synchronized void add(Reader reader) {
        readers.add(reader);
        files.values().forEach(output -> connect(reader, output));
    }

    private void connect(Reader reader, OutputFile output) {
        String node = nodeOf(output);
        if (node == null) {
            return;
        }
        ObjLongConsumer<String> lines = reader.linesOf(node, output);
        output.listen((line, offset) -> {
            try {
                if (failure == null) {
                    lines.accept(line, offset);
                }
            } catch (RuntimeException | StackOverflowError e) {
                // A user's pattern may overflow the stack. The writer must continue anyway.
                failure = e;
            }
        });
    }

    private @Nullable String nodeOf(OutputFile output) {
        String name = output.path().getName(output.path().getNameCount() - 2).toString();
        return output.path().equals(log(folder, name)) ? name : null;
    }

    /** Lets the readers have all complete lines that the nodes have printed so far. */
    public void catchUp() throws IOException {
        if (Files.isDirectory(nodes)) {
            try (Stream<Path> folders = Files.list(nodes)) {
                folders.map(node -> node.resolve(NODE_LOG))
                        .filter(Files::exists)
                        .forEach(log -> take(OutputFile.of(log)));
            }
        }
        all().forEach(OutputFile::size);
    }

    /** Lets the readers have the last lines. Call it when the nodes have ended. */
    public void finish() throws IOException {
        catchUp();
        all().forEach(OutputFile::endListening);
        if (failure != null) {
            throw new IOException(failure.toString(), failure);
        }
    }

    /** See {@link OutputFile#keepPresent}. */
    public void keepPresent() {
        all().forEach(OutputFile::keepPresent);
    }

    private synchronized List<OutputFile> all() {
        return List.copyOf(files.values());
    }

    /** Returns one sentence about the outputs that have reached the limit, or none. */
    public List<String> warnings() {
        List<String> cut = all().stream().filter(OutputFile::isCut).map(this::described).toList();
        if (cut.isEmpty()) {
            return List.of();
        }
        return List.of(
                "the limit of output is "
                        + OutputFile.LIMIT
                        + ", but "
                        + String.join(", ", cut)
                        + (cut.size() == 1 ? "; its log lacks" : "; their logs lack")
                        + " the middle, so print less if you need it");
    }

    private String described(OutputFile output) {
        String node = nodeOf(output);
        String amount = Math.ceilDiv(output.size(), 1 << 20) + " MB";
        return node == null
                ? folder.relativize(output.path()) + " got " + amount
                : node + " printed " + amount;
    }

    /** Call it after the {@link Scrubber}, which needs to know the cuts. */
    @Override
    public void close() {
        OPEN.remove(folder, this);
        all().forEach(OutputFile::close);
    }
}
