package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;

import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Records every message and when it arrives, one JSON line each. */
public final class MessageLog implements Closeable {
    public static final String FILE = "messages.jsonl";

    private final @Nullable BufferedWriter out;
    private boolean begun;

    /** Creates a log that keeps nothing. */
    public MessageLog() {
        this.out = null;
    }

    public MessageLog(Path folder) throws IOException {
        Files.createDirectories(folder);
        this.out = FileTools.newWriter(folder.resolve(FILE));
    }

    /**
     * Records a message when it is sent.
     *
     * @param message JSON with the sender ("src"), the receiver ("dest") and the content ("body")
     * @param arrivals arrival time of each copy in nanoseconds; none if the message is lost
     */
    public void sent(long nowNanos, String message, long... arrivals) {
        sent(nowNanos, message, List.of(), arrivals);
    }

    /** Records a message together with its meaning, if that is known. A batch has several. */
    public void sent(long nowNanos, String message, List<RaftFields> gists, long... arrivals) {
        if (out == null) {
            return;
        }
        StringBuilder line = new StringBuilder(message.length() + 60);
        line.append("{\"sent\":");
        millis(line, nowNanos);
        line.append(",\"arrives\":[");
        for (int i = 0; i < arrivals.length; i++) {
            line.append(i == 0 ? "" : ",");
            millis(line, arrivals[i]);
        }
        line.append("],\"message\":").append(message);
        if (!gists.isEmpty()) {
            line.append(",\"raft\":")
                    .append(JsonMapper.shared().writeValueAsString(gists.getFirst()));
        }
        if (gists.size() > 1) {
            line.append(",\"moreRaft\":")
                    .append(JsonMapper.shared().writeValueAsString(gists.subList(1, gists.size())));
        }
        line.append("}\n");
        try {
            out.write(
                    begun
                            ? line.toString()
                            : FileFormat.MESSAGE_LINES.stampedLine(line.toString()));
            begun = true;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(
                    "cannot record the messages; free some disk space, or choose another folder",
                    e);
        }
    }

    /**
     * Appends milliseconds with three decimals. String.format would be much slower, and every
     * message needs this.
     */
    private static void millis(StringBuilder line, long nanos) {
        long micros = nanos / 1_000;
        long fraction = micros % 1_000;
        line.append(micros / 1_000).append(fraction < 10 ? ".00" : fraction < 100 ? ".0" : ".");
        line.append(fraction);
    }

    @Override
    public void close() throws IOException {
        if (out != null) {
            out.close();
        }
    }
}
