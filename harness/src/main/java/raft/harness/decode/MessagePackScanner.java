package raft.harness.decode;

/** Finds the end of a MessagePack value by counting the values that are still missing. */
final class MessagePackScanner implements Format.Scanner {
    private int at;
    private long missing = 1;

    MessagePackScanner(int start) {
        at = start;
    }

    @Override
    public int end(Input in) {
        while (missing > 0 && at < in.size()) {
            int type = in.at(at);
            int width = MessagePack.countWidth(type);
            if (in.size() < at + 1 + width) {
                return -1;
            }
            long count = MessagePack.count(type, in.bigEndian(at + 1, width));
            at += 1 + width;
            missing--;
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
}
