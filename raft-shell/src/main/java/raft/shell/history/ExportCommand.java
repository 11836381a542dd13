package raft.shell.history;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryIndex;
import raft.harness.explain.report.PerfettoExport;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** {@code history export}: a history for other tools. */
@Command(
        name = "export",
        mixinStandardHelpOptions = true,
        description = "Export a history, or part of it, for other tools",
        footer = {
            "If a request or its answer matches the filters, both are exported.",
            "Formats:",
            "  jsonl       this lab's own format",
            "  edn         Jepsen's history.edn (Knossos, Elle)",
            "  jepsen-log  Jepsen's log lines",
            "  porcupine   a JSON list of operations",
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
        PERFETTO;

        boolean isJson() {
            return this != EDN && this != JEPSEN_LOG;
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
    protected void write(HistoryIndex history, int[] events, Writer out) throws IOException {
        switch (format) {
            case JSONL -> throughFile(HistoryFormat.JSON_LINES, history, events, out);
            case EDN -> throughFile(HistoryFormat.EDN, history, events, out);
            case JEPSEN_LOG -> throughFile(HistoryFormat.JEPSEN_LOG, history, events, out);
            case PORCUPINE -> throughFile(HistoryFormat.OPERATIONS_JSON, history, events, out);
            case PERFETTO -> PerfettoExport.chromeTrace(history, events, out);
        }
    }

    private static void throughFile(
            HistoryFormat format, HistoryIndex history, int[] events, Writer out)
            throws IOException {
        List<HistoryEvent> chosen = new ArrayList<>(events.length);
        for (int number : events) {
            chosen.add(history.event(number));
        }
        Path temporary = Files.createTempFile("raft-export", "");
        try {
            HistoryFormat.write(temporary, format, new History(history.header(), chosen));
            try (var in = Files.newBufferedReader(temporary)) {
                in.transferTo(out);
            }
        } finally {
            Files.delete(temporary);
        }
    }
}
