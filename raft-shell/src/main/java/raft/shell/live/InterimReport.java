package raft.shell.live;

import com.google.common.html.HtmlEscapers;

import raft.checker.history.TemporaryFiles;
import raft.harness.explain.report.ReportPage;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.Scrubber;
import raft.harness.virtual.sim.travel.Travel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes the report of a cluster that is still up.
 *
 * <p>The page is made from a copy of the run's files. Secrets cannot be masked in a file that a
 * node still writes, and the past of a simulation may change until the session ends.
 */
public final class InterimReport {
    /** The records of a run have these endings. Other files are the nodes' own data. */
    private static final List<String> ENDINGS = List.of(".json", ".jsonl", ".log");

    private InterimReport() {}

    /** Returns the page's file. */
    public static Path write(LiveCluster up, Session session)
            throws IOException, InterruptedException {
        Path run = up.shownRun();
        if (!run.equals(up.folder())) {
            return ReportPage.write(run);
        }
        Path root = TemporaryFiles.folder("raft-report");
        try {
            // The page is named after the last two parts of its folder.
            Path copy = root.resolve(run.subpath(run.getNameCount() - 2, run.getNameCount()));
            if (up.isSimulated()) {
                var _ = up.travel(travel -> copySimulation(travel, run, copy, session));
            } else {
                up.saveTransitions();
                copyRecords(run, copy);
            }
            Scrubber.scrub(
                    copy, SavedRun.EXACT, session.secrets(), problem -> warn(session, problem));
            Path page = run.resolve(ReportPage.FILE);
            String html = ReportPage.html(copy, 0, Long.MAX_VALUE, "");
            FileTools.replace(page, html.replace(inCommands(copy), inCommands(run)));
            return page;
        } finally {
            FileTools.deleteTree(root);
        }
    }

    /** Returns a folder as the commands on the page name it. */
    private static String inCommands(Path folder) {
        return HtmlEscapers.htmlEscaper().escape(ShortPath.argument(folder));
    }

    /** Runs in the owner thread, so that the history and the nodes' files end at the same event. */
    private static Path copySimulation(Travel travel, Path run, Path copy, Session session) {
        try {
            copyRecords(run, copy);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the files of the run cannot be copied: " + e.getMessage(), e);
        }
        boolean isBroken = !travel.brokenRules().isEmpty();
        SimulationEnd.saveNodes(travel, copy, isBroken, problem -> warn(session, problem));
        return copy;
    }

    private static void warn(Session session, String problem) {
        session.announce(News.warning(problem));
    }

    private static void copyRecords(Path run, Path copy) throws IOException {
        List<Path> records;
        // The deepest records are in nodes/ID.
        try (Stream<Path> all = Files.walk(run, 3)) {
            records = all.filter(InterimReport::isRecord).toList();
        }
        for (Path file : records) {
            FileTools.copyTree(file, copy.resolve(run.relativize(file)));
        }
    }

    private static boolean isRecord(Path file) {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && ENDINGS.stream().anyMatch(file.toString()::endsWith);
    }
}
