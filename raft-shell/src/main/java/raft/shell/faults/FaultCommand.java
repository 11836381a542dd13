package raft.shell.faults;

import org.jspecify.annotations.Nullable;

import raft.checker.history.RunTime;
import raft.harness.cluster.Guest;
import raft.harness.faults.EvidenceLines;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.FaultWords;
import raft.harness.faults.Link;
import raft.shell.command.Verb;
import raft.shell.live.FaultInForce;
import raft.shell.live.RecordedFault;
import raft.shell.live.UsageException;
import raft.shell.view.Paint;
import raft.shell.view.TextLines;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Injects and heals faults, and prints the evidence for their effect. */
public abstract class FaultCommand extends Verb {
    /** Returns how long the faults of this command last; null if until 'heal'. */
    protected @Nullable Duration duration() {
        return null;
    }

    /** Injects a predefined fault; its kind selects the nodes. */
    protected final int inject(String typed, FaultKind kind) throws InterruptedException {
        String leader = kind.target().needsLeader() ? leader() : null;
        return inject(typed, kind.label(), kind.resolve(cluster().nodes(), leader));
    }

    protected final int inject(String typed, String kind, FaultAction action)
            throws InterruptedException {
        FaultInForce fault = cluster().inject(typed, kind, action, duration());
        if (isJson()) {
            json(object(fault));
        } else {
            say(
                    "fault "
                            + fault.fault().id()
                            + ": "
                            + FaultWords.action(FaultEffect.of(action))
                            + doubt(fault.outcome()));
            evidence(fault, fault.outcome(), false);
            sayEnd(fault);
        }
        return fault.outcome().status() == Status.INSTALLED ? 0 : 2;
    }

    private void sayEnd(FaultInForce injected) {
        for (RecordedFault fault : cluster().activeFaults()) {
            Long dueNanos = fault.dueNanos();
            if (fault.id() == injected.fault().id() && dueNanos != null) {
                say(paint().dim("  it ends at " + RunTime.millis(dueNanos)));
            }
        }
    }

    protected final int heal(List<FaultInForce> faults) throws InterruptedException {
        int status = 0;
        for (FaultInForce fault : faults) {
            FaultOutcome outcome = cluster().heal(fault.fault());
            boolean gone = outcome.status() == Status.INSTALLED;
            if (isJson()) {
                json(object(new FaultInForce(fault.words(), fault.fault(), outcome)));
            } else {
                say(
                        "fault "
                                + fault.fault().id()
                                + (gone
                                        ? paint().good(" healed: ")
                                        : paint().unsure(" may still be active: "))
                                + fault.words());
                evidence(fault, outcome, true);
            }
            status = gone ? status : 2;
        }
        return status;
    }

    /** Returns the first word, and the next ones that name nodes. The last word never does. */
    protected final List<String> leadingNodes(String first, List<String> rest) {
        Stream<String> more = rest.stream().limit(rest.size() - 1L).takeWhile(this::beginsWithNode);
        return Stream.concat(Stream.of(first), more).toList();
    }

    /**
     * Returns the faults that this shell can heal.
     *
     * @throws UsageException if the active faults belong to another process
     */
    protected final List<FaultInForce> healable() {
        Guest.Host host = cluster().host();
        if (host != null && !cluster().activeFaults().isEmpty()) {
            throw new UsageException("this shell cannot heal faults: " + host.whyNoFaults());
        }
        return cluster().healable();
    }

    /** Returns the active faults of a node's process or disk that match {@code sort}. */
    protected final List<FaultInForce> active(String node, Predicate<FaultAction> sort) {
        return healable().stream()
                .filter(fault -> sort.test(fault.fault().action()))
                .filter(fault -> processes(fault.fault().action()).contains(node))
                .toList();
    }

    private static List<String> processes(FaultAction action) {
        return switch (action) {
            case FaultAction.Kill(List<String> nodes) -> nodes;
            case FaultAction.Stop(List<String> nodes) -> nodes;
            case FaultAction.Pause(List<String> nodes) -> nodes;
            case FaultAction.Disk disk -> disk.nodes();
            default -> List.of();
        };
    }

    protected final void evidence(FaultInForce fault, FaultOutcome outcome, boolean isHealed) {
        boolean isProvenCut =
                fault.fault().action() instanceof FaultAction.Cut
                        && outcome.status() == Status.INSTALLED;
        evidence(outcome.evidence(), isProvenCut, isHealed);
    }

    protected final void evidence(List<String> lines, boolean isProvenCut, boolean isHealed) {
        Paint paint = paint();
        // A firewall's proof lists all links, for each version of IP.
        boolean isFirewall = isProvenCut && lines.size() > 1;
        String proof =
                isHealed
                        ? "proven: test packets pass on every link that is not cut"
                        : "proven: test packets are dropped on the cut links, and pass on all"
                                + " others";
        for (String line : isFirewall ? List.of(proof) : EvidenceLines.brief(lines)) {
            say(TextLines.wrap("  ", line, width()).stream().map(paint::dim).toList());
        }
    }

    /** Says why a fault may have no effect; "" if the effect is proven. */
    protected final String doubt(FaultOutcome outcome) {
        return switch (outcome.status()) {
            case INSTALLED -> "";
            case SKIPPED -> paint().unsure(" (not possible here)");
            case INDETERMINATE -> paint().unsure(" (effect not proven)");
        };
    }

    protected static Map<String, Object> object(FaultInForce fault) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("fault", fault.fault().id());
        object.put("kind", fault.fault().kind());
        object.put("action", fault.fault().action().toString());
        object.put("status", fault.outcome().status().name().toLowerCase(Locale.ROOT));
        object.put("evidence", fault.outcome().evidence());
        return object;
    }

    protected static List<Link> links(List<String> from, List<String> to) {
        return from.stream()
                .flatMap(sender -> to.stream().map(receiver -> new Link(sender, receiver)))
                .toList();
    }

    protected static List<Link> both(List<String> one, List<String> other) {
        return Stream.concat(links(one, other).stream(), links(other, one).stream()).toList();
    }
}
