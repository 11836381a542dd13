package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.plan.Chapter;

/** The options of {@code test} that need {@code --bin}. */
final class ProgramTestOptions {
    @Mixin MaelstromOptions maelstrom = new MaelstromOptions();

    @Option(
            names = "--chapter",
            paramLabel = "1-7",
            description =
                    "with --bin: check your program against a chapter of the course (docs/course)")
    @Nullable Integer chapter;

    /** Returns what is wrong with the options, or "". */
    String problem(boolean hasProgram) {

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
