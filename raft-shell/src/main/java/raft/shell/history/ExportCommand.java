package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryIndex;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.report.PerfettoExport;
import raft.shell.live.UsageException;

import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Locale;
import java.util.concurrent.Callable;

/** {@code history export}: a history for other tools. */
@Command(
        name = "export",
        mixinStandardHelpOptions = true,
        description = "Export a history, or part of it, for other tools",
        footer = {
            FilterOptions.HELP,
            "If a request or its answer matches, both are exported. A partial export is",
            "marked, so 'check' does not blame the store for what is missing.",
            "Formats:",
            "  jsonl       this lab's own format",
            "  edn         Jepsen's history.edn (Knossos, Elle)",
            "  jepsen-log  Jepsen's log lines",
            "  porcupine   a JSON list of operations",
            "  csv         one row for each operation, for spreadsheets",
            "  perfetto    trace events for ui.perfetto.dev and chrome://tracing",
            "Example: raft history export latest --format edn --file history.edn"
        })
final class ExportCommand implements Callable<Integer> {
    /** The formats; their names on the command line have a "-" instead of a "_". */
    enum Format {
        JSONL,
        EDN,
        JEPSEN_LOG,
        PORCUPINE,
        CSV,
        PERFETTO;

        boolean isJson() {
            return this != EDN && this != JEPSEN_LOG && this != CSV;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Parameters(
            paramLabel = "RUN",
            defaultValue = "latest",
            description = "a recorded run (default: latest)")
    private String run = "latest";

    @Mixin private Histories histories = new Histories();

    @Mixin private FilterOptions filter = new FilterOptions();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "file to write (default: standard output)")
    private @Nullable Path file;

    @Option(
            names = "--format",
            required = true,
            paramLabel = "FORMAT",
            description = "one of the formats below (required)")
    private Format format = Format.JSONL;

    @Override
    public Integer call() throws IOException {
        if (histories.json() && file == null && !format.isJson()) {
            throw new UsageException(
                    "--format " + format + " is not JSON; add --file, or use --output text");
        }
        try (HistoryIndex history = histories.open(run)) {
            Selection selection = select(history);
            if (file == null) {
                var out = new BufferedWriter(histories.out());
                write(selection, out);
                out.flush();
            } else {
                toFile(selection, file);
            }
        }
        return 0;
    }

    private Selection select(HistoryIndex history) {
        ClientNames clients = histories.clients(run, history);
        HistoryIndex.Filter events = filter.filter(histories);
        BitSet matching = filter.matching(history, clients, events, histories);
        if (filter.selectsOperations()) {
            // --filter and --client choose among operations, which make sense only with the faults.
            PerfettoExport.matching(history, events).stream()
                    .filter(event -> history.process(event) == HistoryEvent.NEMESIS)
                    .forEach(matching::set);
        }
        return new Selection(history, PerfettoExport.wholeOperations(history, matching), clients);
    }

    private void toFile(Selection selection, Path target) throws IOException {
        if (Files.isDirectory(target)) {
            throw histories.usage("--file " + target + " is a folder; name a file in it");
        }
        if (Files.exists(target) && Files.isSameFile(target, Histories.file(histories.find(run)))) {
            throw histories.usage(
                    "--file " + target + " is the history that you export; choose another file");
        }
        try {
            ExportFile.write(target, out -> write(selection, out));
        } catch (IOException e) {
            throw Histories.cannotWrite(target, e);
        }
        int count = selection.events().length;
        if (histories.json()) {
            histories
                    .out()
                    .println(
                            JsonMapper.shared()
                                    .createObjectNode()
                                    .put("file", target.toString())
                                    .put("events", count));
        } else {
            histories.err().println(summary(selection) + " written to " + target);
        }
    }

    private String summary(Selection selection) {
        return format == Format.CSV
                ? selection.operations().count() + " operations"
                : selection.events().length + " events";
    }

    private void write(Selection selection, Writer out) throws IOException {
        switch (format) {
            case JSONL -> selection.export(HistoryFormat.JSON_LINES, out);
            case EDN -> selection.export(HistoryFormat.EDN, out);
            case JEPSEN_LOG -> selection.export(HistoryFormat.JEPSEN_LOG, out);
            case PORCUPINE -> selection.export(HistoryFormat.OPERATIONS_JSON, out);
            case CSV -> CsvExport.write(selection, out);
            case PERFETTO ->
                    PerfettoExport.chromeTrace(
                            selection.history(), selection.events(), selection.clients(), out);
        }
    }
}
