package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The part of the watch screen that depends on the user's key presses.
 *
 * @param chosen the node that the next key press acts on, or null if none is chosen
 * @param answer one line about the result of the last key press, or ""
 * @param panel text shown instead of the cluster until the next key press; empty for none
 */
record View(@Nullable String chosen, String answer, List<String> panel) {
    static final View START = new View(null, "", List.of());

    View {
        panel = List.copyOf(panel);
    }

    View withAnswer(String line) {
        return new View(chosen, line, List.of());
    }

    View withPanel(List<String> lines) {
        return new View(chosen, "", lines);
    }

    View withChosen(@Nullable String node) {
        return new View(node, "", List.of());
    }
}
