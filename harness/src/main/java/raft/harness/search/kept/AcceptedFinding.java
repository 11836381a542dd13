package raft.harness.search.kept;

import raft.harness.support.files.ShellWords;

import java.util.Collection;
import java.util.List;

/** An accepted finding that a run has shown, as the field "accepted" of JSON output. */
public record AcceptedFinding(String name, String title, String reason) {
    /** Returns those of {@code all} that have not shown. */
    public static List<AcceptedFinding> unused(
            Collection<AcceptedFinding> all, Collection<AcceptedFinding> shown) {
        return all.stream()
                .filter(one -> shown.stream().noneMatch(other -> other.name.equals(one.name)))
                .distinct()
                .toList();
    }

    /** Returns what a search says when it first shows. */
    public String sighting() {
        return "saw the accepted finding " + name + "; the search goes on";
    }

    /** Returns what a search or night says if it has not shown. */
    public String absence() {
        return "The accepted finding %s has not shown. To check for a fix: %s"
                .formatted(name, ShellWords.lab("replay " + ShellWords.quoted(name)));
    }

    public String line() {
        return "Accepted: %s (%s), because: %s".formatted(name, title, reason);
    }
}
