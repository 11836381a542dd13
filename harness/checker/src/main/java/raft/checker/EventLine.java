package raft.checker;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.Locale;

/**
 * Formats an event for people. The line starts with the event's number, which explanations refer
 * to.
 */
public final class EventLine {
    private EventLine() {}

    /** Returns one line without a line break. */
    public static String of(HistoryEvent event) {
        boolean asksNothing =
                event.type() == HistoryEvent.Type.INVOKE && event.value() instanceof Value.Nil;
        return String.format(
                        Locale.ROOT,
                        "%8d %12.3f ms  process %-5d %-6s %-8s %s %s%s",
                        event.index(),
                        event.timeNanos() / 1e6,
                        event.process(),
                        event.type().name().toLowerCase(Locale.ROOT),
                        Value.shortened(event.f()),
                        event.key() instanceof Value.Nil ? "" : "key " + Value.shown(event.key()),
                        asksNothing ? "" : event.shownValue(),
                        event.isImplied()
                                ? "  (not recorded)"
                                : event.node() == null
                                        ? ""
                                        : "  at " + Value.shortened(event.node()))
                .stripTrailing();
    }
}
