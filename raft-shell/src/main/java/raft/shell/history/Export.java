package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.history.HistoryIndex;
import raft.harness.explain.report.PerfettoExport;

import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
            int[] events =
                    PerfettoExport.wholeOperations(
                            history, PerfettoExport.matching(history, filter.filter(histories)));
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

    /**
     * @param events the numbers of the events, in order; they form whole operations
     */
    protected abstract void write(HistoryIndex history, int[] events, Writer out)
            throws IOException;
}
