package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

/** An encoding of single values. */
enum Format {
    JSON,
    PICKLE,
    MESSAGE_PACK,
    GOB,
    COMPRESSED;

    /** Finds the end of one value. It continues where it stopped, so its work is linear. */
    interface Scanner {
        /** Returns the index after the value, or -1 if more bytes are needed. */
        int end(Input in);
    }

    /** Returns the format of a value by its first bytes, or null if they have not arrived. */
    static @Nullable Format of(Input in, int start) {
        int first = in.at(start);
        int second = in.at(start + 1);
        int afterLength = in.at(start + (first >= 0xfe ? GobReader.lengthBytes(first) : 1));
        if (first < 0 || (afterLength < 0 && !in.isClosed() && (first <= 0x80 || first >= 0xfe))) {
            return null;
        }
        if ((first < 0x80 || first >= 0xfe) && GobReader.startsDefinition(afterLength)) {
            return GOB;
        }
        if ((first == 0x80 && second >= 2 && second <= 5) || "(}]".indexOf(first) >= 0) {
            return PICKLE;
        }
        // Protocols 0 and 1 start an object with a module: copy_reg, collections or __main__.
        if (first == 'c' && (second == 'c' || second == '_')) {
            return PICKLE;
        }
        if (Compression.isHeader(first, second)) {
            return COMPRESSED;
        }
        return first >= 0x80 ? MESSAGE_PACK : JSON;
    }

    /** Returns whether a message is likely to start here, and not only possible. */
    static boolean startsClearly(Input in, int start) {
        int first = in.at(start);
        Format format = of(in, start);
        return format != null
                && switch (format) {
                    case JSON -> first == '{' || first == '[';
                    case PICKLE -> first == 0x80;
                    case MESSAGE_PACK -> MessagePack.isContainer(first);
                    case GOB, COMPRESSED -> true;
                };
    }

    boolean hasScanner() {
        return this != GOB && this != COMPRESSED;
    }

    Scanner scanner(int start) {
        return switch (this) {
            case JSON -> new JsonScanner(start);
            case PICKLE -> new PickleScanner(start);
            case MESSAGE_PACK -> new MessagePackScanner(start);
            case GOB, COMPRESSED -> throw new Unreadable("a value has no length in front");
        };
    }

    /** Reads bytes that are exactly one value. */
    Decoded read(byte[] bytes) {
        return switch (this) {
            case JSON -> JsonText.read(bytes);
            case PICKLE -> new Unpickler().read(bytes);
            case MESSAGE_PACK -> Decoded.of(MessagePack.read(bytes), MessagePack.ENCODING);
            case GOB -> GobReader.read(bytes);
            case COMPRESSED -> {
                byte[] plain = Compression.expand(bytes);
                Unreadable.unless(of(Input.of(plain), 0) != COMPRESSED, "it is compressed twice");
                yield readAny(plain);
            }
        };
    }

    /** Reads bytes that are exactly one value of any format. */
    static Decoded readAny(byte[] bytes) {
        Format format = of(Input.of(bytes), 0);
        if (format == null) {
            throw new Unreadable("a message is empty");
        }
        Decoded message = format.read(bytes);
        // Too many byte strings are a valid number or string of MessagePack.
        Unreadable.unless(format != MESSAGE_PACK || message.body().isContainer(), "it is unknown");
        return message;
    }
}
