package raft.harness.traffic.decode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

/** Reads values that follow each other without a length, with or without separators. */
final class BareReader extends Reader {
    private static final int RECORD_SEPARATOR = 0x1e;

    private final Link link;
    private final MessagePackRpc rpc;
    private final PickleSeries pickles = new PickleSeries();
    private Format.@Nullable Scanner scanner;

    /** The format of the first message; null until that message is read. */
    private @Nullable Format format;

    private int separator = -1;
    private boolean isAfterValue;
    private boolean isAtLineStart;
    private boolean isInOtherLine;
    private boolean hasSkipped;
    private boolean isExpected;

    BareReader(Input in, Link link) {
        super(in);
        this.link = link;
        this.rpc = new MessagePackRpc(link);
    }

    @Override
    @Nullable Decoded next() {
        if (isInOtherLine) {
            return otherLine();
        }
        if (scanner == null) {
            skipSeparators();
        }
        Format current = format != null ? format : Format.of(in, 0);
        if (current == null || in.size() == 0) {
            return null;
        }
        if (scanner == null) {
            checkStart(current);
            scanner = current.scanner(0);
        }
        int end;
        try {
            end = scanner.end(in);
        } catch (Unreadable e) {
            // After a broken object, the next line could be a part of it and look like a message.
            if (format != Format.JSON || !isAtLineStart || !Input.isLetter(in.at(0))) {
                throw e;
            }
            isInOtherLine = true;
            return otherLine();
        }
        return end < 0 ? null : take(current, Limits.checkSize(end));
    }

    private void checkStart(Format current) {
        if (format == null) {
            isExpected = current == link.bareFormat;
            // A number is more likely a length or a node's ID than a message.
            Unreadable.unless(!Input.isDigit(in.at(0)) && in.at(0) != '-', "it is only a number");
            Unreadable.unless(current == Format.JSON || !hasSkipped, "it starts with blanks");
        }
        if (current == Format.MESSAGE_PACK && !MessagePack.isContainer(in.at(0))) {
            // Most bytes are a valid number, so numbers would turn any data into messages.
            boolean isWordOrFlag = in.at(0) > 0xa0 && in.at(0) <= 0xc3;
            boolean isKnown = format != null || isExpected;
            Unreadable.unless(isKnown && isWordOrFlag, "a MessagePack value is not a message");
        }
    }

    private Decoded take(Format current, int end) {
        Decoded message =
                current == Format.PICKLE
                        ? pickles.read(in.copy(0, end))
                        : current.read(in.copy(0, end));
        // Two bytes such as "]." are a pickle of protocol 1, but more likely chance.
        boolean mayBeChance = format == null && current == Format.PICKLE && end < 4;
        Unreadable.unless(!mayBeChance || isExpected, "it is unknown");
        if (current == Format.MESSAGE_PACK) {
            boolean isKnown = format != null || isExpected;
            Unreadable.unless(isKnown || MessagePack.hasNames(in.copy(0, end)), "it is unknown");

            message = rpc.unwrap(message);
        }
        in.skip(end);
        format = current;
        scanner = null;
        isAfterValue = true;
        isAtLineStart = false;
        return message;
    }

    /** Reads a line such as "PING" between lines of JSON. */
    private @Nullable Decoded otherLine() {
        String line = in.takeLine();
        if (line == null) {
            return null;
        }
        Unreadable.unless(!line.endsWith("{") && !line.endsWith("["), "some text is not JSON");
        isInOtherLine = false;
        scanner = null;
        return Decoded.unread(line.getBytes(ISO_8859_1));
    }

    private void skipSeparators() {
        while (format != Format.MESSAGE_PACK && in.size() > 0) {
            int b = in.at(0);
            if (separator < 0
                    && isAfterValue
                    && (b < ' ' || "|;,#$~^&@!%*\177\377".indexOf(b) >= 0)) {
                separator = b;
            }
            // A separator that changes from message to message would be data.
            if (b != separator && b != RECORD_SEPARATOR && !Input.isBlank(b)) {
                return;
            }
            if (Input.isBlank(separator)) {
                separator = -1;
            }
            isAtLineStart = b == '\n';
            isAfterValue = false;
            hasSkipped = true;
            in.skip(1);
        }
    }

    @Override
    void chosen() {
        link.bareFormat = format;
    }

    @Override
    boolean isWeak(Decoded message) {
        JsonNode body = message.body();
        if (isExpected || format == Format.PICKLE) {
            return false;
        }
        return format == Format.JSON ? !body.isContainer() : !body.isObject() || body.isEmpty();
    }

    @Override
    long heldBytes() {
        return pickles.heldBytes();
    }

    @Override
    boolean isPromising() {
        return scanner instanceof JsonScanner && Format.startsClearly(in, 0);
    }
}
