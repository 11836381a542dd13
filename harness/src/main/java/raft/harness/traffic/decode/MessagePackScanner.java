package raft.harness.traffic.decode;

/**
 * Finds the end of a MessagePack value by counting the values that are still missing. The library
 * cannot continue in the middle of a value.
 */
final class MessagePackScanner implements Format.Scanner {
    private int at;
    private long missing = 1;

    /** The containers that have just opened in a row. The message is at least that deep. */
    private int openedCount;

    MessagePackScanner(int start) {
        at = start;
    }

    @Override
    public int end(Input in) {
        while (missing > 0 && at < in.size()) {
            int type = in.at(at);
            int width = countWidth(type);
            if (in.size() < at + 1 + width) {
                return -1;
            }
            long count = count(type, in.bigEndian(at + 1, width));
            at += 1 + width;
            missing--;
            openedCount = MessagePack.isContainer(type) && count > 0 ? openedCount + 1 : 0;
            Limits.checkDepth(openedCount);
            if (MessagePack.isContainer(type)) {
                missing += MessagePack.isMap(type) ? 2 * count : count;
                Unreadable.unless(missing <= Limits.VALUES, "a message has too many values");
            } else {
                Unreadable.unless(count <= Limits.MESSAGE_BYTES, "a message is larger than 16 MB");
                at += (int) count;
            }
        }
        return missing == 0 && at <= in.size() ? at : -1;
    }

    /** Returns the number of bytes after a type byte that hold a length or a count. */
    private static int countWidth(int type) {
        return switch (type) {
            case 0xc4, 0xc7, 0xd9 -> 1;
            case 0xc5, 0xc8, 0xda, 0xdc, 0xde -> 2;
            case 0xc6, 0xc9, 0xdb, 0xdd, 0xdf -> 4;
            case 0xc1 -> throw new Unreadable("it is not MessagePack");
            default -> 0;
        };
    }

    /** Returns the number of entries of a container, or the number of bytes of another value. */
    private static long count(int type, long written) {
        if (type >= 0x80 && type < 0xc0) {
            return type & (type < 0xa0 ? 0x0f : 0x1f);
        }
        return switch (type) {
            case 0xc7, 0xc8, 0xc9 -> written + 1;
            case 0xca -> 4;
            case 0xcb -> 8;
            case 0xcc, 0xcd, 0xce, 0xcf, 0xd0, 0xd1, 0xd2, 0xd3 -> 1L << (type & 3);
            case 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 -> 1 + (1L << (type - 0xd4));
            default -> written;
        };
    }
}
