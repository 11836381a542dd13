package raft.harness.explain.report;

import raft.harness.support.text.PackagedText;

import java.nio.file.Path;

/** Helpers for the HTML pages: escaping, verdict labels, resources and templates. */
public final class Html {
    private Html() {}

    /** Escapes text for use as content or as a quoted attribute. */
    public static String text(String text) {
        StringBuilder out = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '<' -> out.append("&lt;");
                case '>' -> out.append("&gt;");
                case '&' -> out.append("&amp;");
                case '"' -> out.append("&quot;");
                case '\'' -> out.append("&#39;");
                default -> out.append(isAllowed(c) ? c : '\ufffd');
            }
        }
        return out.toString();
    }

    /** An XML parser refuses a whole file, such as junit.xml, that has any other character. */
    private static boolean isAllowed(char c) {
        return c == '\n' || c == '\t' || (c >= ' ' && c <= '\ufffd');
    }

    /** Returns the name of a verdict that people see on a page. */
    static String verdictName(String verdict) {
        return switch (verdict) {
            case "valid" -> "Valid";
            case "violation" -> "Violation";
            case "unknown" -> "Unknown";
            case "insufficient-evidence" -> "Not enough evidence";
            case "error" -> "Error";

            case RunSummary.UNFINISHED -> "Unfinished";
            case RunSummary.UNREADABLE -> "Unreadable";
            default -> verdict;
        };
    }

    /** Returns a verdict as a coloured label. */
    public static String verdict(String verdict, boolean small) {
        return "<span class=\"verdict "
                + text(verdict)
                + (small ? " s" : "")
                + "\">"
                + text(verdictName(verdict))
                + "</span>";
    }

    /** Reads a resource file from this class's package. */
    static String resource(String name) {
        return PackagedText.of(Html.class, name);
    }

    /**
     * Replaces {@code {{NAME}}} placeholders. Inserted text is not searched for placeholders again.
     */
    static String fill(String template, java.util.Map<String, String> parts) {
        StringBuilder out = new StringBuilder();
        int at = 0;
        while (true) {
            int open = template.indexOf("{{", at);
            int close = open < 0 ? -1 : template.indexOf("}}", open);
            if (close < 0) {
                return out.append(template, at, template.length()).toString();
            }
            String part = parts.get(template.substring(open + 2, close));
            if (part == null) {
                throw new IllegalStateException(
                        "no value for " + template.substring(open, close + 2));
            }
            out.append(template, at, open).append(part);
            at = close + 2;
        }
    }

    /** Returns a command with a button that copies it. */
    public static String command(String command) {
        return command(command, "");
    }

    /**
     * The same for a command that names a path. If the page and that path move together, the page
     * corrects the command.
     */
    public static String command(String command, Path named, Path pageFolder) {
        Path link =
                pageFolder
                        .toAbsolutePath()
                        .normalize()
                        .relativize(named.toAbsolutePath().normalize());
        return command(
                command,
                " data-link=\"./%s\" data-name=\"%s\" data-word=\"%s\""
                        .formatted(
                                text(link.toString()),
                                text(String.valueOf(named.getFileName())),
                                text(ShortPath.argument(named))));
    }

    private static String command(String command, String attributes) {
        return "<div class=\"command\"%2$s><pre>%1$s</pre><button type=\"button\" class=\"noprint\" data-copy=\"%1$s\">Copy</button></div>"
                .formatted(text(command), attributes);
    }
}
