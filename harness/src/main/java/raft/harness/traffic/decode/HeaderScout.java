package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Looks for the start of a message behind a {@link FrameHeader}, and suggests the layouts that fit.
 */
final class HeaderScout extends Reader {
    private static final int SIZE_MAX = 24;

    /** A length has a byte below the tab, and comes within this many bytes. */
    private static final int TEXT_BYTES_MAX = 12;

    /** So many bytes tell the format of a message. */
    private static final int START_BYTES = 4;

    private static final List<List<FrameHeader>> HEADERS =
            IntStream.rangeClosed(0, SIZE_MAX).mapToObj(FrameHeader::all).toList();

    private final Payloads payloads;
    private int size = 2;

    HeaderScout(Input in, Payloads payloads) {
        super(in);
        this.payloads = payloads;
    }

    @Override
    List<Reader> suggestions() {
        List<Reader> readers = new ArrayList<>();
        for (; size <= SIZE_MAX && in.size() >= size + START_BYTES; size++) {
            if (Format.startsClearly(in, size) && !isText(Math.min(size, TEXT_BYTES_MAX))) {
                HEADERS.get(size).stream()
                        .filter(this::fits)
                        .forEach(header ->
                                readers.add(new PrefixedReader(in.fork(), header, payloads)));
            }
            // All later starts are inside this message.
            size = in.has(size, "{\"") && Input.isLetter(in.at(size + 2)) ? SIZE_MAX : size;
        }
        return readers;
    }

    private boolean fits(FrameHeader header) {
        Prefix.Frame frame = header.read(in);
        return frame != null
                && frame.length() >= START_BYTES
                && frame.length() <= Limits.MESSAGE_BYTES;
    }

    private boolean isText(int count) {
        return IntStream.range(0, count).allMatch(at -> in.at(at) >= '\t');
    }

    @Override
    @Nullable Decoded next() {
        Unreadable.unless(size <= SIZE_MAX && !isText(TEXT_BYTES_MAX), "it has no header");
        return null;
    }
}
