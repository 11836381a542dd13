package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;
import raft.shell.command.DurationOption;

import java.time.Duration;
import java.util.Locale;

/** Selects events; an event must match all options that are given. */
final class FilterOptions {
    @Option(names = "--key", paramLabel = "KEY", description = "only this key")
    private @Nullable String key;

    @Option(
            names = "--process",
            paramLabel = "N|nemesis",
            description = "only this process; 'nemesis' selects the faults")
    private @Nullable String process;

    @Option(
            names = "--value",
            paramLabel = "VALUE",
            description = "only events whose value is VALUE, or a list that contains VALUE")
    private @Nullable String value;

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "only after this time in the run, for example 12.5s")
    private @Nullable Duration since;

    @Option(
            names = "--until",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "only before this time in the run")
    private @Nullable Duration until;

    @Option(
            names = "--type",
            paramLabel = "invoke|ok|fail|info",
            description =
                    "only events of this type; 'invoke' is a request, 'info' an unknown result")
    private HistoryEvent.@Nullable Type type;

    @Option(
            names = "--f",
            paramLabel = "OPERATION",
            description = "only this operation, for example read")
    private @Nullable String function;

    @Option(names = "--error", paramLabel = "TEXT", description = "only errors with this text")
    private @Nullable String error;

    @Option(
            names = "--node",
            paramLabel = "NODE",
            description = "only requests to and answers from this node")
    private @Nullable String node;

    /** Returns the filter. Throws a usage error if an option is invalid. */
    HistoryIndex.Filter filter(Histories histories) {
        Long number = null;
        if (process != null) {
            String word = process.toLowerCase(Locale.ROOT);
            if (word.equals("nemesis")) {
                number = HistoryEvent.NEMESIS;
            } else if (word.matches("\\d{1,18}")) {
                number = Long.parseLong(word);
            } else {
                throw histories.usage(
                        "--process must be a number or nemesis, got '" + process + "'");
            }
        }
        if (since != null && until != null && since.compareTo(until) >= 0) {
            throw histories.usage("--since must be before --until");
        }
        return new HistoryIndex.Filter(
                key,
                number,
                value,
                since == null ? 0 : since.toNanos(),
                until == null ? Long.MAX_VALUE : until.toNanos(),
                type,
                function,
                error,
                node);
    }
}
