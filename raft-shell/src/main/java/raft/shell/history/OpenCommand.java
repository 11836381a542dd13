package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.harness.explain.report.ReportPage;
import raft.harness.search.SearchPage;
import raft.harness.search.nightly.SavedNight;
import raft.harness.support.files.FileTools;
import raft.harness.support.os.OperatingSystem;
import raft.shell.command.DurationOption;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;

/** {@code history open}: a run's report. */
@Command(
        name = "open",
        mixinStandardHelpOptions = true,
        description = "Write a run's report and open it in a browser",
        footer = {"Example: raft history open latest"})
final class OpenCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "RUN",
            defaultValue = "latest",
            description = "a recorded run, search or nightly run (default: latest)")
    private String run = "latest";

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "start the report at this time; useful for very long runs")
    private Duration since = Duration.ZERO;

    @Option(
            names = "--until",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "end the report at this time in the run")
    private @Nullable Duration until;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "file to write (default: report.html in the run's folder)")
    private @Nullable Path file;

    @Option(names = "--no-browser", description = "only write the report")
    private boolean noBrowser;

    @Mixin private Histories histories = new Histories();

    @Override
    public Integer call() throws IOException, InterruptedException {
        SavedNight night = SavedNight.find(histories.root(), run);
        Path search = night == null ? histories.runs().findSearch(run) : null;
        Path target =
                night != null
                        ? writePage(night)
                        : search != null ? writePage(search) : writeReport();

        Path shown = target.toAbsolutePath().normalize();
        if (histories.json()) {
            histories
                    .out()
                    .println(
                            JsonMapper.shared()
                                    .writeValueAsString(Map.of("page", shown.toString())));
        } else {
            histories.out().println(shown);
            if (!noBrowser && !browse(shown)) {
                histories.err().println("open it in a browser, or run './raft serve'");
            }
        }
        return 0;
    }

    private Path writePage(Path search) throws IOException {
        Path target = file == null ? search.resolve("index.html") : file;
        return write(
                target, SearchPage.html(search, target.toAbsolutePath().resolveSibling(""), ""));
    }

    private Path writePage(SavedNight night) throws IOException {
        Path target = file == null ? night.page() : file;
        return write(target, night.html(target.toAbsolutePath().resolveSibling("")));
    }

    private static Path write(Path target, String html) throws IOException {
        try {
            return FileTools.writeText(target, html);
        } catch (IOException e) {
            throw Histories.cannotWrite(target, e);
        }
    }

    private Path writeReport() throws IOException {
        Path folder = histories.find(run);
        if (!Files.isDirectory(folder)) {
            throw histories.usage(
                    folder
                            + " is a file, not a run; run './raft history import "
                            + folder
                            + "' first");
        }
        if (until != null && since.compareTo(until) >= 0) {
            throw histories.usage("--since must be before --until");
        }
        Path target = file == null ? folder.resolve(ReportPage.FILE) : file;
        try {
            ReportPage.write(
                    folder,
                    target,
                    since.toNanos(),
                    until == null ? Long.MAX_VALUE : until.toNanos());
        } catch (IOException e) {
            throw Histories.cannotWrite(target, e);
        }
        return target;
    }

    /** Opens the page on the desktop. Returns false if that is not possible. */
    private static boolean browse(Path page) throws InterruptedException {
        boolean desktop =
                System.getenv("DISPLAY") != null || System.getenv("WAYLAND_DISPLAY") != null;
        OperatingSystem system = OperatingSystem.current();
        if (!desktop && system.isLinux()) {
            return false;
        }
        try {
            return new ProcessBuilder(system.opener(), page.toString())
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
