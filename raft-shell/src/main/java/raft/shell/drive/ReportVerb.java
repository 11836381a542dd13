package raft.shell.drive;

import picocli.CommandLine.Command;

import raft.harness.explain.report.ShortPath;
import raft.shell.command.Verb;
import raft.shell.live.InterimReport;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** {@code report}: the page of the session so far. */
@Command(
        name = "report",
        description = "Write the report of the session so far, and print its path.",
        footer = {
            "",
            "The cluster keeps running. The report has no verdict until 'down' replaces it; 'check'"
                + " judges the answers so far. After 'attach', the report shows the run that you"
                + " joined.",
            "",
            "Example:  report"
        })
public final class ReportVerb extends Verb {
    @Override
    public Integer call() throws IOException, InterruptedException {
        Path page = InterimReport.write(cluster(), session());
        if (isJson()) {
            json(Map.of("page", page.toAbsolutePath().normalize().toString()));
        } else {
            say(ShortPath.of(page));
        }
        return 0;
    }
}
