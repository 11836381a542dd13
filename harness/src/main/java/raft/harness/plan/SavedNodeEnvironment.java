package raft.harness.plan;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Where and when nodes ran under the scheduler, and which variables they inherited. Paths and
 * variables move a program's memory, and so its garbage collections.
 *
 * @param folder the one in which the nodes started
 * @param ids their user and group, as for chown
 * @param lengths of each variable's value, which may be a secret
 * @param values of the few variables that name the user, the locale and the search path
 * @param interpreters the paths of those that the commands name
 * @param date what their wall clocks showed at the start, in ISO 8601
 * @param images the digest of each image in which they ran, by its name
 * @param imageIds the IDs of today's images, by which plans of 0.4.0 name them; never saved
 */
public record SavedNodeEnvironment(
        String folder,
        String ids,
        Map<String, Long> lengths,
        Map<String, String> values,
        List<String> interpreters,
        String date,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> images,
        @JsonIgnore Set<String> imageIds) {

    /** The date of all runs whose plans name none. */
    public static final String OLD_DATE = "2027-01-15T08:00:00Z";

    public SavedNodeEnvironment {
        // A user may have removed a field from the file.
        folder = Objects.requireNonNullElse(folder, "");
        ids = Objects.requireNonNullElse(ids, "");
        date = Objects.requireNonNullElse(date, OLD_DATE);
        lengths = present(lengths);
        values = present(values);
        images = present(images);
        imageIds = Objects.requireNonNullElse(imageIds, Set.of());
        interpreters =
                interpreters == null
                        ? List.of()
                        : interpreters.stream().filter(Objects::nonNull).toList();
    }

    public SavedNodeEnvironment(
            String folder,
            String ids,
            Map<String, Long> lengths,
            Map<String, String> values,
            List<String> interpreters,
            String date,
            Map<String, String> images) {
        this(folder, ids, lengths, values, interpreters, date, images, Set.of());
    }

    /** Returns the environment of nodes in containers, which inherit nothing. */
    public static SavedNodeEnvironment ofImages(
            String date, Map<String, String> images, Set<String> imageIds) {
        return new SavedNodeEnvironment(
                "", "", Map.of(), Map.of(), List.of(), date, images, imageIds);
    }

    /** Returns it as far as a replay can restore it. */
    public SavedNodeEnvironment withoutImages() {
        return new SavedNodeEnvironment(folder, ids, lengths, values, interpreters, date, Map.of());
    }

    /** Returns the names of the images that have another digest today. */
    public List<String> otherImages(SavedNodeEnvironment today) {
        return Maps.difference(images, today.images).entriesDiffering().keySet().stream()
                .filter(name -> !today.imageIds.contains(images.get(name)))
                .toList();
    }

    private static <V> Map<String, V> present(@Nullable Map<String, V> all) {
        return all == null
                ? Map.of()
                : ImmutableSortedMap.copyOf(Maps.filterValues(all, Objects::nonNull));
    }

    /**
     * Returns the variables that differ visibly from those of another environment. Those that it
     * lacks come first.
     */
    public List<String> otherVariables(SavedNodeEnvironment today) {
        return Sets.union(lengths.keySet(), today.lengths.keySet()).stream()
                .filter(name -> !name.equals("PWD"))
                .filter(name ->
                        !Objects.equals(lengths.get(name), today.lengths.get(name))
                                || (values.containsKey(name)
                                        && !values.get(name).equals(today.values.get(name))))
                .sorted(Comparator.comparing(today.lengths::containsKey))
                .toList();
    }
}
