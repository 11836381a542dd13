package raft.harness.search.nightly;

import raft.harness.explain.report.Markdown;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reports the results of the nightly tests to GitHub Actions: an annotation for each failure, and a
 * job summary.
 *
 * <p>GitHub shows only the first ten annotations of a step. So new failures come before those that
 * an earlier night already found.
 */
public final class GitHubActions {
    private GitHubActions() {}

    /**
     * Reports one night's results. Does nothing if this process does not run in GitHub Actions.
     *
     * @param environment the environment variables
     * @param root the folder of all runs
     * @param out receives the annotations; standard output and standard error both work
     * @throws IOException if the job summary cannot be written
     */
    public static void report(
            Map<String, String> environment, Path root, NightSummary summary, PrintWriter out)
            throws IOException {
        if (!"true".equals(environment.get("GITHUB_ACTIONS"))) {
            return;
        }
        Path night = root.resolve("nightly").resolve(summary.night());
        Map<FailureKey, List<NightRun>> failures =
                FailureKey.byFailure(NightFolder.at(night).done());
        summary.problems()
                .forEach(problem -> annotate(out, "Problem in the nightly tests", problem));
        failures.forEach((_, runs) ->
                annotate(
                        out,
                        title(runs),
                        runs.getFirst().why() + "\n" + runs.getFirst().explain()));
        out.flush();
        String file = environment.getOrDefault("GITHUB_STEP_SUMMARY", "");
        if (!file.isEmpty()) {
            FileTools.writeText(
                    Path.of(file),
                    markdown(summary, failures),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    private static String title(List<NightRun> runs) {
        return (runs.getFirst().hasComeBack()
                        ? "Came back: "
                        : runs.getFirst().state() + " failure: ")
                + runs.getFirst().label();
    }

    private static void annotate(PrintWriter out, String title, String message) {
        String property = escape(title).replace(":", "%3A").replace(",", "%2C");
        out.println("::error title=" + property + "::" + escape(message));
    }

    private static String escape(String text) {
        return text.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A");
    }

    private static String markdown(NightSummary summary, Map<FailureKey, List<NightRun>> failures) {
        StringBuilder text = new StringBuilder();
        text.append("### ").append(Markdown.plain(summary.line())).append("\n\n");
        if (!summary.advice().isEmpty()) {
            text.append(Markdown.plain(summary.advice())).append("\n\n");
        }
        Stream.concat(summary.problems().stream(), summary.remarks().stream())
                .forEach(problem -> text.append("* ").append(Markdown.plain(problem)).append('\n'));
        failures.forEach((_, runs) -> {
            text.append("\n**").append(Markdown.plain(title(runs))).append("**\\\n");
            text.append(Markdown.plain(runs.getFirst().why())).append("\n\n");
            runs.getFirst()
                    .details()
                    .forEach(line -> text.append(Markdown.plain(line)).append("\n\n"));
            runs.stream()
                    .map(NightRun::explain)
                    .distinct()
                    .forEach(command -> text.append("    ").append(command).append('\n'));
        });
        return text.append('\n').toString();
    }
}
