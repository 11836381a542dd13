package raft.harness.traffic.decode;

import java.util.List;

/** A form of the few bytes with which a node may introduce itself before its first message. */
interface Greeting {
    int NAME_BYTES = 64;

    List<Greeting> ALL =
            List.of(
                    Greeting::line,
                    name(Prefix.fixed(1, true)),
                    name(Prefix.fixed(2, true)),
                    name(Prefix.fixed(4, true)),
                    name(Prefix.fixed(4, false)),
                    id(1),
                    id(2),
                    id(4),
                    id(8));

    /** Returns the length of the greeting, or -1 if more bytes are needed. */
    int length(Input in);

    private static int line(Input in) {
        for (int at = 0; at < in.size(); at++) {
            int b = in.at(at);
            if (b == '\n' || (b == 0 && at > 0)) {
                return at + 1;
            }
            Unreadable.unless(at < NAME_BYTES && (isOfName(b) || b == '\r'), "it is not a name");
        }
        return -1;
    }

    /** Accepts only small numbers and ports, because other bytes are more likely a header. */
    private static Greeting id(int width) {
        return in -> {
            if (in.size() < width) {
                return -1;
            }
            int bits = Math.min(16, 4 * width + 1);
            boolean isSmall =
                    in.bigEndian(0, width) >>> bits == 0 || in.littleEndian(0, width) >>> bits == 0;
            Unreadable.unless(
                    isSmall || (width == 1 && Input.isDigit(in.at(0))), "it is not an ID");
            return width;
        };
    }

    private static Greeting name(Prefix prefix) {
        return in -> {
            Prefix.Frame frame = prefix.read(in);
            if (frame == null) {
                return -1;
            }
            Unreadable.unless(
                    frame.length() > 0 && frame.length() <= NAME_BYTES, "it is not a name");
            int end = frame.start() + (int) frame.length();
            for (int at = frame.start(); at < Math.min(end, in.size()); at++) {
                Unreadable.unless(isOfName(in.at(at)), "it is not a name");
            }
            return in.size() < end ? -1 : end;
        };
    }

    private static boolean isOfName(int b) {
        return Input.isLetter(b) || Input.isDigit(b) || " _-.:/@=".indexOf(b) >= 0;
    }
}
