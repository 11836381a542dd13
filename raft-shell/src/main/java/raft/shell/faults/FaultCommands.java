package raft.shell.faults;

import com.google.common.base.Splitter;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultWords;
import raft.harness.subject.follow.FollowedCluster;
import raft.shell.live.FaultInForce;
import raft.shell.live.UsageException;
import raft.shell.view.TextLines;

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
    public static final class Inject extends FaultCommand {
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
    public static class Heal extends FaultCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "FAULT",
                description = "numbers of faults, nodes, or kinds or families of faults")
        List<String> words = List.of();

        @Override
        public Integer call() throws InterruptedException {
            List<String> which = selectors(words);
            for (String one : which) {
                if (matching(cluster().faults(), List.of(one)).isEmpty()) {
                    throw new UsageException(
                            none(List.of(one)) + "; 'faults' lists the active ones");
                }
            }
            List<FaultInForce> faults = matching(cluster().faults(), which);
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

        private void sayRecorded(List<FaultSpan> active) {
            if (isJson()) {
                json(active);
            } else if (active.isEmpty()) {
                say(none(List.of()));
            } else {
                active.forEach(
                        fault ->
                                say(
                                        TextLines.wrap(
                                                "",
                                                fault.name()
                                                        + ": "
                                                        + FaultWords.action(fault.effect()),
                                                width())));
            }
        }

        @Override
        public Integer call() {
            FollowedCluster played = cluster().played();
            if (played != null) {
                sayRecorded(played.activeFaults());
                return 0;
            }
            List<String> which = selectors(words);
            List<FaultInForce> faults = matching(cluster().faults(), which);
            if (isJson()) {
                json(faults.stream().map(FaultCommand::object).toList());
                return 0;
            }
            if (faults.isEmpty()) {
                say(none(which));
            }
            for (FaultInForce fault : faults) {
                say(
                        "fault "
                                + fault.fault().id()
                                + ": "
                                + fault.words()
                                + ", since "
                                + seconds(fault.sinceNanos())
                                + doubt(fault.outcome()));
                if (which.isEmpty()) {
                    evidence(fault, fault.outcome(), false);
                } else {
                    fault.outcome().evidence().forEach(line -> say(paint().dim("  " + line)));
                }
            }
            return 0;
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
    private static List<FaultInForce> matching(List<FaultInForce> faults, List<String> which) {
        return faults.stream()
                .filter(
                        fault ->
                                which.isEmpty()
                                        || which.stream().anyMatch(one -> matches(fault, one)))
                .toList();
    }

    private static boolean matches(FaultInForce fault, String which) {
        if (which.matches("[0-9]+")) {
            return which.equals(Long.toString(fault.fault().id()));
        }
        Pattern word = Pattern.compile("\\b" + Pattern.quote(which) + "\\b");
        return fault.fault().kind().startsWith(which)
                || isOfFamily(fault, which)
                || word.matcher(fault.words()).find()
                || word.matcher(fault.fault().action().toString()).find();
    }

    private static boolean isOfFamily(FaultInForce fault, String family) {
        return Stream.of(FaultKind.values())
                .anyMatch(
                        kind ->
                                kind.label().equals(fault.fault().kind())
                                        && kind.family().label().equals(family));
    }
}
