package raft.harness.run;

import raft.harness.cluster.Transition;
import raft.harness.explain.earlier.OlderTransitions;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Saves the state transitions of all nodes in {@value #FILE}, one JSON line each. */
public final class TransitionFile implements Closeable {
    public static final String FILE = "raft.jsonl";

    private final BufferedWriter out;
    private boolean begun;

    public TransitionFile(Path runFolder) throws IOException {
        this.out = FileTools.newWriter(runFolder.resolve(FILE));
    }

    /** Returns a run's transitions, or an empty list if it recorded none. */
    static List<Transition> read(Path runFolder) throws IOException {
        Path file = runFolder.resolve(FILE);
        List<Transition> changes = new ArrayList<>();
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                changes.add(parse(line));
            }
        }
        return changes;
    }

    /** Reads one line of the file, which may be from an earlier release. */
    public static Transition parse(String line) {
        ObjectNode json = JsonMapper.shared().readValue(line, ObjectNode.class);
        OlderTransitions.upgrade(json);
        return new Transition(
                json.path("node").asString(""),
                json.path("number").asLong(0),
                json.path("millis").asLong(0),
                json.path("topic").asString(""),
                json.path("term").asLong(0),
                json.path("value").asString(""),
                json.path("words").asString(""),
                json.path("before").asString(""),
                json.path("after").asString(""),
                json.path("cause").asString(""));
    }

    public void write(Transition change) throws IOException {
        String line = JsonMapper.shared().writeValueAsString(change);
        out.write(begun ? line : FileFormat.TRANSITION_LINES.stampedLine(line));
        begun = true;
        out.write('\n');
    }

    /** Makes the changes visible to a process that follows the run. */
    void flush() throws IOException {
        out.flush();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
