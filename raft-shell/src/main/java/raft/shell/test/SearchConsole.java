package raft.shell.test;

import com.google.common.base.Suppliers;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.search.Finding;
import raft.harness.search.SavedFinding;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.subject.Subject;
import raft.shell.command.Home;
import raft.shell.command.OutputForm;
import raft.shell.command.ProgressLine;
import raft.shell.command.ProjectFindings;
import raft.shell.command.Trust;
import raft.shell.view.TerminalSize;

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
    private final OutputForm form;
    private long nextProgressNanos = System.nanoTime();

    SearchConsole(CommandLine command, BooleanSupplier stopped, OutputForm form) {
        this.command = command;
        this.stopped = stopped;
        this.form = form;
        this.progress = ProgressLine.onStandardError(command.getErr(), "");
    }

    /** Returns the default options, and notes that the user has asked to test these nodes. */
    static SearchOptions.Builder options(Subject subject, Path root) {
        var options = new SearchOptions.Builder(root);
        options.context = OneTest.context(subject);
        options.labCommit = COMMIT.get();
        options.kept = ProjectFindings.read(root);
        return options;
    }

    @Override
    public synchronized void tell(String line) {
        progress.clear();
        SearchReport.say(command.getErr(), "", line);
    }

    @Override
    public void progress(String line) {
        progress(line, line);
    }

    @Override
    public void progress(String activity, String line) {
        if (System.nanoTime() - nextProgressNanos >= 0) {
            nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
            progress.show(activity, line, TerminalSize.columns());
        }
    }

    @Override
    public void found(SavedFinding saved, @Nullable Finding recorded) {
        if (form == OutputForm.TEXT) {
            progress.clear();
            FindingView.print(saved, recorded, command);
        }
    }

    @Override
    public synchronized void print(String line) {
        progress.clear();
        SearchReport.say(form == OutputForm.TEXT ? command.getOut() : command.getErr(), "", line);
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
