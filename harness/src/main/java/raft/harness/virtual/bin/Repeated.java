package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Excerpt;
import raft.harness.clients.program.Message;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Checks that a program is deterministic: the same input lines must get the same answers. The first
 * run records the answers, the second run compares them.
 */
final class Repeated implements StepNode {
    /** Number of equal characters that are shown before a difference. */
    private static final int CONTEXT = 100;

    private final StepNode inner;
    private final List<String> answers;
    private final @Nullable AtomicBoolean differs;
    private int lineCount;

    /**
     * @param answers the answers of this node, one text for each line that it received
     * @param differs null in the first run; the second sets it at a difference
     */
    Repeated(StepNode inner, List<String> answers, @Nullable AtomicBoolean differs) {
        this.inner = inner;
        this.answers = answers;
        this.differs = differs;
    }

    @Override
    public Answer start(String init) {
        return seen(inner.start(init));
    }

    @Override
    public Answer step(String line) {
        return seen(inner.step(line));
    }

    private Answer seen(Answer answer) {
        String text = text(answer);
        lineCount++;
        if (differs == null) {
            answers.add(text);
            return answer;
        }
        if (lineCount > answers.size() || text.equals(answers.get(lineCount - 1))) {
            return answer;
        }
        differs.set(true);
        return compared(lineCount, answers.get(lineCount - 1), answer);
    }

    /** Returns the messages of an answer, one per line. */
    static String text(Answer answer) {
        return answer.messages().stream().map(Message::line).collect(Collectors.joining("\n"));
    }

    /** Returns the answer if it equals the earlier one, otherwise an answer that is a problem. */
    static Answer compared(int line, String before, Answer answer) {
        String text = text(answer);
        int difference = Arrays.mismatch(before.toCharArray(), text.toCharArray());
        return difference < 0
                ? answer
                : new Answer(
                        List.of(),
                        "answered line "
                                + line
                                + " differently the second time: a clock, its own random numbers,"
                                + " or the order of a hash map may be the cause. First: "
                                + around(difference, before)
                                + " Then: "
                                + around(difference, text));
    }

    /** Quotes an answer, starting shortly before the difference. */
    private static String around(int difference, String text) {
        int from = difference - CONTEXT;
        return from <= 0 ? Excerpt.of(text) : "…" + Excerpt.of(text.substring(from));
    }

    @Override
    public boolean killAtSave(int changes) {
        return inner.killAtSave(changes);
    }

    @Override
    public boolean loseUnsynced() {
        return inner.loseUnsynced();
    }

    @Override
    public void kill() {
        inner.kill();
    }

    @Override
    public boolean terminate() {
        return inner.terminate();
    }

    @Override
    public void close() {
        inner.close();
    }
}
