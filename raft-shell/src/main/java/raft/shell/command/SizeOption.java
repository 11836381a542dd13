package raft.shell.command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a size in bytes, such as 64m or 1g. The minimum is 1m. */
public final class SizeOption implements ITypeConverter<Long> {
    private static final Pattern FORM =
            Pattern.compile("(\\d{1,12}(?:\\.\\d{1,9})?)([kmg]?)b?", Pattern.CASE_INSENSITIVE);

    private static final long MIN = 1L << 20;

    @Override
    public Long convert(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new TypeConversionException(
                    "invalid size '" + text + "'; write for example 512m or 1g");
        }
        long unit =
                switch (matcher.group(2)) {
                    case "k", "K" -> 1L << 10;
                    case "m", "M" -> 1L << 20;
                    case "g", "G" -> 1L << 30;
                    default -> 1;
                };
        long bytes = (long) (Double.parseDouble(matcher.group(1)) * unit);
        if (bytes < MIN) {
            throw new TypeConversionException(
                    "invalid size '" + text + "': the minimum is 1m (one megabyte)");
        }
        return bytes;
    }
}
