package raft.harness.search.nightly;

import java.util.List;
import java.util.Objects;

/** A nightly run in which a failure has occurred, and the version of the program that it tested. */
public record FailureSighting(String night, ProgramVersion program) {
    /** The first and the last sighting of one finding. */
    public record Span(String finding, FailureSighting firstSeen, FailureSighting lastSeen) {
        public String words() {
            return firstSeen.equals(lastSeen)
                    ? "First and last seen in " + lastSeen.words() + "."
                    : "First seen in " + firstSeen.words() + ", last in " + lastSeen.words() + ".";
        }
    }

    /**
     * @param same the tests of one night that have this finding
     */
    static Span span(String night, FailureKey failureKey, List<NightRun> same) {
        NightRun first = same.getFirst();
        return new Span(
                failureKey.title(),
                Objects.requireNonNullElse(
                        first.firstSeen(), new FailureSighting(night, first.program())),
                new FailureSighting(night, same.getLast().program()));
    }

    public String words() {
        return program.words().isEmpty()
                ? "nightly run " + night
                : program.words() + " (nightly run " + night + ")";
    }
}
