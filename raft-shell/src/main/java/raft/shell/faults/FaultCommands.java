package raft.shell.faults;

import com.google.common.base.Splitter;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.FaultKind;
import raft.shell.live.FaultInForce;
import raft.shell.live.RecordedFault;
import raft.shell.live.UsageException;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Verbs that inject any fault by name, list active faults and heal them. */
public final class FaultCommands {
    private FaultCommands() {}

    @Command(
            name = "inject",
            description = "Inject one kind of fault; 'help faults' lists all kinds.",
            footer = {
                "",
                "Examples:",
                "  inject partition-majorities-ring",
                "  inject kill-minority"
            })
    public static final class Inject extends TimedFaultCommand {
        @Parameters(
                index = "0",
                paramLabel = "KIND",
                description =
                        "one kind of fault, such as kill-one; not a family such as kill, and not a"
                                + " name that 'help faults' marks with +")
        String name = "";

        @Override
        public Integer call() throws InterruptedException {
            if (!kinds().contains(name)) {
                throw new UsageException(
                        "'"
                                + name
                                + "' is not a kind of fault; name a single kind, such as"
                                + " kill-one ('help faults' lists all kinds)");
            }
            return inject("inject " + name, FaultKind.ofLabel(name));
        }
    }

    public static List<String> kinds() {
        return Stream.of(FaultKind.values()).map(FaultKind::label).toList();
    }

    @Command(
            name = "heal",
            description = "Heal all faults, or only the ones you name.",
            footer = {
                "",
                "Examples:",
                "  heal                 all faults",
                "  heal 3               fault 3 in the list of 'faults'",
                "  heal n2              all faults that involve n2",
                "  heal partition       all partitions"
            })
    public static final class Heal extends FaultCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "FAULT",
                description = "numbers of faults, nodes, or kinds or families of faults")
        List<String> words = List.of();

        @Override
        public Integer call() throws InterruptedException {
            List<String> which = selectors(words);
            List<FaultInForce> healable = healable();
            List<RecordedFault> active = cluster().activeFaults();
            for (String one : which) {
                if (matching(active, List.of(one)).isEmpty()) {
                    throw new UsageException(
                            none(List.of(one)) + "; 'faults' lists the active ones");
                }
            }
            List<Long> ids = matching(active, which).stream().map(RecordedFault::id).toList();
            // A plain 'heal' also waits for the faults that '--for' has begun to heal.
            List<FaultInForce> faults =
                    healable.stream()
                            .filter(fault -> which.isEmpty() || ids.contains(fault.fault().id()))
                            .toList();
            if (faults.isEmpty() && !isJson()) {
                say(none(which));
            }
            return heal(faults);
        }
    }

    @Command(
            name = "faults",
            description = "List active faults and the evidence that they took effect.",
            footer = {"", "Examples:", "  faults", "  faults 3         all evidence for fault 3"})
    public static final class Faults extends FaultCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "FAULT",
                description = "numbers of faults, nodes, or kinds or families of faults")
        List<String> words = List.of();

        @Override
        public Integer call() {
            List<String> which = selectors(words);
            List<RecordedFault> faults = matching(cluster().activeFaults(), which);
            if (isJson()) {
                json(faults.stream().map(Faults::fields).toList());
                return 0;
            }
            if (faults.isEmpty()) {
                say(none(which));
            }
            faults.forEach(fault -> show(fault, which.isEmpty()));
            return 0;
        }

        private void show(RecordedFault fault, boolean isBrief) {
            FaultSpan span = fault.span();
            say(TextLines.wrap("", fault.line(), width()));
            if (!fault.action().equals(fault.words())) {
                say(TextLines.wrap("  ", fault.action(), width()));
            }
            if (isBrief) {
                boolean isCut = fault.effect().sort() == FaultEffect.Sort.CUT;
                evidence(span.evidence(), isCut && span.isProven(), false);
            } else {
                span.evidence().forEach(line -> say(paint().dim("  " + line)));
            }
        }

        /** Returns the fields of 'history show', and those of the verb that injects a fault. */
        private static ObjectNode fields(RecordedFault fault) {
            ObjectNode object = JsonMapper.shared().createObjectNode();
            object.put("fault", fault.id()).put("kind", fault.span().kind());
            ObjectNode recorded = JsonMapper.shared().valueToTree(fault.span());
            object.setAll(recorded);
            return object.put("dueNanos", fault.dueNanos());
        }
    }

    /** Splits words at commas. Returns no word if the user means all faults. */
    private static List<String> selectors(List<String> words) {
        List<String> split =
                Splitter.on(',').omitEmptyStrings().splitToList(String.join(",", words));
        return split.equals(List.of("all")) ? List.of() : split;
    }

    private static String none(List<String> which) {
        return which.isEmpty()
                ? "no active faults"
                : "no active fault matches '" + String.join(" ", which) + "'";
    }

    /**
     * @param which numbers of faults, nodes, kinds or families; without any, all faults match
     */
    private static List<RecordedFault> matching(List<RecordedFault> faults, List<String> which) {
        return faults.stream()
                .filter(fault ->
                        which.isEmpty() || which.stream().anyMatch(one -> matches(fault, one)))
                .toList();
    }

    private static boolean matches(RecordedFault fault, String which) {
        if (which.matches("[0-9]+")) {
            return which.equals(Long.toString(fault.id()));
        }
        Pattern word = Pattern.compile("\\b" + Pattern.quote(which) + "\\b");
        return fault.span().kind().startsWith(which)
                || isOfFamily(fault, which)
                || word.matcher(fault.words()).find()
                || word.matcher(fault.span().action()).find();
    }

    private static boolean isOfFamily(RecordedFault fault, String family) {
        return Stream.of(FaultKind.values())
                .anyMatch(kind ->
                        kind.label().equals(fault.span().kind())
                                && kind.family().label().equals(family));
    }
}
