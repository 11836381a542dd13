package raft.harness.explain.earlier;

import raft.harness.faults.FaultEffect;
import raft.harness.faults.FaultEffect.Sort;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Link;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the effect of a fault in its words, such as "cut [n1->n2]" or "kill [n1, n3]". An older run
 * has nothing else, and neither has a history without its run.
 */
public final class OlderActions {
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

    private OlderActions() {}

    /** Returns the action's effect. The action of another tool affects no known node or link. */
    public static FaultEffect effect(String kind, String action) {
        Matcher hold = HOLD.matcher(action);
        if (hold.matches()) {
            return FaultEffect.onNodes(
                    action,
                    HOLDS.getOrDefault(hold.group(1), Sort.OTHER),
                    List.of(hold.group(2).split(", ")));
        }
        Matcher removal = REMOVAL.matcher(action);
        if (removal.matches()) {
            return FaultEffect.removing(
                    action, Objects.requireNonNullElse(removal.group(1), ""), removal.group(2));
        }
        Matcher listed = ON_NODES.matcher(action);
        if (kind.startsWith(FaultKind.Family.DISK.label()) && listed.find()) {
            return FaultEffect.onDisks(action, List.of(listed.group(1).split(", ")));
        }
        List<Link> links = links(action);
        return FaultEffect.onLinks(
                action, action.startsWith("cut [") ? Sort.CUT : Sort.OTHER, links);
    }

    /** Returns the links in a text such as "n1->n2, n1->n3". */
    private static List<Link> links(String text) {
        return LINK.matcher(text)
                .results()
                .map(link -> new Link(link.group(1), link.group(2)))
                .toList();
    }
}
