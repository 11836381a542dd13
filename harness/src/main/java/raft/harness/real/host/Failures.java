package raft.harness.real.host;

/** Describes exceptions for the evidence of a fault. */
final class Failures {
    private Failures() {}

    /** Returns the message of a failure's innermost cause, in one line. */
    static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String message = root.getMessage();
        return (message == null ? root.getClass().getSimpleName() : message)
                .strip()
                .replaceAll("\\s+", " ");
    }
}
