package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.cluster.Offer;
import raft.harness.search.ShrunkRuns;
import raft.harness.search.triage.FailureShrinker;
import raft.harness.subject.Subject;
import raft.shell.command.Consent;
import raft.shell.command.ExitStatus;
import raft.shell.command.OutputForm;
import raft.shell.live.Session;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Shrinks a finding that {@code findings keep} or {@code accept} is about to save. The command must
 * also work on a machine that cannot start the nodes, so the finding then stays as it is.
 */
record ShrinkingBeforeKeep(CommandLine command, @Nullable Session session, Path root) {

    /** Returns the folder of the smallest run of this finding. */
    Path smallest(Path run) throws IOException, InterruptedException {
        Path known = ShrunkRuns.of(run);
        if (known != null) {
            return known;
        }
        try {
            return shrunk(ReplayTarget.of(ReplayTarget.read(run), null, new Consent()), run);
        } catch (IOException
                | UsageException
                | IllegalArgumentException
                | Offer.RefusedException e) {
            return asItIs(run, "its run cannot be repeated here; 'raft shrink' says why");
        }
    }

    private Path shrunk(ReplayTarget target, Path run) throws IOException, InterruptedException {
        Subject subject = target.subject();
        try (Stopping stop =
                        Stopping.of(subject, session, command.getErr(), () -> ExitStatus.FAILURE);
                var console = new SearchConsole(command, stop::isRequested, OutputForm.JSON)) {
            var shrinker =
                    new FailureShrinker(target.source(), target.options(root, null), console);
            if (shrinker.hasProgramChanged(subject)) {
                return asItIs(run, "the program has changed since");
            }
            FailureShrinker.Shrunk shrunk = shrinker.shrink(subject);
            if (shrunk == null || !shrunk.finding().hasRun()) {
                return asItIs(run, "it did not show again");
            }
            console.tell(ShrinkCommand.sizes(shrunk));
            return shrunk.finding().evidence();
        }
    }

    private Path asItIs(Path run, String reason) {
        SimOutput.note(command.getErr(), "the finding is not shrunk, because " + reason);
        return run;
    }
}
