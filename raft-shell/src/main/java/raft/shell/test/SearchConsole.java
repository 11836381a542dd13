package raft.shell.test;

import com.google.common.base.Suppliers;

import picocli.CommandLine;

import raft.harness.search.CampaignFolder;
import raft.harness.search.Finding;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.subject.Subject;
import raft.shell.command.Home;
import raft.shell.command.OwnPrograms;
import raft.shell.command.ProgressLine;
import raft.shell.command.Trust;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Prints a search while it runs. */
final class SearchConsole implements SearchListener, AutoCloseable {
    private static final long PROGRESS_NANOS = 5_000_000_000L;
    private static final Supplier<String> COMMIT = Suppliers.memoize(Home::commit);

    private final CommandLine command;
    private final BooleanSupplier stopped;
    private final ProgressLine progress;
    private final boolean printsFindings;
    private long nextProgressNanos = System.nanoTime();

    SearchConsole(CommandLine command, BooleanSupplier stopped, boolean printsFindings) {
        this.command = command;
        this.stopped = stopped;
        this.printsFindings = printsFindings;
        this.progress = ProgressLine.onStandardError(command.getErr(), "");
    }

    /** Returns the default options, and notes that the user has asked to test these nodes. */
    static SearchOptions options(Subject subject, Path root) {
        OwnPrograms.ofUser().add(subject.choice().simulatedNodes());
        SearchOptions options = new SearchOptions(root);
        options.labVersion = OneTest.VERSION.get();
        options.labCommit = COMMIT.get();
        return options;
    }

    @Override
    public synchronized void tell(String line) {
        progress.clear();
        SearchReport.say(command.getErr(), "", line);
    }

    @Override
    public void progress(String line) {
        if (System.nanoTime() - nextProgressNanos >= 0) {
            nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
            progress.show(line, SearchReport.columns());
        }
    }

    @Override
    public void found(Finding finding) {
        if (printsFindings) {
            progress.clear();
            SearchReport.print(finding, command);
        }
    }

    @Override
    public synchronized void print(String line) {
        progress.clear();
        SimOutput.print(command.getOut(), line);
    }

    @Override
    public void failed(CampaignFolder.Failure failure) {
        if (printsFindings) {
            SearchReport.lines(failure, COMMIT.get(), Runtime.version().toString())
                    .forEach(this::print);
        }
    }

    @Override
    public boolean trusts(Path file) {
        return Trust.ofUser().problem(file).isEmpty();
    }

    @Override
    public boolean isStopped() {
        return stopped.getAsBoolean();
    }

    @Override
    public void close() {
        progress.close();
    }
}
