package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Reads messages that have their length in front. */
final class PrefixedReader extends Reader {
    /** A length may include a line end or a NUL after the value. */
    private static final int TRAILER_BYTES = 2;

    private static final int UNSCANNED_BYTES_MAX = 8 << 10;
    private static final int SAMPLE_BYTES = 1 << 10;

    private final Prefix prefix;
    private final Payloads payloads;
    private Format.@Nullable Scanner scanner;
    private int valueEnd = -1;
    private long checkedAt = -1;
    private boolean isAtObject;

    /** The format of the first message; null until that message is read. */
    private @Nullable Format format;

    /** The checksums that may follow the last message. */
    private List<String> trailers = List.of();

    private boolean mayHaveTrailers = true;

    PrefixedReader(Input in, Prefix prefix, Payloads payloads) {
        super(in);
        this.prefix = prefix;
        this.payloads = payloads;
    }

    @Override
    @Nullable Decoded next() {
        if (!skipChecksum()) {
            return null;
        }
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

    /** Returns false if more bytes are needed. */
    private boolean skipChecksum() {
        if (trailers.isEmpty()) {
            return true;
        }
        mayHaveTrailers = trailers.stream().anyMatch(checksum -> in.mayHave(0, checksum));
        if (mayHaveTrailers && in.size() < Checksums.BYTES) {
            return false;
        }
        in.skip(mayHaveTrailers ? Checksums.BYTES : 0);
        trailers = List.of();
        return true;
    }

    private Decoded framed(Decoded message, byte[] whole, byte[] payload) {
        if (mayHaveTrailers) {
            trailers = Stream.of(payload, whole).map(Checksums::of).flatMap(List::stream).toList();
        }
        return message.withUnnamed(prefix.rest(whole, payload));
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
        // Nothing refutes a wrong length early in these formats, and a header offers many lengths.
        Unreadable.unless(
                found.hasScanner()
                        || !(prefix instanceof FrameHeader)
                        || end <= UNSCANNED_BYTES_MAX,
                "a length is out of range");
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
        boolean mayBeChance =
                found == Format.MESSAGE_PACK && (start == 1 || prefix instanceof FrameHeader);
        Unreadable.unless(!mayBeChance || MessagePack.hasNames(payload), "it is unknown");
        Unreadable.unless(
                !message.body().isNumber() || found != Format.JSON, "it is only a number");
        format = found;
        return framed(message, in.take(end), payload);
    }

    private void scan(Format found, int start, int end) {
        if (scanner == null) {
            boolean isScalar =
                    found == Format.MESSAGE_PACK && !MessagePack.isContainer(in.at(start));
            Unreadable.unless(!isScalar, "it is only a scalar");
            scanner = found.scanner(start);
            isAtObject = in.at(start) == '{';
        }
        if (valueEnd < 0) {
            valueEnd = scanner.end(in);
        }
        int slack = found == Format.JSON ? TRAILER_BYTES : 0;
        boolean fits = valueEnd < 0 ? in.size() < end : valueEnd <= end && valueEnd >= end - slack;
        Unreadable.unless(fits, "a length does not match its message");
    }

    private @Nullable Decoded later(Prefix.Frame frame, Format known) {
        // A wrong length would swallow many messages without notice.
        if (frame.length() > Limits.HEADER_BYTES && !isLikely(frame, known)) {
            return null;
        }
        Unreadable.unless(frame.length() >= 0, "a length is out of range");
        int length = Limits.checkSize(frame.length());
        if (in.size() < frame.start() + length) {
            return null;
        }
        byte[] whole = in.take(frame.start() + length);
        byte[] payload = Arrays.copyOfRange(whole, frame.start(), whole.length);
        try {
            return framed(known.read(payload), whole, payload);
        } catch (RuntimeException e) {
            // The user's decoder reads streams, so it expects the prefix too.
            Decoded message = payloads.readOwn(whole);
            return framed(message != null ? message : Decoded.unread(payload, e), whole, payload);
        }
    }

    /**
     * Returns false if more bytes are needed, and fails if a long frame does not start like a long
     * message.
     */
    private boolean isLikely(Prefix.Frame frame, Format known) {
        if (checkedAt == in.position()) {
            return true;
        }
        int seen = Math.min(in.size(), frame.start() + SAMPLE_BYTES);
        if (seen < frame.start() + Checksums.BYTES) {
            return false;
        }
        Input sample = Input.unfinished(in.copy(0, seen));
        boolean goesOn =
                Format.of(sample, frame.start()) == known
                        && (!known.hasScanner() || known.scanner(frame.start()).end(sample) < 0);
        Unreadable.unless(goesOn, "a length does not match its message");
        checkedAt = seen == frame.start() + SAMPLE_BYTES ? in.position() : -1;
        return checkedAt >= 0;
    }

    @Override
    boolean isBetweenMessages() {
        return in.size() == 0 || (format != null && Prefix.isTrailer(in));
    }

    @Override
    boolean isPromising() {
        return scanner instanceof JsonScanner && isAtObject;
    }
}
