package raft.shell.repl;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;

/** {@code source FILE}: runs a script in the {@link Engine} that runs this command. */
@Command(
        name = SourceVerb.NAME,
        mixinStandardHelpOptions = true,
        description = "Run the commands of a file in this shell.",
        footer = {
            "",
            "The file stops at the first command that fails, and the error names its line. In a"
                    + " script's file, FILE is relative to the folder of that file.",
            "",
            "Examples:",
            "  source setup.raft",
            "  try source may-fail.raft"
        })
public final class SourceVerb implements Callable<Integer> {
    static final String NAME = "source";

    @Parameters(index = "0", paramLabel = "FILE", description = "a file of commands")
    Path file = Path.of("");

    private @Nullable Engine engine;

    /** Gives the verb its engine, if these commands include it. */
    static void connect(CommandLine commands, Engine engine) {
        CommandLine source = commands.getSubcommands().get(NAME);
        if (source != null && source.getCommand() instanceof SourceVerb verb) {
            verb.engine = engine;
        }
    }

    @Override
    public Integer call() {
        return Objects.requireNonNull(engine).source(file);
    }
}
