package raft.harness.plan.episodes;

import raft.harness.faults.PlannedFault;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * How a search came to a finding. The check of a fix aims at that (docs/replay.md). The names are
 * only hints, so those that a later version of the lab does not know do no harm.
 *
 * @param episodes the names of the last episodes before it showed, the last one first
 * @param families those of all faults that its cluster had had by then
 * @param firstEpisode whether it has shown only in the first episode of a cluster, so that it may
 *     need a new one
 * @param lastFault the last fault of the saved plan that may have caused it; 0 if that is unknown
 */
public record FindingOrigin(
        List<String> episodes, List<String> families, boolean firstEpisode, int lastFault) {

    public static final FindingOrigin UNKNOWN = new FindingOrigin(List.of(), List.of(), false, 0);

    /** The reads that show a lost write may come two episodes after its cause. */
    private static final int EPISODES_MAX = 3;

    /**
     * @param episodes the faults of each episode of a cluster, until the finding showed
     * @param names the name of the episode of each fault that has one, by the fault's ID
     */
    public static FindingOrigin of(List<List<PlannedFault>> episodes, Map<Long, String> names) {
        List<PlannedFault> faults = episodes.stream().flatMap(List::stream).toList();
        return new FindingOrigin(
                faults.reversed().stream()
                        .map(fault -> names.get(fault.id()))
                        .filter(Objects::nonNull)
                        .distinct()
                        .limit(EPISODES_MAX)
                        .toList(),
                faults.stream()
                        .map(fault -> fault.kind().family().label())
                        .distinct()
                        .sorted()
                        .toList(),
                episodes.size() <= 1,
                faults.size());
    }

    /**
     * Returns it for another run that has shown the finding, such as that of a shrunk plan.
     *
     * @param shown the faults of each episode of that run, until the finding showed
     */
    public FindingOrigin in(List<List<PlannedFault>> shown) {
        return new FindingOrigin(
                episodes,
                families,
                firstEpisode && shown.size() <= 1,
                shown.stream().mapToInt(List::size).sum());
    }

    /** Returns it for a finding that the check of another one's fix has met. */
    public FindingOrigin after(FindingOrigin earlier) {
        return new FindingOrigin(
                Stream.concat(episodes.stream().limit(EPISODES_MAX - 1), earlier.episodes.stream())
                        .distinct()
                        .limit(EPISODES_MAX)
                        .toList(),
                Stream.concat(families.stream(), earlier.families.stream())
                        .distinct()
                        .sorted()
                        .toList(),
                firstEpisode && earlier.firstEpisode,
                lastFault);
    }

    /** Returns false if an edit of the file has spoiled it. */
    public boolean isWhole() {
        return episodes != null && families != null && lastFault >= 0;
    }
}
