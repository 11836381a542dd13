package raft.harness.run;

import raft.harness.support.files.OutputWatch;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Collects the nodes' lines for the triggers of a plan, from the first call on. */
final class NodeLogTail {
    /** If the nodes log more than this between two calls, their oldest lines are left out. */
    private static final int CHARS_MAX = 64 << 20;

    /** What a line costs in memory beside its text. */
    private static final int LINE_CHARS = 48;

    private final OutputWatch watch;
    private boolean isListening;

    // Guarded by this.
    private final Deque<String> lines = new ArrayDeque<>();
    private long chars;

    NodeLogTail(OutputWatch watch) {
        this.watch = watch;
    }

    /** Returns the complete lines that were written since the last call. */
    List<String> newLines() throws IOException {
        if (!isListening) {
            isListening = true;
            watch.add((_, _) -> (line, _) -> line.lines().forEach(this::add));
        }
        watch.catchUp();
        return take();
    }

    private synchronized void add(String line) {
        lines.addLast(line);
        chars += line.length() + LINE_CHARS;
        while (chars > CHARS_MAX) {
            chars -= lines.removeFirst().length() + LINE_CHARS;
        }
    }

    private synchronized List<String> take() {
        List<String> taken = List.copyOf(lines);
        lines.clear();
        chars = 0;
        return taken;
    }
}
