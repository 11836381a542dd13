package raft.harness.faults;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What an active fault does to single nodes and links.
 *
 * @param action the {@link FaultAction} in words, as the history records it
 */
public record FaultEffect(String action) {
    private static final Pattern LINK = Pattern.compile("([^\\s,\\[]+)->([^\\s,\\]]+)");
    private static final Pattern NODES = Pattern.compile("\\[([^\\]>]*)\\]");

    /** Whether the fault drops all messages from one node to another. */
    public boolean cuts(String from, String to) {
        return action.startsWith("cut [") && names(from, to);
    }

    /**
     * Whether the fault affects a link in another way than {@link #cuts}, for example with delays.
     */
    public boolean disturbs(String from, String to) {
        return !action.startsWith("cut [") && names(from, to);
    }

    private boolean names(String from, String to) {
        Matcher links = LINK.matcher(action);
        while (links.find()) {
            if (links.group(1).equals(from) && links.group(2).equals(to)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns "killed", "stopped" or "paused" if the action does that to the node, otherwise "".
     */
    public String holds(String node) {
        Matcher nodes = NODES.matcher(action);
        boolean named = nodes.find() && List.of(nodes.group(1).split(", ")).contains(node);
        return switch (named ? action.substring(0, action.indexOf(' ')) : "") {
            case "kill" -> "killed";
            case "stop" -> "stopped";
            case "pause" -> "paused";
            default -> "";
        };
    }
}
