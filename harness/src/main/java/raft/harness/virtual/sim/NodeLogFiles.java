package raft.harness.virtual.sim;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Transition;
import raft.harness.run.TransitionFile;
import raft.harness.support.files.OutputFile;
import raft.harness.support.files.OutputWatch;
import raft.harness.traffic.messages.MessageLog;

import tools.jackson.databind.json.JsonMapper;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes what simulated nodes do to the run's folder: {@code nodes/ID/node.log}, {@code raft.jsonl}
 * and {@code messages.jsonl}.
 *
 * <p>The first two have the same formats as for real clusters. The time stamps count from 1970, not
 * from today, so a repeated run writes the same files.
 */
public final class NodeLogFiles implements SimulatedCluster.NodeLog {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final Path folder;
    private final Map<String, OutputFile> logs = new TreeMap<>();
    private final TransitionFile changes;
    private final MessageLog messages;

    /**
     * False after a failed write; later writes are skipped. This class does not report the error.
     */
    private boolean writable = true;

    private record Envelope(String src, String dest, Body body) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Body(String type, @Nullable String content) {}

    @FunctionalInterface
    private interface Writing {
        void run() throws IOException;
    }

    public NodeLogFiles(Path runFolder) throws IOException {
        this.folder = Files.createDirectories(runFolder);
        this.changes = new TransitionFile(runFolder);
        this.messages = new MessageLog(runFolder);
    }

    private void write(Writing writing) {
        try {
            if (writable) {
                writing.run();
            }
        } catch (IOException | UncheckedIOException e) {
            writable = false;
        }
    }

    @Override
    public void line(String node, long timeNanos, Level level, String text) {
        String time = TIME.format(Instant.EPOCH.plusNanos(timeNanos));
        String line = time + " " + level + " " + node + " " + text.replace('\n', ' ') + "\n";
        write(() -> log(node).append(line));
    }

    private OutputFile log(String node) throws IOException {
        OutputFile log = logs.get(node);
        if (log == null) {
            log = OutputFile.of(OutputWatch.log(folder, node));
            log.clear();
            logs.put(node, log);
        }
        return log;
    }

    @Override
    public void changed(Transition change) {
        write(() -> changes.write(change));
    }

    @Override
    public void sent(long timeNanos, String from, String to, String words, long arrivesNanos) {
        int bracket = words.indexOf('[');
        Body body =
                bracket < 0
                        ? new Body(words, null)
                        : new Body(
                                words.substring(0, bracket),
                                words.substring(bracket + 1, words.length() - 1));
        String message = JsonMapper.shared().writeValueAsString(new Envelope(from, to, body));
        if (arrivesNanos < 0) {
            write(() -> messages.sent(timeNanos, message));
        } else {
            write(() -> messages.sent(timeNanos, message, arrivesNanos));
        }
    }

    @Override
    public void close() {
        logs.values().forEach(OutputFile::close);
        for (Closeable file : List.<Closeable>of(changes, messages)) {
            try {
                file.close();
            } catch (IOException e) {
                writable = false; // The file is closed despite the error.
            }
        }
    }
}
