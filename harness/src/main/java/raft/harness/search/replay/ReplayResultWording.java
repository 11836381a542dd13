package raft.harness.search.replay;

import com.google.common.collect.Streams;

import raft.checker.history.Value;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.ReplayDivergence;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.FailureRate;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.subject.ProgramDigest;
import raft.harness.support.files.ShellWords;
import raft.harness.support.text.Plural;
import raft.harness.virtual.sim.Divergence;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Tells the user what a replay has shown. */
public record ReplayResultWording(ReplayResult result) {

    private static final int VARIABLES_SHOWN_MAX = 4;

    /** Returns the sentences that lead to the result. */
    public List<String> details() throws IOException {
        return Streams.concat(
                        Stream.of(likeness(), counts(), olderPlan(), caveat(), otherFinding()),
                        result.accepted().stream().map(AcceptedFinding::line),
                        trouble())
                .filter(sentence -> !sentence.isEmpty())
                .toList();
    }

    private Stream<String> trouble() {
        return result.outcome() == Outcome.VIOLATION || result.exact().outcome() == Outcome.ERROR
                ? Stream.empty()
                : result.sightings.record.reasons().stream()
                        .map(reason -> "In doubt: " + reason + ".");
    }

    /**
     * Returns the lines that tell how to set another finding aside; none if no other one stands.
     */
    public List<String> waysOn() {
        ReplayRun other = result.shown() == null ? result.other() : null;
        if (other == null || other.saved() == null || !result.baseline.hasFailed()) {
            return List.of();
        }
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "If that is another bug, accept it, and replay again:",
                                "  "
                                        + ShellWords.lab("findings accept ")
                                        + ShortPath.argument(other.saved().folder())
                                        + " --reason 'still open'"));
        if (other.signatures().stream().allMatch(FindingSignature::isOnlyStale)) {
            lines.add("Or add --waive fresh-reads to raft.options.");
        }
        lines.add("To replay again: " + RepeatCommand.of(result.baseline.source().path()));
        return List.copyOf(lines);
    }

    /** Returns what became of the failure, for a search that has replayed it first. */
    public String inSearch() {
        ReplayRun shown = result.shown();
        if (shown != null) {
            return shown.isCertain() ? "came back" : "came back, but with fast clocks";
        }
        ReplayRun other = result.firstViolation();
        return (result.passCount() > 0 ? "did not come back this time" : "could not be checked")
                + (other == null
                        ? ""
                        : ". Another finding showed: " + other.signatures().getFirst().words());
    }

    /** Returns how the runs compare with the original, for a search that has replayed it. */
    public String evidence() throws IOException {
        return (likeness() + " " + counts()).strip();
    }

    /** Returns the result in one short line. */
    public String lastLine() {
        String reason =
                switch (result.kind()) {
                    case CAME_BACK -> cameBack(Objects.requireNonNull(result.shown()));
                    case FIXED -> change() + ", and the finding showed on none of " + occasions();
                    case PASSED ->
                            result.baseline.source().isUntried()
                                    ? "this run has no violation"
                                    : "the original had no finding, and this replay has none";
                    case STILL_ACCEPTED -> "it has not shown this time, which proves no fix";
                    case DIVERGED -> "this is not the original run, so it says nothing about a fix";
                    case NOT_SHOWN -> whyNotShown();
                };
        return result.kind().heading() + ": " + reason + ".";
    }

    /** Names only the first file, and not its folders. */
    private String change() {
        ProgramChange change = result.baseline.change();
        if (!change.isCertain()) {
            return "the schedule has passed";
        }
        String first = change.parts().stream().findFirst().orElse("the program");
        if (first.equals(ProgramDigest.OPTIONS)) {
            return "the options have changed";
        }
        return (first.contains(" ") ? "the program" : first.substring(first.lastIndexOf('/') + 1))
                + " has changed";
    }

    private String cameBack(ReplayRun shown) {
        if (result.baseline.source().isUntried()) {
            return "this run has a violation";
        }
        String although = result.baseline.change().isCertain() ? ", although " + change() : "";
        if (shown.variation().isExact() && result.likeness == ReplayBaseline.Likeness.SAME) {
            return "in exactly the original run" + although;
        }
        return "in run "
                + (result.runs().indexOf(shown) + 1)
                + (shown.variation().isAimed() ? ", with varied faults" : "")
                + although;
    }

    private String whyNotShown() {

        if (!result.baseline.hasFailed()) {
            return result.outcome() == Outcome.VIOLATION
                    ? "the original had no finding, but this replay has one"
                    : "the original had no finding, and this replay has no verdict";
        }
        if (result.other() != null) {
            return result.showsFix()
                    ? "it is gone, but another finding stands, which may be the same bug"
                    : "another finding has shown, which may be the same bug";
        }
        if (result.showsFix()) {
            return "it is gone, but a run has left the result in doubt";
        }
        if (result.passCount() == 0) {
            return "no run could have shown the finding";
        }
        String passes = occasions() + (result.passCount() == 1 ? " shows" : " show") + " no fix";
        return switch (result.baseline.change().state()) {
            case CHANGED -> change() + ", but " + passes;
            case UNCHANGED -> "the program is unchanged, so the bug is still there";
            case UNKNOWN -> passes;
        };
    }

    private String occasions() {
        return Plural.of(result.passCount(), "occasion");
    }

    private String likeness() throws IOException {
        if (result.baseline.isOfOtherSimulation() && !result.baseline.change().isCertain()) {
            return Divergence.ofOtherSimulation();
        }
        return switch (result.likeness) {
            case UNKNOWN -> "";
            case SAME ->
                    (result.baseline.original() == null
                                    ? "This replay has the same history as the original run."
                                    : "This replay has the same history and messages as the"
                                            + " original run.")
                            + restoration();
            case DIFFERENT -> {
                ReplayDivergence difference = result.baseline.difference(result.exact());
                yield Divergence.START
                        + cause()
                        + (difference == null ? "" : " " + difference.words());
            }
        };
    }

    private String restoration() {
        if (result.exact().variation().kind() != RunVariation.Kind.RESTORED) {
            return "";
        }
        String variables = otherVariables();
        return " For that, the nodes got the date, paths and variables of that run."
                + (variables.isEmpty()
                        ? ""
                        : " Today's environment differs in "
                                + variables
                                + ". To change a variable on purpose, use --env in raft.options.");
    }

    private String cause() {
        if (result.baseline.change().isCertain()) {
            return result.baseline.change().words() + ".";
        }
        if (!result.baseline.otherImages().isEmpty()) {
            return "an image differs, so load the one of that run, or test again.";
        }
        String variables = otherVariables();
        String version =
                Stream.of(otherInterpreter(), otherVersion())
                        .filter(one -> !one.isEmpty())
                        .findFirst()
                        .orElse("");
        if (!version.isEmpty()) {
            return "that one ran with " + version + ", so use that version, or test again.";
        }
        if (!variables.isEmpty()) {
            return "the program may need another value of "
                    + variables
                    + ", so use the environment of that run.";
        }
        return result.mode().runsInMemory()
                ? "the program is not deterministic, or a file outside the project has changed;"
                        + " 'raft replay --check' tells which."
                : "a file outside the project is different, or the program reads something that the"
                        + " scheduler does not control; see docs/virtual-time.md.";
    }

    private String otherInterpreter() {
        SavedNodeEnvironment then = result.baseline.then();
        SavedNodeEnvironment today = result.baseline.today();
        return then == null || today == null
                ? ""
                : then.interpreters().stream()
                        .filter(one -> !today.interpreters().contains(one))
                        .map(Value::shortened)
                        .findFirst()
                        .orElse("");
    }

    private String otherVariables() {
        SavedNodeEnvironment then = result.baseline.then();
        SavedNodeEnvironment today = result.baseline.today();
        List<String> names =
                then == null || today == null
                        ? List.of()
                        : then.otherVariables(today).stream().map(Value::shortened).toList();
        String more =
                names.size() > VARIABLES_SHOWN_MAX
                        ? " and " + (names.size() - VARIABLES_SHOWN_MAX) + " more"
                        : "";
        return String.join(", ", names.subList(0, Math.min(names.size(), VARIABLES_SHOWN_MAX)))
                + more;
    }

    /**
     * Returns the original's version of the lab, of Java or of the system, if today's is another
     * one.
     */
    private String otherVersion() {
        SavedRun original = result.baseline.original();
        RunResult replay = result.exact().saved();
        return original == null || replay == null
                ? ""
                : original.parameters().otherVersion(new SavedRun(replay.folder()).parameters());
    }

    private String counts() {
        if (!result.baseline.hasFailed() || result.shown() != null || result.passCount() == 0) {
            return "";
        }
        FailureRate before = result.baseline.rate();
        String now = "on 0 of " + occasions() + " now";
        String plain =
                before.runs() > 0
                        ? "The schedule failed in %d of %d runs before, and %s."
                                .formatted(before.failures(), before.runs(), now)
                        : "The schedule failed " + now + ".";
        int variants = result.evidence().variants();
        return plain
                + (variants == 0
                        ? ""
                        : " The finding did not show in %s of its faults either."
                                .formatted(Plural.of(variants, "variant")));
    }

    private String caveat() {
        if (!result.baseline.hasFailed() || result.shown() != null || result.passCount() == 0) {
            return "";
        }
        FailureRate before = result.baseline.rate();
        FixConfirmationQuota quota = result.quota;
        if (result.kind() == ReplayResult.Kind.FIXED) {
            return before.wasMeasured()
                    ? ""
                    : "Its old rate was not measured, so a failure may remain that is rarer than 1 in %d occasions."
                            .formatted(before.period(quota.assumedPeriod()));
        }
        if (result.baseline.change().state() == ProgramChange.State.UNCHANGED) {
            return "The lab sees no change in the program; docs/replay.md says which files count.";
        }
        if (result.showsFix() || result.kind() == ReplayResult.Kind.STILL_ACCEPTED) {
            return "";
        }
        if (result.evidence().covers(quota.needed())) {
            return "The saved file does not say which program failed.";
        }
        String remedy =
                quota.needed().occasions() > quota.roundsMax()
                        ? "give it a long --budget, or search again"
                        : quota.budget() != null
                                ? "raise --budget, or leave it out"
                                : result.wasStopped
                                        ? "let it finish, or raise --deadline"
                                        : "give it a --budget for more runs";
        return "That does not show a fix, which needs %d occasions and %d variants; %s."
                .formatted(quota.needed().occasions(), quota.needed().variants(), remedy);
    }

    /** Such a plan has no checksums, so nothing tells that its exact run has become another one. */
    private String olderPlan() {
        SavedFailure saved = result.baseline.source();
        boolean isOpen =
                result.kind() == ReplayResult.Kind.NOT_SHOWN
                        && result.outcome() != Outcome.VIOLATION;
        return isOpen && saved.hasFailed() && saved.isOfOlderScheduler()
                ? "Another version of the lab made this schedule, so it does not repeat its run. To"
                        + " get a schedule that does, search the faulty program again."
                : "";
    }

    private String otherFinding() {
        FindingSignature saved = result.baseline.finding();

        ReplayRun other = result.shown() == null ? result.other() : null;
        return saved == null || other == null ? "" : saved.otherFinding(other.signatures());
    }
}
