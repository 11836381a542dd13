package raft.shell.faults;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.shell.command.DurationOption;
import raft.shell.live.UsageException;

import java.time.Duration;

/** A verb whose faults can end automatically. */
public abstract class TimedFaultCommand extends FaultCommand {
    @Option(
            names = "--for",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "heal it after this time; does not wait")
    private @Nullable Duration duration;

    @Override
    protected final @Nullable Duration duration() {
        if (duration != null && duration.isZero()) {
            throw new UsageException("--for must be longer than 0; write 500ms or 2s, for example");
        }
        return duration;
    }
}
