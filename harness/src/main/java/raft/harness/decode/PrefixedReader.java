package raft.harness.decode;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/** Reads messages that have their length in front. */
final class PrefixedReader extends Reader {
    /** A length may include a line end or a NUL after the value. */
    private static final int TRAILER_BYTES = 2;

    private final Prefix prefix;
    private final Payloads payloads;
    private Format.@Nullable Scanner scanner;
    private int valueEnd = -1;

    /** The format of the first message; null until that message is read. */
    private @Nullable Format format;

    PrefixedReader(Input in, Prefix prefix, Payloads payloads) {
        super(in);
        this.prefix = prefix;
        this.payloads = payloads;
    }

    @Override
    @Nullable Decoded next() {
        Prefix.Frame frame = prefix.read(in);
        while (format != null && frame != null && frame.length() == 0) {
            in.skip(frame.start());
            frame = prefix.read(in);
        }
        if (frame == null) {
            return null;
        }
        return format == null ? first(frame) : later(frame, format);
    }

    /** Scans the first message while it arrives, so that a wrong guess fails early. */
    private @Nullable Decoded first(Prefix.Frame frame) {
        int start = frame.start();
        Unreadable.unless(
                frame.length() >= 2 && frame.length() <= Integer.MAX_VALUE / 2,
                "a length is out of range");
        Format found = Format.of(in, start);
        if (found == null) {
            return null;
        }
        int end = start + (int) frame.length();
        if (found.hasScanner()) {
            scan(found, start, end);
        }
        if (frame.length() > Limits.MESSAGE_BYTES) {
            // Only the start of an object makes it likely that the bytes were meant as a length.
            boolean isLikely = found == Format.PICKLE || in.at(start) == '{';
            throw new Unreadable("a message is larger than 16 MB", isLikely);
        }
        if (in.size() < end) {
            return null;
        }
        byte[] payload = in.copy(start, end - start);
        Decoded message = Format.readAny(payload);
        boolean mayBeChance = found == Format.MESSAGE_PACK && start == 1;
        Unreadable.unless(!mayBeChance || MessagePack.hasNames(payload), "it is unknown");
        Unreadable.unless(
                !message.body().isNumber() || found != Format.JSON, "it is only a number");
        in.skip(end);
        format = found;
        return message;
    }

    private void scan(Format found, int start, int end) {
        if (scanner == null) {
            boolean isScalar =
                    found == Format.MESSAGE_PACK && !MessagePack.isContainer(in.at(start));
            Unreadable.unless(!isScalar, "it is only a scalar");
            scanner = found.scanner(start);
        }
        if (valueEnd < 0) {
            valueEnd = scanner.end(in);
        }
        int slack = found == Format.JSON ? TRAILER_BYTES : 0;
        boolean fits = valueEnd < 0 ? in.size() < end : valueEnd <= end && valueEnd >= end - slack;
        Unreadable.unless(fits, "a length does not match its message");
    }

    private @Nullable Decoded later(Prefix.Frame frame, Format known) {
        int length = Limits.checkSize(frame.length());
        if (in.size() < frame.start() + length) {
            return null;
        }
        byte[] whole = in.take(frame.start() + length);
        byte[] payload = Arrays.copyOfRange(whole, frame.start(), whole.length);
        try {
            return known.read(payload);
        } catch (RuntimeException e) {
            // The user's decoder reads streams, so it expects the prefix too.
            Decoded message = payloads.readOwn(whole);
            return message != null ? message : Decoded.unread(payload);
        }
    }

    @Override
    boolean isBetweenMessages() {
        return in.size() == 0 || (format != null && Prefix.isTrailer(in));
    }
}
