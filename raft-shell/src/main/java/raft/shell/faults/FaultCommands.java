package raft.shell.faults;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import raft.harness.faults.FaultKind;
import raft.shell.live.FaultInForce;
import raft.shell.live.UsageException;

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
                index = "0",
                arity = "0..1",
                paramLabel = "FAULT",
                description = "a fault's number, a node, or a kind or family of faults")
        String which = "";

        @Override
        public Integer call() throws InterruptedException {
            List<FaultInForce> faults = matching(cluster().faults(), which);
            if (faults.isEmpty() && !which.isEmpty()) {
                throw new UsageException(none(which) + "; 'faults' lists the active ones");
            }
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
                index = "0",
                arity = "0..1",
                paramLabel = "FAULT",
                description = "a fault's number, a node, or a kind or family of faults")
        String which = "";

        @Override
        public Integer call() {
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

    private static String none(String which) {
        return which.isEmpty() ? "no active faults" : "no active fault matches '" + which + "'";
    }

    /**
     * @param which a fault's number, a node, a kind or a family; "" matches all
     */
    private static List<FaultInForce> matching(List<FaultInForce> faults, String which) {
        Pattern word = Pattern.compile("\\b" + Pattern.quote(which) + "\\b");
        return faults.stream()
                .filter(
                        fault ->
                                which.matches("[0-9]+")
                                        ? which.equals(Long.toString(fault.fault().id()))
                                        : fault.fault().kind().startsWith(which)
                                                || isOfFamily(fault, which)
                                                || word.matcher(fault.words()).find()
                                                || word.matcher(fault.fault().action().toString())
                                                        .find())
                .toList();
    }

    private static boolean isOfFamily(FaultInForce fault, String family) {
        return Stream.of(FaultKind.values())
                .anyMatch(
                        kind ->
                                kind.label().equals(fault.fault().kind())
                                        && kind.family().label().equals(family));
    }
}
