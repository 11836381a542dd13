package raft.shell.view;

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
                            "%9.3f s  #%-6d ",
                            line.moment().occurrence().timeNanos() / 1e9,
                            line.moment().number());
            lines.addAll(TextLines.beside(when, line.words(), width));
        }
        return lines;
    }
}
