package raft.harness.search.nightly;

import raft.harness.search.shards.Shard;

import java.util.List;
import java.util.Objects;

/**
 * The options of a night (one nightly run), saved in night.json. An unfinished night is resumed
 * only if it is started again with the same options.
 *
 * @param matrix all combinations of workload, faults, cluster and node count, including those that
 *     other machines test
 * @param budgetMillis time for all tests together; see {@link TimePlanner}
 * @param timeMillis how long clients send requests in a test that is not shortened
 * @param rate operations started per second
 * @param seed seed of the night; 0 derives one from the start time
 * @param roundsMax maximum number of tests of each combination
 * @param canaries planted bugs that must be found, at most one for each kind of cluster
 * @param scoreMillis time for measuring how many planted bugs the simulation finds; 0 to skip this
 *     step
 * @param shard the part of the matrix that this machine tests
 * @param source what is tested, for example "commit 1a2b3c4", or "" if unknown
 * @param subject what is under test
 */
public record NightOptions(
        List<Cell> matrix,
        long budgetMillis,
        long timeMillis,
        double rate,
        long seed,
        int roundsMax,
        List<Canary> canaries,
        long scoreMillis,
        Shard shard,
        String source,
        Tested subject) {
    /**
     * What a night tests.
     *
     * @param arguments the options of {@code test} that name it, and that all its tests share
     * @param identity equal for two nights whose failures can be compared; "" for our own node
     * @param searches whether a test begins with a search, if there is time
     * @param leftOut the options that a test does not get, because it chooses them itself
     * @param unserved the workloads that the night leaves out, because it cannot serve them
     * @param searchArguments the options that all its searches share
     */
    public record Tested(
            List<String> arguments,
            String identity,
            boolean searches,
            List<String> leftOut,
            List<String> unserved,
            List<String> searchArguments) {
        public static final Tested OWN_NODE =
                new Tested(List.of(), "", false, List.of(), List.of(), List.of());

        public Tested {
            leftOut = Objects.requireNonNullElse(leftOut, List.of());
            unserved = Objects.requireNonNullElse(unserved, List.of());
            searchArguments = Objects.requireNonNullElse(searchArguments, List.of());
        }

        /** Says which workloads the night leaves out, or returns "". */
        public String unservedWords() {
            return unserved.isEmpty()
                    ? ""
                    : "Left out, because the store or its client lacks their operations: "
                            + String.join(", ", unserved)
                            + ".";
        }
    }

    /** Creates the options of a night of our own node. */
    public NightOptions(
            List<Cell> matrix,
            long budgetMillis,
            long timeMillis,
            double rate,
            long seed,
            int roundsMax,
            List<Canary> canaries,
            long scoreMillis,
            Shard shard,
            String source) {
        this(
                matrix,
                budgetMillis,
                timeMillis,
                rate,
                seed,
                roundsMax,
                canaries,
                scoreMillis,
                shard,
                source,
                Tested.OWN_NODE);
    }

    /**
     * A planted bug that the night must find.
     *
     * @param bug name as in {@code ./raft test --bug}
     * @param cluster where the bug is planted, "docker" or "sim"
     */
    public record Canary(String bug, String cluster) {}

    public NightOptions {
        matrix = List.copyOf(matrix);
        canaries = List.copyOf(canaries);
        // Nights of earlier versions tested only our own node.
        subject = Objects.requireNonNullElse(subject, Tested.OWN_NODE);
    }

    /** Returns the combinations that this machine tests. */
    List<Cell> cells() {
        return shard.part(matrix);
    }

    /** Returns these options with another matrix and source. */
    NightOptions with(List<Cell> otherMatrix, String otherSource) {
        return new NightOptions(
                otherMatrix,
                budgetMillis,
                timeMillis,
                rate,
                seed,
                roundsMax,
                canaries,
                scoreMillis,
                shard,
                otherSource,
                subject);
    }

    /** Returns these options for other nodes. */
    NightOptions with(Tested other) {
        return new NightOptions(
                matrix,
                budgetMillis,
                timeMillis,
                rate,
                seed,
                roundsMax,
                canaries,
                scoreMillis,
                shard,
                source,
                other);
    }

    /** Returns the options of the same night on another shard. */
    NightOptions withShard(Shard other) {
        return new NightOptions(
                matrix,
                budgetMillis,
                timeMillis,
                rate,
                seed,
                roundsMax,
                canaries,
                scoreMillis,
                other,
                source,
                subject);
    }

    /** Returns these options without the identity, whose paths differ between machines. */
    NightOptions anywhere() {
        return with(
                new Tested(
                        subject.arguments,
                        "",
                        subject.searches,
                        subject.leftOut,
                        subject.unserved,
                        subject.searchArguments));
    }
}
