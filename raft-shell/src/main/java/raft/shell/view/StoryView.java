package raft.shell.view;

import raft.checker.history.RunTime;
import raft.harness.virtual.sim.travel.Story;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Shows a {@link Story} (how an event came about). Each step has its time and event number. */
public final class StoryView {
    private StoryView() {}

    public static List<String> lines(List<Story.Line> story, int width) {
        List<String> lines = new ArrayList<>();
        for (Story.Line line : story) {
            String when =
                    String.format(
                            Locale.ROOT,
                            "%11s  #%-6d ",
                            RunTime.millis(line.moment().occurrence().timeNanos()),
                            line.moment().number());
            lines.addAll(TextLines.beside(when, line.words(), width));
        }
        return lines;
    }
}
