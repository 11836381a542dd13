package raft.harness.search;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Keeps what a search or a replay tells its user. It trusts all saved files. */
public final class Transcript implements SearchListener {
    public final List<String> lines = new CopyOnWriteArrayList<>();

    @Override
    public void tell(String line) {
        lines.add(line);
    }

    @Override
    public void print(String line) {
        lines.add(line);
    }

    @Override
    public boolean trusts(Path file) {
        return true;
    }

    /** Returns what it says about the failures of earlier searches. */
    public List<String> retries() {
        return lines.stream().filter(line -> line.startsWith("Saved failure")).toList();
    }
}
