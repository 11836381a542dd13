package raft.harness.traffic.decode;

/** Says why bytes cannot be read. It has no stack trace, because every wrong guess throws one. */
final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Whether a limit was exceeded by bytes that were well-formed up to that point. */
    final boolean isLimit;

    Unreadable(String why) {
        this(why, false);
    }

    Unreadable(String why, boolean isLimit) {
        super(why, null, false, false);
        this.isLimit = isLimit;
    }

    static void unless(boolean condition, String why) {
        if (!condition) {
            throw new Unreadable(why);
        }
    }
}
