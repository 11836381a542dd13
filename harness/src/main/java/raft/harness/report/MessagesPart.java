package raft.harness.report;

import java.util.List;

/** The part of a page that says what the messages between nodes have shown. */
public final class MessagesPart {
    private MessagesPart() {}

    /** Returns the HTML for the lines that a terminal shows, or "" if there are none. */
    public static String of(List<String> lines) {
        if (lines.isEmpty()) {
            return "";
        }
        return "<pre class=\"reading\">" + Html.text(String.join("\n", lines)) + "</pre>";
    }
}
