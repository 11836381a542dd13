package raft.shell.history;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import raft.checker.history.HistoryFormat;
import raft.harness.explain.report.PerfettoExport;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.io.Writer;
import java.util.Locale;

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
final class ExportCommand extends Export {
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
        return super.call();
    }

    @Override
    protected String summary(Selection selection) {
        return format == Format.CSV
                ? selection.operations().count() + " operations"
                : super.summary(selection);
    }

    @Override
    protected void write(Selection selection, Writer out) throws IOException {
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
