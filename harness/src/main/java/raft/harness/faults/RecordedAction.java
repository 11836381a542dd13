package raft.harness.faults;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultEffect.Sort;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the action of a fault from a history, which has it only as text: "cut [n1->n2]" or "kill
 * [n1, n3]". So these texts of {@link FaultAction} are part of the history's format.
 */
public final class RecordedAction {
    private static final Pattern LINK = Pattern.compile("([^\\s,\\[]+)->([^\\s,\\]]+)");
    private static final Pattern HOLD =
            Pattern.compile("(kill|stop|pause|power loss on|restart) \\[([^\\]>]*)\\].*");
    private static final Map<String, Sort> HOLDS =
            Map.of(
                    "kill",
                    Sort.KILL,
                    "stop",
                    Sort.STOP,
                    "pause",
                    Sort.PAUSE,
                    "power loss on",
                    Sort.POWER_LOSS,
                    "restart",
                    Sort.RESTART);

    private static final Pattern REMOVAL =
            Pattern.compile("(?:ask (\\S+) to )?(?:remove|replace) (\\S+)");
    private static final Pattern ON_NODES = Pattern.compile("\\[([^\\]>]*)\\]");

    /**
     * A request to remove a member.
     *
     * @param via the node that was asked, or "" if the action does not name it
     */
    public record Removal(String via, String node) {}

    private RecordedAction() {}

    /** Returns null unless the action removes a member. */
    public static @Nullable Removal removal(String action) {
        Matcher removal = REMOVAL.matcher(action);
        return removal.matches()
                ? new Removal(Objects.requireNonNullElse(removal.group(1), ""), removal.group(2))
                : null;
    }

    /** Returns the nodes that an action lists; none if it lists links. */
    public static List<String> nodes(String action) {
        Matcher listed = ON_NODES.matcher(action);
        return listed.find() ? List.of(listed.group(1).split(", ")) : List.of();
    }

    /** Returns the action's effect. The action of another tool affects no known node or link. */
    public static FaultEffect effect(String action) {
        Matcher hold = HOLD.matcher(action);
        if (hold.matches()) {
            return FaultEffect.onNodes(
                    action,
                    HOLDS.getOrDefault(hold.group(1), Sort.OTHER),
                    List.of(hold.group(2).split(", ")));
        }
        List<Link> links = links(action);
        return FaultEffect.onLinks(
                action, action.startsWith("cut [") ? Sort.CUT : Sort.OTHER, links);
    }

    /** Returns the links in a text such as "n1->n2, n1->n3". */
    static List<Link> links(String text) {
        return LINK.matcher(text)
                .results()
                .map(link -> new Link(link.group(1), link.group(2)))
                .toList();
    }
}
