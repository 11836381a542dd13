package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.explain.report.RunList;
import raft.harness.explain.report.RunSummary;
import raft.harness.judge.Outcome;
import raft.harness.search.nightly.SavedNight;
import raft.shell.command.Candidates;
import raft.shell.command.ClusterOption;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code history list}: the runs, newest first. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        description = "List recorded runs and searches, newest first",
        footer = {"Example: raft history list --verdict violation"})
public final class ListCommand implements Callable<Integer> {
    static final List<String> VERDICTS =
            Stream.concat(
                            Stream.of(Outcome.values()).map(Outcome::label),
                            Stream.of(RunSummary.UNFINISHED, RunSummary.UNREADABLE))
                    .toList();

    /** The verdicts, for tab completion. */
    static final class Verdicts implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return VERDICTS.iterator();
        }
    }

    @Option(
            names = "--verdict",
            paramLabel = "VERDICT",
            completionCandidates = Verdicts.class,
            description = "list only runs with this verdict")
    private @Nullable String verdict;

    @Option(
            names = "--workload",
            paramLabel = "WORKLOAD",
            completionCandidates = Candidates.WorkloadNames.class,
            description = "list only runs with this workload")
    private @Nullable String workload;

    @Option(
            names = "--cluster",
            paramLabel = "docker|sim",
            description = "list only runs on this kind of cluster")
    private @Nullable ClusterOption cluster;

    @Option(
            names = "--bug",
            paramLabel = "ID",
            completionCandidates = Candidates.Bugs.class,
            description = "list only runs with this mutant")
    private @Nullable String bug;

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description = "list only runs that mention TEXT, e.g. in their name")
    private @Nullable String search;

    @Option(
            names = "--count",
            defaultValue = "20",
            paramLabel = "N",
            description = "number of runs, 0 for all (default: 20)")
    private int count;

    @Mixin private Histories histories = new Histories();

    @Override
    public Integer call() throws IOException {
        if (VERDICTS.stream().noneMatch(this::isWanted)) {
            throw histories.usage(
                    "unknown verdict '"
                            + verdict
                            + "'; choose one of "
                            + String.join(", ", VERDICTS));
        }
        boolean everyone =
                verdict == null
                        && workload == null
                        && cluster == null
                        && bug == null
                        && search == null;
        RunList.Newest newest =
                histories.runs().newest(everyone && count > 0 ? count : Integer.MAX_VALUE);
        List<RunSummary> fitting =
                (verdict == null
                                ? newest.runs()
                                : SavedNight.withoutCanaries(histories.root(), newest.runs()))
                        .stream().filter(this::fits).toList();
        int fittingCount = everyone ? newest.allCount() : fitting.size();
        List<RunSummary> shown =
                count > 0 ? fitting.subList(0, Math.min(count, fitting.size())) : fitting;
        PrintWriter out = histories.out();
        if (histories.json()) {
            shown.forEach(run -> out.println(JsonMapper.shared().writeValueAsString(run)));
            return 0;
        }
        if (newest.allCount() == 0) {
            out.println("there are no runs in " + histories.root() + "; run './raft test'");
            return 0;
        }
        int width = histories.width();
        List<RunSummary> ofTests = SavedNight.withoutCanaries(histories.root(), shown);
        int nameWidth = shown.stream().mapToInt(run -> run.name().length()).max().orElse(10);
        nameWidth = Math.clamp(nameWidth, 10, Math.max(20, width - 55));
        String form = "%-" + nameWidth + "s %-12s %-7s %5s %8s %6s %s";
        out.println(
                String.format(form, "run", "verdict", "cluster", "nodes", "ops", "time", "faults")
                        .stripTrailing());
        for (RunSummary run : shown) {
            String line =
                    String.format(
                            Locale.ROOT,
                            form,
                            lastPart(run.name(), nameWidth),
                            ofTests.contains(run) ? shortVerdict(run.verdict()) : "canary",
                            run.cluster(),
                            run.nodes() > 0 ? Integer.toString(run.nodes()) : "",
                            run.operations() < 0 ? "-" : Long.toString(run.operations()),
                            time(run.seconds()),
                            (run.plantedBug() == null ? "" : run.plantedBug() + " ")
                                    + (run.isSearch() ? searchWords(run) : run.faultWords()));
            out.println(cut(line.stripTrailing(), width));
        }
        if (shown.size() < fittingCount) {
            out.println("… and " + (fittingCount - shown.size()) + " more; --count 0 lists all");
        } else if (fittingCount < newest.allCount()) {
            out.println(fittingCount + " of " + newest.allCount() + " runs");
        }
        return 0;
    }

    private static String searchWords(RunSummary search) {
        return "search" + (search.why().isEmpty() ? "" : ": " + search.why());
    }

    private boolean fits(RunSummary run) {
        return isWanted(run.verdict())
                && (workload == null || (run.workload() + ":").startsWith(workload + ":"))
                && (cluster == null || run.cluster().equals(cluster.toString()))
                && (bug == null || bug.equals(run.plantedBug()))
                && (search == null || holds(run, search.toLowerCase(Locale.ROOT)));
    }

    private static boolean holds(RunSummary run, String text) {
        return String.join(
                        " ",
                        run.name(),
                        run.verdict(),
                        run.cluster(),
                        run.workload(),
                        run.faultWords(),
                        run.why(),
                        String.valueOf(run.plantedBug()))
                .toLowerCase(Locale.ROOT)
                .contains(text);
    }

    private boolean isWanted(String label) {
        return verdict == null || verdict.equals(label) || verdict.equals(shortVerdict(label));
    }

    /** Returns a verdict in at most twelve characters, for a table. */
    public static String shortVerdict(String verdict) {
        return verdict.equals(Outcome.INSUFFICIENT_EVIDENCE.label()) ? "insufficient" : verdict;
    }

    private static String time(double seconds) {
        return seconds <= 0 ? "-" : String.format(Locale.ROOT, "%.0f s", seconds);
    }

    /** Cuts the start of a long name, because names usually differ at the end. */
    private static String lastPart(String name, int width) {
        return name.length() <= width ? name : "…" + name.substring(name.length() - width + 1);
    }

    public static String cut(String line, int width) {
        return line.length() <= width ? line : line.substring(0, width - 1) + "…";
    }
}
