package raft.harness.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Puts the reading of the messages into words, in the same way for one run and for many. */
final class CoverageText {
    private CoverageText() {}

    static String summary(
            List<String> encodings,
            long count,
            List<String> checked,
            List<String> unchecked,
            CoverageClaims claims) {
        List<String> parts = new ArrayList<>();
        if (count > 0) {
            String how = encodings.isEmpty() ? "" : " (" + String.join(", ", encodings) + ")";
            parts.add(String.format(Locale.ROOT, "read %,d%s", count, how));
        }
        if (!checked.isEmpty()) {
            parts.add("checked " + String.join(", ", checked));
        }
        claims.partlyChecked().forEach(claim -> parts.add("checked " + claim));
        List<String> idle = claims.withoutCases();
        if (!idle.isEmpty()) {
            parts.add("no case arose for " + String.join(", ", idle));
        }
        unchecked.forEach(reason -> parts.add("did not check " + reason));
        return "Messages between nodes: " + String.join("; ", parts);
    }

    static List<String> lines(
            String summary,
            List<Suspicion> warnings,
            List<String> notes,
            List<String> unusedNames) {
        List<String> lines = new ArrayList<>(List.of(summary));
        notes.forEach(note -> lines.add("Note: " + note));
        if (!unusedNames.isEmpty()) {
            lines.add("These lines of raft.names matched no message:");
            unusedNames.forEach(line -> lines.add("  " + line));
        }
        warnings.forEach(warning -> lines.addAll(warning.lines()));
        return lines;
    }
}
