package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryIndex;
import raft.harness.report.Exports;
import raft.shell.live.UsageException;

import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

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
final class ExportCommand implements Callable<Integer> {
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

    @Parameters(
            paramLabel = "RUN",
            defaultValue = "latest",
            description = "a recorded run (default: latest)")
    private String run = "latest";

    @Mixin private Histories histories = new Histories();

    @Mixin private FilterOptions filter = new FilterOptions();

    @Option(
            names = "--format",
            required = true,
            paramLabel = "FORMAT",
            description = "one of the formats below (required)")
    private Format format = Format.JSONL;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "file to write (default: standard output)")
    private @Nullable Path file;

    @Override
    public Integer call() throws IOException {
        if (histories.json() && file == null && !format.isJson()) {
            throw new UsageException(
                    "--format " + format + " is not JSON; add --file, or use --output text");
        }
        try (HistoryIndex history = histories.open(run)) {
            int[] events =
                    Exports.wholeOperations(
                            history, Exports.matching(history, filter.filter(histories)));
            if (file == null) {
                var out = new BufferedWriter(histories.out());
                write(history, events, out);
                out.flush();
            } else {
                toFile(history, events, file);
            }
        }
        return 0;
    }

    /** Writes to a new file first, so that an error never leaves half a history. */
    private void toFile(HistoryIndex history, int[] events, Path target) throws IOException {
        Path fresh = target.resolveSibling(target.getFileName() + ".new");
        try {
            try (Writer out = Files.newBufferedWriter(fresh, StandardCharsets.UTF_8)) {
                write(history, events, out);
            }
            Files.move(fresh, target, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            Files.deleteIfExists(fresh);
            throw Histories.cannotWrite(target, e);
        }
        if (histories.json()) {
            histories
                    .out()
                    .println(
                            JsonMapper.shared()
                                    .createObjectNode()
                                    .put("file", target.toString())
                                    .put("events", events.length));
        } else {
            histories.err().println(events.length + " events written to " + target);
        }
    }

    private void write(HistoryIndex history, int[] events, Writer out) throws IOException {
        switch (format) {
            case JSONL -> throughFile(HistoryFormat.JSON_LINES, history, events, out);
            case EDN -> throughFile(HistoryFormat.EDN, history, events, out);
            case JEPSEN_LOG -> throughFile(HistoryFormat.JEPSEN_LOG, history, events, out);
            case PORCUPINE -> throughFile(HistoryFormat.OPERATIONS_JSON, history, events, out);
            case PERFETTO -> Exports.chromeTrace(history, events, out);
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
