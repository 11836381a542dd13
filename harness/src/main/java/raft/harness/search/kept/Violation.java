package raft.harness.search.kept;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.StaleReader;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rules;
import raft.harness.support.files.OutputLines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A failed run, as far as an acceptance asks about it.
 *
 * @param readers empty unless its finding is a stale read at nodes whose roles are known
 * @param faults those that began before it failed
 */
public record Violation(
        Path run,
        String nodes,
        List<FindingSignature> signatures,
        Cause cause,
        Set<StaleReader> readers,
        List<Results.FaultResult> faults) {
    /** A shrunk plan rarely has more. */
    private static final int RECENT_FAULTS = 8;

    public static Violation of(Path folder) {
        SavedRun run = new SavedRun(folder);
        try {
            DiagnosedRun diagnosed = DiagnosedRun.of(folder);
            return of(run, Cause.of(diagnosed), diagnosed);
        } catch (RuntimeException e) {
            // A bug in the explanation must not hide the violation.
            return of(run, Cause.UNEXPLAINED, null);
        }
    }

    private static Violation of(SavedRun run, Cause cause, @Nullable DiagnosedRun diagnosed) {
        Results results = run.results();
        long millis = failureMillis(results, diagnosed);
        boolean isStaleRead =
                !results.signatures().isEmpty()
                        && results.signatures().getFirst().kind() == FindingKind.STALE_READ;
        return new Violation(
                run.folder(),
                nodesOf(run.parameters()),
                results.signatures(),
                cause,
                isStaleRead && diagnosed != null ? diagnosed.readers() : Set.of(),
                results.faults().stream()
                        .filter(fault ->
                                fault.askedMillis() <= millis
                                        && !fault.injected().equals("skipped"))
                        .toList());
    }

    /**
     * Returns when the first invariant broke, or the wrong answer of the diagnosis came. A stall
     * has no such moment.
     */
    private static long failureMillis(Results results, @Nullable DiagnosedRun diagnosed) {
        LongStream rules =
                results.brokenRules().stream()
                        .filter(broken ->
                                !Rules.named(broken.rule()).isLiveness() && broken.millis() != -1)
                        .mapToLong(Results.BrokenRule::millis);
        LongStream answer =
                Stream.ofNullable(diagnosed)
                        .map(one -> one.failures().getFirst())
                        .filter(failure ->
                                failure.rule().equals(Rules.NONE) && failure.toNanos() > 0)
                        .mapToLong(failure -> failure.toNanos() / 1_000_000);
        return LongStream.concat(rules, answer).min().orElse(Long.MAX_VALUE);
    }

    /** Tells the project's store from the others that a user may test in its folder. */
    private static String nodesOf(RunParameters parameters) {
        List<String> arguments =
                parameters.source() == null ? List.of() : parameters.source().arguments();
        // Such a store is named after its folder, which has another name in each clone.
        if (arguments.contains("--run") || arguments.contains("--compose")) {
            return "project";
        }
        return parameters.system()
                + (parameters.plantedBug() == null
                        ? ""
                        : " " + Path.of(parameters.plantedBug()).getFileName());
    }

    /** Returns what its last faults have done. */
    Set<FaultNeed> recentNeeds() {
        return FaultNeed.of(
                faults.subList(Math.max(0, faults.size() - RECENT_FAULTS), faults.size()));
    }

    /** Returns what a plan of its last faults needs. Raft's safety depends on no clock. */
    Set<FaultNeed> needs() {
        Set<FaultNeed> needs = recentNeeds();
        if (signatures.getFirst().kind().countsAtAnySpeed()) {
            needs.remove(FaultNeed.WRONG_CLOCK);
        }
        return needs;
    }

    /** Returns whether a line of some node's log has the pattern. */
    public boolean hasLogged(Pattern pattern) throws IOException {
        Path folder = run.resolve("nodes");
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (Stream<Path> all = Files.list(folder)) {
            for (Path log :
                    all.map(node -> node.resolve("node.log"))
                            .filter(Files::isRegularFile)
                            .toList()) {
                var isFound = new AtomicBoolean();
                OutputLines.read(
                        log,
                        (line, _) -> isFound.set(isFound.get() || pattern.matcher(line).find()));
                if (isFound.get()) {
                    return true;
                }
            }
        }
        return false;
    }
}
