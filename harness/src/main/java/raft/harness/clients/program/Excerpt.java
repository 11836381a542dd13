package raft.harness.clients.program;

/** Quotes the output of a program in a message for the user. */
public final class Excerpt {
    private static final int LENGTH_MAX = 300;

    /** Colours and other commands for a terminal. */
    private static final String ESCAPES = "\u001b\\[[0-9;?]*[a-zA-Z]";

    private Excerpt() {}

    /** Returns the beginning of a text in one line, without control characters. */
    public static String of(String text) {
        String start = text.length() <= LENGTH_MAX ? text : text.substring(0, LENGTH_MAX) + "…";
        String line = start.replaceAll(ESCAPES, "").replaceAll("[\\p{Cc}\\s]+", " ").strip();
        return line.isEmpty() ? "unprintable characters" : line;
    }
}
