package raft.harness.search.nightly;

import raft.harness.cluster.ClusterKind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One cell of the test matrix.
 *
 * @param faults names of fault families, kinds or recipes joined by "+", or "none", or "all"
 * @param cluster the label of a {@link ClusterKind}
 */
public record Cell(String workload, String faults, String cluster, int nodes) {
    /** Returns a unique, readable name, for example "register, partition+kill, docker, 5 nodes". */
    public String id() {
        return workload + ", " + faults + ", " + cluster + ", " + nodes + " nodes";
    }

    /** Names it for people, as in "Register workload, all faults, 5 containers". */
    public String words() {
        String shown =
                switch (faults) {
                    case "none" -> "no faults";
                    case "storm" -> "random fault schedule";
                    default ->
                            faults.replace("+", " and ")
                                    + (faults.endsWith(" faults") ? "" : " faults");
                };
        String words = "%s workload, %s, %s".formatted(workload, shown, clusterWords());
        return Character.toUpperCase(words.charAt(0)) + words.substring(1);
    }

    /** Names a canary that runs on its cluster, as in "Canary, 5 containers". */
    String canaryWords() {
        return "Canary, " + clusterWords();
    }

    /** Returns for example "5 containers". */
    String clusterWords() {
        return ClusterKind.ofLabel(cluster).nodeWords(nodes);
    }

    boolean isSimulated() {
        return ClusterKind.ofLabel(cluster).isSimulation();
    }

    public boolean isInContainers() {
        return ClusterKind.ofLabel(cluster).isInContainers();
    }

    /**
     * Returns all combinations, ordered so that a nightly run covers many different pairs of values
     * even if it ends early.
     *
     * <p>A pair is, for example, one workload with one fault family. The next cell is always the
     * one whose values and pairs of values occurred least so far. The order depends only on the
     * arguments.
     */
    public static List<Cell> matrix(
            List<String> workloads,
            List<String> faultSets,
            List<String> clusters,
            List<Integer> nodeCounts) {
        List<Cell> left = new ArrayList<>();
        for (String workload : workloads) {
            for (String faults : faultSets) {
                for (String cluster : clusters) {
                    for (int nodes : nodeCounts) {
                        left.add(new Cell(workload, faults, cluster, nodes));
                    }
                }
            }
        }
        List<Cell> ordered = new ArrayList<>();
        Map<List<String>, Integer> ran = new HashMap<>();
        while (!left.isEmpty()) {
            Cell next = left.getFirst();
            int least = next.ran(ran);
            for (Cell cell : left) {
                if (cell.ran(ran) < least) {
                    next = cell;
                    least = cell.ran(ran);
                }
            }
            left.remove(next);
            ordered.add(next);
            next.pairs().forEach(pair -> ran.merge(pair, 1, Integer::sum));
        }
        return ordered;
    }

    private int ran(Map<List<String>, Integer> ran) {
        return pairs().stream().mapToInt(pair -> ran.getOrDefault(pair, 0)).sum();
    }

    /** Returns the cell's values, each alone and in pairs. */
    private List<List<String>> pairs() {
        List<String> values =
                List.of(
                        "workload " + workload,
                        "faults " + faults,
                        "cluster " + cluster,
                        "nodes " + nodes);
        List<List<String>> pairs = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            pairs.add(List.of(values.get(i)));
            for (int j = i + 1; j < values.size(); j++) {
                pairs.add(List.of(values.get(i), values.get(j)));
            }
        }
        return pairs;
    }

    /**
     * Returns this cell's seed for one round (one pass through the matrix). The seed depends only
     * on the cell and the arguments.
     */
    public long seed(long nightSeed, int round) {
        long mixed = nightSeed * 0x9e3779b97f4a7c15L + id().hashCode() * 31L + round;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return Math.floorMod(mixed ^ (mixed >>> 31), 1_000_000_000L) + 1;
    }
}
