package raft.shell.earlier;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import raft.harness.judge.Rules;
import raft.harness.search.PlantedBugScore;
import raft.shell.command.SecondsOption;
import raft.shell.test.SimReplayCommand;
import raft.shell.test.SimRunCommand;
import raft.shell.test.SimScoreCommand;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;

/** The commands of {@code sim} in version 0.1.0 that could do more than today's, or did less. */
@Command(
        name = "sim",
        subcommands = {
            OldSim.Seeds.class,
            OldSim.Replay.class,
            OldSim.ScoreBugs.class,
            MutantsCommand.class
        })
final class OldSim {
    @Command(name = "run")
    static final class Seeds extends SimRunCommand {
        @Option(names = "--minimise", hidden = true, converter = SecondsOption.class)
        @Nullable Integer minimise;

        @Override
        protected @Nullable Duration shrinking() {
            return minimise == null ? super.shrinking() : Duration.ofSeconds(minimise);
        }
    }

    @Command(name = "replay")
    static final class Replay extends SimReplayCommand {
        @Override
        protected boolean endsAfterCheck() {
            return true;
        }
    }

    @Command(name = "score")
    static final class ScoreBugs extends SimScoreCommand {
        @Option(names = "--seconds", hidden = true, converter = SecondsOption.class)
        int seconds = 60;

        @Option(names = "--minimise", hidden = true, converter = SecondsOption.class)
        @Nullable Integer minimise;

        @Override
        protected int secondsEach() {
            return seconds;
        }

        @Override
        protected int shrinkSeconds() {
            return minimise == null ? super.shrinkSeconds() : minimise;
        }

        /** The field "rule" held the whole finding, unless the checker made it. */
        @Override
        protected ObjectNode json(PlantedBugScore.Line line) {
            boolean told =
                    !line.rule().isEmpty() && !line.rule().equals(Rules.LINEARIZABILITY.name());
            return super.json(line).put("rule", told ? line.words() : "");
        }
    }
}
