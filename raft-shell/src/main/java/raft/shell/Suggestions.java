package raft.shell;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import raft.harness.support.text.Spelling;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Suggests what the user probably meant by an unknown command or option. */
final class Suggestions {
    private static final int MOST = 3;

    /**
     * Maps names that users know from elsewhere to ours. An option can map to several names,
     * separated by spaces; only those that the command has are suggested.
     */
    private static final Map<String, String> ELSEWHERE =
            Map.ofEntries(
                    Map.entry("explain", "why"),
                    Map.entry("sim run", "search"),
                    Map.entry("--from", "--since --seed"),
                    Map.entry("--limit", "--count"),
                    Map.entry("--out", "--file"),
                    Map.entry("--seconds", "--budget"),
                    Map.entry("--seeds", "--count"),
                    Map.entry("--time", "--time-limit"),
                    Map.entry("--to", "--until"),
                    Map.entry("set", "put"),
                    Map.entry("write", "put"),
                    Map.entry("read", "get"),
                    Map.entry("del", "delete"),
                    Map.entry("rm", "delete"),
                    Map.entry("ls", "get"),
                    Map.entry("push", "append"),
                    Map.entry("lock", "acquire"),
                    Map.entry("unlock", "release"),
                    Map.entry("leader", "status"),
                    Map.entry("nodes", "status"),
                    Map.entry("ps", "attach"),
                    Map.entry("crash", "kill"),
                    Map.entry("split", "partition"),
                    Map.entry("disconnect", "partition"),
                    Map.entry("netsplit", "partition"),
                    Map.entry("skew", "clock"),
                    Map.entry("drift", "clock"),
                    Map.entry("bump", "clock"),
                    Map.entry("strobe", "inject clock-strobe"),
                    Map.entry("freeze", "pause"),
                    Map.entry("suspend", "pause"),
                    Map.entry("latency", "packets delay"),
                    Map.entry("lag", "packets delay"),
                    Map.entry("corrupt", "disk or packets corrupt"),
                    Map.entry("unpause", "start"),
                    Map.entry("unfreeze", "start"),
                    Map.entry("revive", "start"),
                    Map.entry("reconnect", "heal"),
                    Map.entry("recover", "heal"),
                    Map.entry("fix", "heal"),
                    Map.entry("tours", "tour"),
                    Map.entry("runs", "history list"),
                    Map.entry("?", "help"));

    private Suggestions() {}

    /**
     * Returns up to {@link #MOST} subcommands or options that begin with the word or are spelled
     * similarly. The most similar one comes first.
     *
     * @param word the word that the user typed
     */
    static List<String> of(CommandSpec spec, String word) {
        List<String> names = new ArrayList<>();
        if (word.startsWith("-")) {
            for (OptionSpec option : spec.options()) {
                if (!option.hidden()) {
                    names.addAll(List.of(option.names()));
                }
            }
        } else {
            spec.subcommands()
                    .forEach((name, sub) -> {
                        if (!sub.getCommandSpec().usageMessage().hidden()) {
                            names.add(name);
                        }
                    });
        }
        if (word.equals("clear")) {
            // Do not suggest 'clean', which deletes containers.
            return List.of();
        }
        if (word.matches("-\\w")) {
            // Every one-letter option is one typo away from all the others.
            return names.stream().filter(word::equalsIgnoreCase).toList();
        }
        return Spelling.similar(word, names).stream().limit(MOST).toList();
    }

    /** Returns the error message for the first unmatched word. */
    static String unknown(CommandLine command, List<String> unmatched) {
        String word = unmatched.getFirst();
        String path = command.getCommandSpec().qualifiedName(" ");
        if (word.startsWith("-") && word.length() > 1) {
            return "'" + path + "' has no option '" + word + "'";
        }
        if (command.getSubcommands().isEmpty()) {
            return "unexpected argument '" + word + "' after '" + path + "'";
        }
        if (command.getParent() != null) {
            return "'" + path + "' has no command '" + word + "'";
        }
        return worksOnlyInShell(command, word)
                ? "'" + word + "' works inside the shell: run 'raft shell'"
                : "unknown command '" + word + "'";
    }

    /** Returns the question "Did you mean …?", or "" if nothing is similar. */
    static String line(CommandLine command, List<String> unmatched) {
        String word = unmatched.getFirst();
        List<String> meant = meant(command, word);
        if (meant.isEmpty()) {
            return "";
        }
        String first = meant.getFirst().split("[^a-z]", 2)[0];
        return "Did you mean "
                + String.join(" or ", meant)
                + "?"
                + (worksOnlyInShell(command, first)
                        ? " It works inside the shell: run 'raft shell'."
                        : "");
    }

    private static List<String> meant(CommandLine command, String word) {
        CommandSpec spec = command.getCommandSpec();
        boolean isOption = word.startsWith("-");
        boolean isRoot = command.getParent() == null;
        if (!isOption && isRoot && worksOnlyInShell(command, word)) {
            return List.of();
        }
        String known = ELSEWHERE.get(isOption || isRoot ? word : spec.name() + " " + word);
        if (known != null && !isOption) {
            return List.of(known);
        }
        if (known != null) {
            return Stream.of(known.split(" ", -1))
                    .filter(name -> spec.findOption(name) != null)
                    .toList();
        }
        List<String> near = of(spec, word);
        // The user may have typed "sim status" for the top-level command "status".
        return near.isEmpty()
                        && !command.getSubcommands().isEmpty()
                        && !isRoot
                        && (isAmong(Main.COMMANDS, word) || isAmong(Verbs.ALL, word))
                ? List.of(word)
                : near;
    }

    /** Returns whether a word is a verb of the shell, but not a command of {@code ./raft}. */
    private static boolean worksOnlyInShell(CommandLine command, String word) {
        return !command.getCommandSpec().root().name().equals(Verbs.PROMPT)
                && !isAmong(Main.COMMANDS, word)
                && isAmong(Verbs.ALL, word);
    }

    private static boolean isAmong(List<Class<?>> commands, String word) {
        return commands.stream().map(Main::name).anyMatch(word::equals);
    }
}
