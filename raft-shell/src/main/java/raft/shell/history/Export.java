package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.report.PerfettoExport;

import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.Callable;

/** Selects the events of a run, and writes them to a file or to standard output. */
public abstract class Export implements Callable<Integer> {
    @Parameters(
            paramLabel = "RUN",
            defaultValue = "latest",
            description = "a recorded run (default: latest)")
    private String run = "latest";

    @Mixin Histories histories = new Histories();

    @Mixin private FilterOptions filter = new FilterOptions();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "file to write (default: standard output)")
    @Nullable Path file;

    @Override
    public Integer call() throws IOException {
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

    /** Says how much {@link #write} writes, for example "12 events". */
    protected String summary(Selection selection) {
        return selection.events().length + " events";
    }

    protected abstract void write(Selection selection, Writer out) throws IOException;
}
