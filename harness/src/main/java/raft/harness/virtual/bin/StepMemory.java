package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Remembers the answers of a program, so that the user can go back in time without running the
 * program again.
 *
 * <p>Going back creates a new cluster, which replays the run. As long as a node receives the same
 * input lines as before, it gives the remembered answers. When a line differs or no answer is left,
 * a real process takes over. A process of an earlier cluster is reused if it has handled exactly
 * the replayed lines. Otherwise a new process starts and first receives those lines. If it answers
 * them differently, its next answer is that problem.
 */
final class StepMemory {
    private enum Kind {
        START,
        LINE,
        KILL,
        KILL_AT_SAVE,
        LOSE_UNSYNCED,
        TERMINATE
    }

    private record Entry(Kind kind, String line, StepNode.Answer answer) {}

    /** The process of a closed cluster, and the last entry that it has handled. */
    private record Parked(StepNode process, Entry last) {}

    private static final StepNode.Answer DONE = new StepNode.Answer(List.of(), "");
    private static final StepNode.Answer IGNORED = new StepNode.Answer(List.of(), "ignored");

    // Guarded by this, including the contents of the lists.
    private final Map<String, List<Entry>> newest = new HashMap<>();
    private final Map<String, Parked> parked = new HashMap<>();
    private int openCount;

    /**
     * Returns a node for a new cluster.
     *
     * @param processes creates a process with an empty disk
     */
    synchronized StepNode node(String name, Supplier<StepNode> processes) {
        openCount++;
        return new Remembered(name, processes, newest.getOrDefault(name, List.of()));
    }

    private final class Remembered implements StepNode {
        private final String name;
        private final Supplier<StepNode> processes;

        /**
         * Lines and answers of this node. The entries at index {@link #at} and later come from an
         * earlier cluster.
         */
        private final List<Entry> entries;

        private int at;
        private @Nullable StepNode process;

        /** Set if {@link #process} is in another state than the remembered answers say. */
        private @Nullable Answer difference;

        Remembered(String name, Supplier<StepNode> processes, List<Entry> known) {
            this.name = name;
            this.processes = processes;
            this.entries = new ArrayList<>(known);
        }

        private Answer answer(Kind kind, String line) {
            synchronized (StepMemory.this) {
                if (at < entries.size()) {
                    Entry known = entries.get(at);
                    if (known.kind == kind && known.line.equals(line)) {
                        at++;
                        return known.answer;
                    }
                    entries.subList(at, entries.size()).clear();
                }
            }
            StepNode running = process();
            if (difference != null && (kind == Kind.START || kind == Kind.LINE)) {
                return difference;
            }
            Entry entry = new Entry(kind, line, perform(running, kind, line));
            synchronized (StepMemory.this) {
                entries.add(entry);
                at++;
                newest.put(name, entries);
            }
            return entry.answer;
        }

        /** Returns a process that has handled all entries. */
        private StepNode process() {
            StepNode running = process;
            if (running == null) {
                running = unpark();
                if (running == null) {
                    running = processes.get();
                    catchUp(running);
                }
                process = running;
            }
            return running;
        }

        private void catchUp(StepNode fresh) {
            int lineCount = 0;
            for (Entry entry : entries) {
                Answer again = perform(fresh, entry.kind, entry.line);
                if (entry.kind == Kind.START || entry.kind == Kind.LINE) {
                    lineCount++;
                    // A kill in the middle of a step can cut the answer off anywhere.
                    if (entry.answer.problem().isEmpty()) {
                        Answer compared =
                                Repeated.compared(lineCount, Repeated.text(entry.answer), again);
                        if (!compared.problem().isEmpty()) {
                            difference = compared;
                            return;
                        }
                    }
                }
            }
        }

        @SuppressWarnings("ReferenceEquality") // Equal entries may belong to different runs.
        private @Nullable StepNode unpark() {
            synchronized (StepMemory.this) {
                Parked waiting = parked.get(name);
                // Clusters share their entries. If the last entry is the same object, all earlier
                // ones are the same too.
                if (waiting == null || entries.isEmpty() || waiting.last != entries.getLast()) {
                    return null;
                }
                parked.remove(name);
                return waiting.process;
            }
        }

        private static Answer perform(StepNode process, Kind kind, String line) {
            return switch (kind) {
                case START -> process.start(line);
                case LINE -> process.step(line);
                case KILL -> {
                    process.kill();
                    yield DONE;
                }
                case KILL_AT_SAVE -> process.killAtSave(Integer.parseInt(line)) ? DONE : IGNORED;
                case LOSE_UNSYNCED -> process.loseUnsynced() ? DONE : IGNORED;
                case TERMINATE -> process.terminate() ? DONE : IGNORED;
            };
        }

        @Override
        public Answer start(String init) {
            return answer(Kind.START, init);
        }

        @Override
        public Answer step(String line) {
            return answer(Kind.LINE, line);
        }

        @Override
        public void kill() {
            Answer done = answer(Kind.KILL, "");
            assert done.messages().isEmpty();
        }

        @Override
        public boolean killAtSave(int changes) {
            return answer(Kind.KILL_AT_SAVE, Integer.toString(changes)).problem().isEmpty();
        }

        @Override
        public boolean loseUnsynced() {
            return answer(Kind.LOSE_UNSYNCED, "").problem().isEmpty();
        }

        @Override
        public boolean terminate() {
            return answer(Kind.TERMINATE, "").problem().isEmpty();
        }

        @Override
        public void close() {
            synchronized (StepMemory.this) {
                openCount--;
                StepNode running = process;
                if (running != null && difference != null) {
                    running.close();
                } else if (running != null) {
                    Parked before = parked.put(name, new Parked(running, entries.getLast()));
                    if (before != null) {
                        before.process.close();
                    }
                }
                if (openCount == 0) {
                    parked.values().forEach(each -> each.process.close());
                    parked.clear();
                }
            }
        }
    }
}
