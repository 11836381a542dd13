package raft.checker.history;

/** Describes a syntax error in any JSON text with the same words as one in a history. */
public final class JsonSyntax {
    private JsonSyntax() {}

    /**
     * @throws HistoryFormatException if the text is not one JSON value
     */
    public static void check(String text) throws HistoryFormatException {
        var in = new Cursor("", text, 1);
        Json.value(in);
        Json.skipSpace(in);
        if (!in.atEnd()) {
            throw in.error("the end of the file was expected, not " + in.here());
        }
    }
}
