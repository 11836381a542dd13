package raft.harness.run;

import raft.harness.cluster.Transition;

import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Saves the state transitions of all nodes in {@value #FILE}, one JSON line each. */
public final class TransitionFile implements Closeable {
    static final String FILE = "raft.jsonl";

    private final BufferedWriter out;

    public TransitionFile(Path runFolder) throws IOException {
        this.out = Files.newBufferedWriter(runFolder.resolve(FILE));
    }

    /** Returns a run's transitions, or an empty list if it recorded none. */
    static List<Transition> read(Path runFolder) throws IOException {
        Path file = runFolder.resolve(FILE);
        List<Transition> changes = new ArrayList<>();
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                changes.add(JsonMapper.shared().readValue(line, Transition.class));
            }
        }
        return changes;
    }

    public void write(Transition change) throws IOException {
        out.write(JsonMapper.shared().writeValueAsString(change));
        out.write('\n');
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
