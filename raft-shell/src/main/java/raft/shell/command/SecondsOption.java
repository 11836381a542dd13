package raft.shell.command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.time.Duration;

/** Reads a duration of whole seconds, such as {@code 60s} or {@code 5m}. */
public final class SecondsOption implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        Duration duration = new DurationOption().convert(text);
        long seconds = duration.toSeconds();
        if (!duration.equals(Duration.ofSeconds(seconds)) || seconds > Integer.MAX_VALUE) {
            throw new TypeConversionException(
                    "'"
                            + text
                            + "' is not a whole number of seconds;"
                            + " write, for example, 60s");
        }
        return (int) seconds;
    }
}
