package raft.harness.traffic.decode;

/** Finds the end of a pickle, and the argument of each of its opcodes. */
final class PickleScanner implements Format.Scanner {
    private static final String NO_ARGUMENT =
            "(.012NRabd}el]ost)u\201\205\206\207\210\211\217\220\221\222\223\224\230";

    /** Opcodes whose argument is one line. GLOBAL and INST have two. */
    private static final String LINE = "FILSVgp";

    private int at;
    private int searched;
    private int linesSeen;
    private int argumentStart;

    PickleScanner(int start) {
        at = start;
    }

    @Override
    public int end(Input in) {
        for (int opcode = step(in); opcode >= 0; opcode = step(in)) {
            if (opcode == '.') {
                return at;
            }
        }
        return -1;
    }

    /** Moves past one opcode and returns it, or returns -1 if more bytes are needed. */
    int step(Input in) {
        int opcode = in.at(at);
        if (opcode < 0) {
            return -1;
        }
        argumentStart = at + 1;
        int end =
                switch (opcode) {
                    case 'K', 'h', 'q', 0x80 -> at + 2;
                    case 'M' -> at + 3;
                    case 'J', 'j', 'r' -> at + 5;
                    case 'G', 0x95 -> at + 9;
                    case 'U', 'C', 0x8a, 0x8c -> endOfCounted(in, 1);
                    case 'T', 'X', 'B', 0x8b -> endOfCounted(in, 4);
                    case 0x8d, 0x8e, 0x96 -> endOfCounted(in, 8);
                    case 'c', 'i' -> endOfLines(in, 2);
                    default -> {
                        if (LINE.indexOf(opcode) >= 0) {
                            yield endOfLines(in, 1);
                        }
                        Unreadable.unless(
                                NO_ARGUMENT.indexOf(opcode) >= 0, "a pickle has an unknown opcode");
                        yield at + 1;
                    }
                };
        if (end < 0 || end > in.size()) {
            return -1;
        }
        at = end;
        return opcode;
    }

    /** Returns the argument of the last opcode, without its length. */
    byte[] argument(Input in) {
        return in.copy(argumentStart, at - argumentStart);
    }

    int position() {
        return at;
    }

    private int endOfCounted(Input in, int width) {
        argumentStart += width;
        if (in.size() < argumentStart) {
            return -1;
        }
        long length = in.littleEndian(at + 1, width);
        Unreadable.unless(
                length >= 0 && length <= Limits.MESSAGE_BYTES, "a message is larger than 16 MB");
        return argumentStart + (int) length;
    }

    private int endOfLines(Input in, int count) {
        searched = Math.max(searched, at + 1);
        while (searched < in.size()) {
            int b = in.at(searched++);
            boolean isOfName =
                    Input.isLetter(b) || Input.isDigit(b) || b == '_' || b == '.' || b >= 0x80;
            Unreadable.unless(count == 1 || isOfName || b == '\n', "a pickle has a malformed name");
            if (b == '\n' && ++linesSeen == count) {
                linesSeen = 0;
                return searched;
            }
        }
        return -1;
    }
}
