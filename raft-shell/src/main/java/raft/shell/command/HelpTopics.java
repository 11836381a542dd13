package raft.shell.command;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import raft.harness.faults.FaultKind;
import raft.harness.faults.Recipe;
import raft.harness.workload.Workloads;
import raft.shell.live.UsageException;

import java.util.ArrayList;
import java.util.List;

/** Help texts that belong to no single command: the names of all workloads and faults. */
public final class HelpTopics {
    private static final int WIDTH = 80;

    private HelpTopics() {}

    /**
     * Returns the command that a user wants help for.
     *
     * @param words the command's full name, for example "history", "show"
     * @param kind "command" or "verb", for the error message
     * @param hint where to find all names
     */
    public static CommandLine command(
            CommandSpec spec, List<String> words, String kind, String hint) {
        CommandLine command = spec.root().commandLine();
        for (String word : words) {
            command = command.getSubcommands().get(word);
            if (command == null) {
                throw new UsageException("unknown " + kind + " '" + word + "'; " + hint);
            }
        }
        return command;
    }

    public static List<String> workloads() {
        List<String> lines = new ArrayList<>();
        lines.add("Workloads:");
        for (String name : Workloads.offered()) {
            lines.add(String.format("  %-20s%s", name, Workloads.words(name)));
        }
        lines.addAll(
                List.of(
                        "With --bin, choose register, cas-register, txn-list-append or echo.",
                        "",
                        "Settings, as in --workload counter:keys=1,hot=80:",
                        "  keys=N       number of keys in use at the same time",
                        "  per-key=N    requests per key before a new key takes its place",
                        "  writes=N     the same, but counts only writes (registers, transactions)",
                        "  repeat=on    some keys get only the values 0, 1 and 2 (registers)",
                        "  reads=N      some clients only read; the others read N % of the time",
                        "  hot=N        percentage of requests that go to the same key",
                        "  burst=MS     send at twice the rate for MS ms, then pause for MS ms",
                        "  deletes=N    percentage of writes that delete the key ('register' only)",
                        "  kb=N         every fifth value has N kilobytes ('register' only)",
                        "  length=N     most steps in a transaction (default: 4)",
                        "  isolation=L  what transactions must keep: strict-serializable"
                                + " (default),",
                        "               serializable, snapshot-isolation, read-committed, or one"
                                + " of",
                        "               their session levels in docs/transactions.md",
                        "  cas=off      only reads and writes (workload 'register' only)",
                        "  sessions=off do not deduplicate retried requests (workload 'retries'"
                                + " only)"));
        return lines;
    }

    public static List<String> faults() {
        List<String> lines = new ArrayList<>();
        lines.add("Faults: each family is on the left, and its kinds are on the right.");
        for (FaultKind.Family family : FaultKind.Family.values()) {
            StringBuilder line = new StringBuilder(String.format("  %-11s", family.label()));
            for (String name : names(family)) {
                if (line.length() + name.length() > WIDTH - 2) {
                    lines.add(line.toString());
                    line = new StringBuilder(" ".repeat(13));
                }
                line.append(' ').append(name);
            }
            lines.add(line.toString());
        }
        lines.add("  'test --faults' takes a list of kinds, presets or families, 'all' or 'none'.");
        lines.add("  'storm' is a random fault schedule for the whole run; use it alone.");
        lines.add(
                "  * marks a kind that runs only if you name it; naming its family is not enough");
        lines.add("  + marks a preset: a fixed sequence of faults");
        lines.add(
                "  ++ marks a preset that its family includes only with --bin; otherwise name it");
        return lines;
    }

    private static List<String> names(FaultKind.Family family) {
        List<String> names = new ArrayList<>();
        for (FaultKind kind : FaultKind.values()) {
            if (kind.family() == family) {
                names.add(kind.label() + (kind.byNameOnly() ? "*" : ""));
            }
        }
        Recipe.of(family)
                .forEach(recipe ->
                        names.add(recipe.label() + (recipe.isForPrograms() ? "++" : "+")));
        return names;
    }
}
