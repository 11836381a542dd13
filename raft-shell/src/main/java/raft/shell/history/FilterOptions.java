package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.query.FilterException;
import raft.harness.explain.query.OperationFilter;
import raft.harness.explain.report.PerfettoExport;
import raft.shell.command.DurationOption;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Selects events; an event must match all options that are given. */
final class FilterOptions {
    /** The end of the help of each command that has these options. */
    static final String HELP =
            "Filter: client:3 key:5 op:read,write outcome:unknown node:n2 value:7%n"
                    + "  time:20s..25s took:500ms during:partition:2 error:timeout; not, or";

    @Option(
            names = "--filter",
            paramLabel = "TERMS",
            parameterConsumer = FilterParameter.class,
            description = "only the operations that match, as in the report's search field")
    private List<String> filters = new ArrayList<>();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            description = "only this client, with all its processes")
    private @Nullable String client;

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

    boolean hasFilter() {
        return !filters.isEmpty();
    }

    /** Returns whether an option selects whole operations, and not single events. */
    boolean selectsOperations() {
        return hasFilter() || client != null;
    }

    /**
     * Returns the positions of the matching events.
     *
     * @param events the {@link #filter}, perhaps for another range of time
     */
    BitSet matching(
            HistoryIndex history,
            ClientNames clients,
            HistoryIndex.Filter events,
            Histories histories) {
        BitSet matching = PerfettoExport.matching(history, events);
        List<String> all = new ArrayList<>(filters);
        if (client != null) {
            all.add("client:" + client);
        }
        for (String filter : all) {
            try {
                BitSet operations = OperationFilter.select(filter, history, clients);
                matching.and(withCompletions(history, operations));
            } catch (FilterException e) {
                throw histories.usage(String.valueOf(e.getMessage()));
            }
        }
        return matching;
    }

    private static BitSet withCompletions(HistoryIndex history, BitSet invocations) {
        BitSet events = (BitSet) invocations.clone();
        invocations.stream().map(history::partner).filter(i -> i >= 0).forEach(events::set);
        return events;
    }

    /** Says why the options for single events may have found nothing; empty if it is not known. */
    List<String> hints(HistoryIndex history, ClientNames clients) {
        List<String> terms = new ArrayList<>();
        Stream.ofNullable(function).forEach(name -> terms.add("op:" + name));
        Stream.ofNullable(node).forEach(name -> terms.add("node:" + name));
        Stream.ofNullable(key).forEach(name -> terms.add("key:\"" + name + "\""));
        List<String> hints = new ArrayList<>();
        for (String term : terms) {
            try {
                OperationFilter.select(term, history, clients);
            } catch (FilterException e) {
                hints.add(String.valueOf(e.getMessage()));
            }
        }
        if (process != null && process.matches("\\d{1,18}")) {
            hints.add(
                    "after an unknown outcome, a client continues as a new process; try --client "
                            + clients.nameOf(Long.parseLong(process)));
        }
        return hints;
    }

    /** Returns the options for single events. Throws a usage error if one is invalid. */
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
