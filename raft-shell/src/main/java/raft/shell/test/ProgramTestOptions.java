package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.plan.Chapter;
import raft.shell.command.DurationOption;

import java.time.Duration;

/** The options of {@code test} that need {@code --bin}. */
final class ProgramTestOptions {
    @Mixin MaelstromOptions maelstrom = new MaelstromOptions();

    @Option(
            names = "--chapter",
            paramLabel = "1-7",
            description =
                    "with --bin: check your program against a chapter of the course (docs/course)")
    @Nullable Integer chapter;

    @Option(
            names = "--search",
            hidden = true,
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "first search as 'raft search' does for this long, and"
                            + " show a run that fails")
    @Nullable Duration search;

    /** A night adds this to the tests that it starts. */
    @Option(names = "--in-night", hidden = true)
    boolean isOfNight;

    /** With this, a night shortens the test if its search has taken too long. */
    @Option(names = "--test-ends-in", hidden = true, converter = DurationOption.class)
    @Nullable Duration endsIn;

    /** Returns what is wrong with the options, or "". */
    String problem(boolean hasProgram) {
        if (search != null && (search.isZero() || chapter != null)) {
            return "--search needs a time above 0, and cannot be used with --chapter";
        }
        if (!hasProgram) {
            return !maelstrom.arguments.isEmpty()
                    ? "unexpected argument '" + maelstrom.arguments.getFirst() + "'"
                    : maelstrom.isGiven() || chapter != null
                            ? "--chapter and the options of Maelstrom need --bin PROGRAM"
                            : "";
        }
        if (chapter != null && (chapter < 1 || chapter > Chapter.values().length)) {
            return "--chapter must be between 1 and " + Chapter.values().length;
        }
        return maelstrom.problem();
    }

    /** Returns whether to check a chapter of the course. */
    boolean checksChapter() {
        return chapter != null;
    }
}
