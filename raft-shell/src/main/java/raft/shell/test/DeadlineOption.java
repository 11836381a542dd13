package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import raft.harness.search.Deadline;
import raft.shell.command.DurationOption;

import java.lang.management.ManagementFactory;
import java.time.Duration;

/** The option {@code --deadline}. */
final class DeadlineOption {

    private static final Duration LIMIT_MIN = Duration.ofSeconds(5);
    private static final Duration LIMIT_MAX = Duration.ofDays(365);

    /** The last runs need an eighth of the time, within these bounds, to end and to be saved. */
    private static final int LIMIT_PER_ENDING = 8;

    private static final long ENDING_MILLIS_MIN = 2_000;
    private static final long ENDING_MILLIS_MAX = 15_000;

    /** A Java that is older has run something else before. */
    private static final long JAVA_START_MILLIS_MAX = 3_000;

    @Option(
            names = "--deadline",
            paramLabel = "DURATION",
            converter = Reader.class,
            description = "end the whole command within this time")
    @Nullable Duration limit;

    /** Reads a duration in which a command can begin and end. */
    static final class Reader implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration limit = new DurationOption().convert(text);
            if (limit.compareTo(LIMIT_MIN) < 0 || limit.compareTo(LIMIT_MAX) > 0) {
                throw new TypeConversionException("it must be 5s to a year, such as 10m");
            }
            return limit;
        }
    }

    /**
     * Returns when the work must stop. Call it as the command begins.
     *
     * @param isInShell false if the start of Java was a part of the command
     */
    Deadline stop(boolean isInShell) {
        if (limit == null) {
            return Deadline.NEVER;
        }
        long startMillis = isInShell ? 0 : ManagementFactory.getRuntimeMXBean().getUptime();
        long endingMillis =
                Math.clamp(
                        limit.toMillis() / LIMIT_PER_ENDING, ENDING_MILLIS_MIN, ENDING_MILLIS_MAX);
        return Deadline.after(
                limit.minusMillis(Math.min(startMillis, JAVA_START_MILLIS_MAX) + endingMillis));
    }
}
