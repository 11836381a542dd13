package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryReader;
import raft.checker.history.Value;
import raft.shell.watch.Snapshot.Fault;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the requests and faults from a history that another process is still writing. */
final class HistoryTail {
    private static final int READ_BYTES_MAX = 8 << 20;

    private final Path file;
    private final ArrayDeque<HistoryEvent> recent = new ArrayDeque<>();
    private final Map<String, Fault> faults = new LinkedHashMap<>();
    private long readBytes;
    private long lineCount;
    private long newestAtNanos;

    HistoryTail(Path file) {
        this.file = file;
    }

    /** Reads the lines that were written since the last call. */
    void read() throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            while (readBytes < in.length()) {
                in.seek(readBytes);
                byte[] fresh = new byte[(int) Math.min(READ_BYTES_MAX, in.length() - readBytes)];
                in.readFully(fresh);
                int end = fresh.length;
                while (end > 0 && fresh[end - 1] != '\n') {
                    end--;
                }
                if (end == 0) {
                    return;
                }
                readBytes += end;
                for (String line :
                        new String(fresh, 0, end, StandardCharsets.UTF_8).split("\n", -1)) {
                    // The first line is the header.
                    if (!line.isBlank() && lineCount++ > 0) {
                        add(HistoryReader.event(line));
                    }
                }
            }
        }
    }

    private void add(HistoryEvent event) {
        newestAtNanos = System.nanoTime();
        if (event.process() == HistoryEvent.NEMESIS) {
            fault(event);
            return;
        }
        recent.addLast(event);
        while (recent.getFirst().timeNanos() < event.timeNanos() - Traffic.LONGEST_NANOS) {
            recent.removeFirst();
        }
    }

    private void fault(HistoryEvent event) {
        String name = text(event.key());
        boolean inject = event.f().equals("inject");
        if (inject && event.type() == Type.INVOKE) {
            String action =
                    event.value() instanceof Value.Seq(List<Value> words) && !words.isEmpty()
                            ? text(words.getFirst())
                            : "";
            faults.put(name, new Fault(name, action));
        } else if (inject ? event.type() == Type.FAIL : event.type() == Type.OK) {
            faults.remove(name);
        }
    }

    private static String text(Value value) {
        return value instanceof Value.Text(String text) ? text : value.toString();
    }

    List<Fault> faults() {
        return List.copyOf(faults.values());
    }

    /** Returns null if no request ended in the last five seconds. */
    @Nullable Traffic traffic() {
        if (recent.isEmpty()) {
            return null;
        }
        long silentNanos = System.nanoTime() - newestAtNanos;
        return Traffic.of(List.copyOf(recent), recent.getLast().timeNanos() + silentNanos);
    }
}
