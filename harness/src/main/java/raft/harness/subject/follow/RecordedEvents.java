package raft.harness.subject.follow;

import com.google.common.base.CharMatcher;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.why.FaultSpan;
import raft.harness.explain.why.ObservedRole;
import raft.harness.explain.why.RecordedFacts;
import raft.harness.explain.why.SentMessage;
import raft.harness.faults.FaultWords;
import raft.harness.virtual.sim.Steppable.Errand;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.Steppable.Sort;
import raft.harness.virtual.sim.travel.Moment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Puts all that a run has recorded into one order: operations, faults, messages, roles and output.
 */
final class RecordedEvents {
    private final List<Moment> unsorted = new ArrayList<>();

    private RecordedEvents() {}

    /** Leaves out what happened before the workload began. */
    static List<Moment> of(RecordedFacts facts, ClientNames clients) {
        RecordedEvents events = new RecordedEvents();
        facts.output()
                .forEach(line ->
                        events.add(
                                line.nanos(),
                                Sort.OTHER,
                                line.node(),
                                null,
                                line.node() + " prints: " + line.text()));
        facts.messages().forEach(events::addMessage);
        facts.roles().forEach(events::addRoles);
        facts.faults().forEach(events::addFault);
        facts.events().stream()
                .filter(event -> event.process() != HistoryEvent.NEMESIS)
                .forEach(event -> events.addOperation(event, clients));
        return events.numbered();
    }

    private void add(
            long nanos,
            Sort sort,
            @Nullable String node,
            @Nullable String from,
            String what,
            Moment.Change... changes) {
        if (nanos >= 0) {
            String harmless = CharMatcher.javaIsoControl().replaceFrom(what, ' ');
            unsorted.add(
                    new Moment(
                            0,
                            new Occurrence(
                                    0,
                                    nanos,
                                    sort,
                                    node,
                                    from,
                                    0,
                                    harmless,
                                    "",
                                    Errand.OTHER,
                                    null),
                            List.of(changes)));
        }
    }

    private void addMessage(SentMessage sent) {
        String link = sent.from() + " -> " + sent.to() + " ";
        boolean isLost = sent.arrivedNanos() == SentMessage.LOST;
        add(
                sent.nanos(),
                Sort.MESSAGE,
                sent.to(),
                sent.from(),
                link
                        + sent.words()
                        + (isLost
                                ? " (no arrival was recorded)"
                                : sent.arrivedNanos() > sent.nanos() ? " (held back)" : ""));
        if (!isLost && sent.arrivedNanos() > sent.nanos()) {
            add(
                    sent.arrivedNanos(),
                    Sort.MESSAGE,
                    sent.to(),
                    sent.from(),
                    link + sent.words() + " (released)");
        }
    }

    private void addRoles(String node, List<ObservedRole> roles) {
        String before = "none";
        for (ObservedRole role : roles) {
            if (!role.role().isEmpty() && !role.role().equals(before)) {
                String words =
                        node
                                + " is seen as "
                                + role.role()
                                + (role.term() > 0 ? " in term " + role.term() : "");
                add(
                        role.micros() * 1_000,
                        Sort.OTHER,
                        node,
                        null,
                        words,
                        new Moment.Change(node, "role", before, role.role()));
                before = role.role();
            }
        }
    }

    private void addFault(FaultSpan fault) {
        if (!fault.status().equals("skipped")) {
            add(
                    fault.askedNanos(),
                    Sort.FAULT,
                    null,
                    null,
                    fault.name() + " begins: " + FaultWords.action(fault.effect()));
            add(fault.healAskedNanos(), Sort.FAULT, null, null, fault.name() + " ends");
        }
    }

    private void addOperation(HistoryEvent event, ClientNames clients) {
        String words =
                "client %s: %s %s, key %s, value %s"
                        .formatted(
                                clients.nameOf(event.process()),
                                event.type().name().toLowerCase(Locale.ROOT),
                                event.f(),
                                Value.plain(event.key()),
                                Value.plain(event.value()));
        add(
                event.timeNanos(),
                Sort.CLIENT,
                event.node(),
                null,
                words
                        + (event.node() == null ? "" : ", at " + event.node())
                        + (event.error() == null ? "" : " (" + event.error() + ")"));
    }

    private List<Moment> numbered() {
        unsorted.sort(Comparator.comparingLong(moment -> moment.occurrence().timeNanos()));
        List<Moment> moments = new ArrayList<>();
        unsorted.forEach(one ->
                moments.add(new Moment(moments.size() + 1L, one.occurrence(), one.changes())));
        return moments;
    }
}
