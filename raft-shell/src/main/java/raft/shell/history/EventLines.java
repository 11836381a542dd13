package raft.shell.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryWriter;
import raft.checker.history.RunTime;
import raft.checker.history.Value;
import raft.harness.explain.query.ClientNames;

import java.util.Locale;

/** Writes the events and operations of a history, each on one line. */
final class EventLines {
    private final HistoryIndex history;
    private final ClientNames clients;

    EventLines(HistoryIndex history, ClientNames clients) {
        this.history = history;
        this.clients = clients;
    }

    /** Formats an event more compactly than {@code EventLine}, so that its error text fits. */
    String event(int position) {
        HistoryEvent event = history.event(position);
        boolean hasValue =
                event.type() != HistoryEvent.Type.INVOKE || !(event.value() instanceof Value.Nil);
        return String.format(
                        Locale.ROOT,
                        "%7d%s %7s %-6s %s%s%s",
                        event.index(),
                        time(event),
                        clients.nameOf(event.process()),
                        lower(event.type()),
                        request(event, hasValue ? event : null),
                        event.node() == null ? "" : " at " + event.node(),
                        error(event))
                .stripTrailing();
    }

    /** Returns the titles of the columns of {@link #operation}. */
    String operationTitles() {
        return "%7s%s %9s %6s %-7s %s"
                .formatted(
                        "event",
                        history.hasTimes() ? "%11s".formatted("began") : "",
                        "took",
                        "client",
                        "outcome",
                        "operation");
    }

    String operation(int invocation) {
        HistoryEvent asked = history.event(invocation);
        HistoryEvent ended = completion(invocation);
        HistoryEvent learnt = ended != null && ended.type() == HistoryEvent.Type.OK ? ended : null;
        HistoryEvent argument = asked.value() instanceof Value.Nil ? null : asked;
        return String.format(
                        Locale.ROOT,
                        "%7d%s %9s %6s %-7s %s%s%s",
                        asked.index(),
                        time(asked),
                        ended == null || !history.hasTimes() ? "-" : took(asked, ended),
                        clients.nameOf(asked.process()),
                        ended == null ? "open" : lower(ended.type()),
                        request(asked, learnt == null ? argument : learnt),
                        nodes(asked.node(), ended == null ? null : ended.node()),
                        ended == null ? "" : error(ended))
                .stripTrailing();
    }

    String operationAsJson(int invocation) {
        HistoryEvent asked = history.event(invocation);
        HistoryEvent ended = completion(invocation);
        return "{\"invoke\":%s,\"completion\":%s,\"client\":\"%s\"}"
                .formatted(
                        HistoryWriter.line(asked),
                        ended == null ? "null" : HistoryWriter.line(ended),
                        clients.nameOf(asked.process()));
    }

    private @Nullable HistoryEvent completion(int invocation) {
        int partner = history.partner(invocation);
        return partner < 0 ? null : history.event(partner);
    }

    /**
     * @param valued the event whose value is shown; null for none
     */
    private static String request(HistoryEvent event, @Nullable HistoryEvent valued) {
        return "%-7s%s%s"
                .formatted(
                        event.f(),
                        event.key() instanceof Value.Nil
                                ? ""
                                : " " + Value.plain(event.key()) + ":",
                        valued == null ? "" : " " + valued.shownValue());
    }

    /** A client may follow a redirect, so another node can answer. */
    private static String nodes(@Nullable String asked, @Nullable String answered) {
        if (asked == null || answered == null || asked.equals(answered)) {
            String node = asked == null ? answered : asked;
            return node == null ? "" : " at " + node;
        }
        return " at " + answered + " via " + asked;
    }

    private static String took(HistoryEvent asked, HistoryEvent ended) {
        return String.format(Locale.ROOT, "%.1f ms", (ended.timeNanos() - asked.timeNanos()) / 1e6);
    }

    private static String error(HistoryEvent event) {
        return event.error() == null ? "" : " (" + event.error() + ")";
    }

    private String time(HistoryEvent event) {
        return history.hasTimes() ? " %10s".formatted(RunTime.millis(event.timeNanos())) : "";
    }

    private static String lower(HistoryEvent.Type type) {
        return type.name().toLowerCase(Locale.ROOT);
    }
}
