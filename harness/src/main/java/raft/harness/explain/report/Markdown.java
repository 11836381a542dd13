package raft.harness.explain.report;

/** Keeps text from becoming markup, a link or a mention. */
public final class Markdown {
    private Markdown() {}

    public static String plain(String text) {
        return text.replaceAll("([\\\\`*_\\[\\]<>#|~&@$])", "\\\\$1")
                .replaceAll("[\\s\\p{Cntrl}]+", " ");
    }
}
