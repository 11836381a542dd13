package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import raft.shell.command.DurationOption;

import java.time.Duration;

/** The option {@code --max-outage}. */
public final class MaxOutageOption {

    @Option(
            names = "--max-outage",
            paramLabel = "DURATION",
            converter = Reader.class,
            description =
                    "how long writes may fail while a connected majority is healthy (default: no"
                            + " limit)")
    private @Nullable Duration limit;

    /** Reads a duration in which clients can make a few attempts. */
    static final class Reader implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration limit = new DurationOption().convert(text);
            if (limit.toMillis() < 100 || limit.toMinutes() > 60) {
                throw new TypeConversionException("it must be 100ms to 60m, such as 10s");
            }
            return limit;
        }
    }

    public @Nullable Duration limit() {
        return limit;
    }
}
