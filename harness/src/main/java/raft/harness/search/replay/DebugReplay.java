package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Breakpoint;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.SourceProjectFinder;
import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.SourceProject;
import raft.harness.explain.why.TriggeringEvent;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.subject.Subject;
import raft.harness.virtual.debug.DebugSession;
import raft.harness.virtual.debug.ReadCounter;
import raft.harness.virtual.debug.Terminal;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Plays the exact run of a replay, and stops it for a debugger (docs/debug.md).
 *
 * @param node null for the node of the wrong step
 * @param at null for the moment of the wrong step
 */
public record DebugReplay(@Nullable String node, @Nullable Duration at, Terminal terminal) {
    /** The lab prints times in milliseconds, and rounds them. */
    private static final long ROUNDING_NANOS = 500_000;

    /**
     * @param options with a folder for the run that nobody needs afterwards
     * @throws IOException with one sentence for the user
     * @throws IllegalArgumentException with one sentence, if the options do not fit the run
     */
    public void run(
            Subject given, SavedFailure source, ReplayOptions options, SearchListener listener)
            throws IOException, InterruptedException {
        SavedRun saved = source.run();
        if (saved == null) {
            throw new IllegalArgumentException(
                    "--debug needs the messages of a run; run this file with 'raft replay', and"
                            + " debug the run that this saves");
        }
        Subject subject = source.wasScheduled() ? given.inVirtualTime(listener::tell) : given;
        subject.requireDebuggable();
        var replayLauncher = new ReplayLauncher(source, options, new SearchListener() {});
        List<String> members = new ReplayPlayers(source, options, listener).members(subject);
        if (node != null && !members.contains(node)) {
            throw new IllegalArgumentException(
                    "this run has no node %s; choose one of %s"
                            .formatted(node, String.join(", ", members)));
        }
        DiagnosedRun diagnosedRun = DiagnosedRun.of(saved.folder());
        TriggeringEvent trigger =
                chosen(diagnosedRun == null ? null : diagnosedRun.trigger(), saved);
        listener.tell(
                trigger == null
                        ? "the run has no wrong step, so only a breakpoint() in Python stops it"
                        : "replaying up to %s, to debug %s"
                                .formatted(Diagnosis.time(trigger.nanos() / 1e9), trigger.node()));
        SavedNodeEnvironment then = source.environment();
        Instant date = Instant.parse(then == null ? SavedNodeEnvironment.OLD_DATE : then.date());
        Breakpoint breakpoint = null;
        int readsToSkip = 0;
        if (trigger != null) {
            breakpoint = trigger.breakpoint(saved.beginUtcNanos());
            if (trigger.isLast()) {
                var counter =
                        new ReadCounter(breakpoint, date, saved.beginUtcNanos() + trigger.nanos());
                var _ = replayLauncher.playExact(subject.debugged(counter));
                readsToSkip = Math.max(0, counter.count() - 1);
            }
        }
        SourceProject project = SourceProjectFinder.of(saved);
        var target =
                new DebugSession.Target(
                        breakpoint,
                        readsToSkip,
                        trigger == null ? "" : trigger.words(),
                        date,
                        ownFolders(project, then, subject.environment()),
                        project == null ? List.of() : project.classNames());
        var session = new DebugSession(target, terminal, ProjectFolder.find());
        conclude(session, target, replayLauncher.playExact(subject.debugged(session)), listener);
    }

    private void conclude(
            DebugSession session,
            DebugSession.Target target,
            @Nullable RunResult played,
            SearchListener listener)
            throws IOException {
        session.requireSuccess();
        if (session.hasEnded() || played == null) {
            return;
        }
        if (session.hasStopped()) {
            listener.tell("the run has ended");
        } else if (played.results().operations() == 0 && !played.results().reasons().isEmpty()) {
            throw new IOException(String.join("; ", played.results().reasons()));
        } else {
            throw new IOException(whyNoStop(target.breakpoint()));
        }
    }

    private String whyNoStop(@Nullable Breakpoint wanted) {
        if (wanted == null) {
            return "no node has reached a breakpoint(); say where to stop with --node and --at";
        }
        return node != null || at != null
                ? wanted.node() + " did nothing after that time; choose an earlier one with --at"
                : wanted.node()
                        + " did not get to that step; choose an earlier time with --at, or let"
                        + " 'raft replay' find the bug again, and debug that run";
    }

    /** The nodes may see the project at its old path, and their symbols may name either. */
    private static List<String> ownFolders(
            @Nullable SourceProject project,
            @Nullable SavedNodeEnvironment then,
            @Nullable SavedNodeEnvironment today) {
        return project == null || !project.hasRaft()
                ? List.of()
                : Stream.of(then, today)
                        .filter(Objects::nonNull)
                        .map(SavedNodeEnvironment::folder)
                        .distinct()
                        .toList();
    }

    private @Nullable TriggeringEvent chosen(@Nullable TriggeringEvent ofStep, SavedRun saved) {
        if (at == null && (node == null || (ofStep != null && ofStep.node().equals(node)))) {
            return ofStep;
        }
        if (ofStep == null && (at == null || node == null)) {
            throw new IllegalArgumentException(
                    "the run has no wrong step, so name both --node and --at; '%s' shows its times"
                            .formatted(RepeatCommand.explaining(saved.folder())));
        }
        return TriggeringEvent.from(
                node == null ? Objects.requireNonNull(ofStep).node() : node,
                at == null
                        ? Objects.requireNonNull(ofStep).nanos()
                        : at.toNanos() - ROUNDING_NANOS);
    }
}
