package raft.harness.faults;

import com.google.common.collect.Sets;

import raft.harness.faults.FaultKind.Family;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The faults that the user asked for. The user can name a kind of fault ("clock-jump"), a family of
 * kinds ("partition"), or a {@link Recipe}, which is a predefined sequence of faults.
 *
 * @param requests in the order of the command line
 */
public record FaultChoice(List<Request> requests) {
    /** After a name in {@code --faults}: inject this only where it is possible. */
    public static final String OPTIONAL = "?";

    /** The value of {@code --faults} for {@link #NONE}. */
    public static final String NO_FAULTS = "none";

    /** The value of {@code --faults} for a chain of episodes. */
    public static final String STORM = "storm";

    /** The kinds that such a storm may use. Every Raft must survive them. */
    public static final Set<FaultKind> STORM_KINDS =
            Sets.immutableEnumSet(
                    FaultKind.PARTITION_ONE,
                    FaultKind.PARTITION_MINORITY,
                    FaultKind.PARTITION_MAJORITY,
                    FaultKind.PARTITION_BARE_MAJORITY,
                    FaultKind.PARTITION_LINK,
                    FaultKind.PARTITION_LEADER_ALONE,
                    FaultKind.PARTITION_LEADER_MINORITY,
                    FaultKind.PARTITION_LEADER_MUTE,
                    FaultKind.PARTITION_LEADER_DEAF,
                    FaultKind.KILL_ONE,
                    FaultKind.KILL_LEADER,
                    FaultKind.KILL_MAJORITY,
                    FaultKind.KILL_ALL,
                    FaultKind.PAUSE_ONE,
                    FaultKind.PAUSE_LEADER,
                    FaultKind.PAUSE_MAJORITY,
                    FaultKind.PACKETS_HOLD,
                    FaultKind.PACKETS_HOLD_LEADER,
                    FaultKind.PACKETS_LATE_IN,
                    FaultKind.PACKETS_LATE_OUT,
                    FaultKind.PACKETS_DUPLICATE,
                    FaultKind.PACKETS_LOSS,
                    FaultKind.PACKETS_DELAY,
                    FaultKind.PACKETS_REORDER,
                    FaultKind.CLOCK_DRIFT,
                    FaultKind.CLOCK_JUMP,
                    FaultKind.DISK_LOST_WRITES,
                    FaultKind.DISK_LOST_WRITES_LEADER,
                    FaultKind.DISK_LOST_WRITES_ALL);

    public static final FaultChoice NONE = new FaultChoice(List.of());
    public static final FaultChoice USUAL = of(Family.USUAL);

    /**
     * One family, kind or recipe that the user asked for.
     *
     * @param label the name that the user wrote, for example "partition" or "clock-jump"
     * @param kinds the kinds from which a plan may choose
     * @param recipes the recipes from which a plan may choose
     * @param insisted if true, a run that skips every fault of this request ends with "not enough
     *     evidence". It is false for "all", because "all" asks only for what the cluster supports
     */
    public record Request(
            String label, Set<FaultKind> kinds, List<Recipe> recipes, boolean insisted) {
        public Request {
            recipes = List.copyOf(recipes);
            kinds =
                    kinds.isEmpty()
                            ? Set.of()
                            : java.util.Collections.unmodifiableSet(EnumSet.copyOf(kinds));
        }

        /**
         * Returns whether this request is for any fault of a family, as those of a saved plan are.
         */
        public boolean isForFamily() {
            return Stream.of(Family.values()).anyMatch(family -> family.label().equals(label));
        }

        /** Weight of this request when a plan chooses its faults. */
        int weight() {
            return Stream.concat(
                            kinds.stream().map(FaultKind::family),
                            recipes.stream().map(Recipe::family))
                    .mapToInt(family -> family.weight)
                    .max()
                    .orElse(1);
        }

        /** Returns the kinds that a plan may contain because of this request. */
        public Set<FaultKind> allKinds() {
            Set<FaultKind> all = EnumSet.noneOf(FaultKind.class);
            all.addAll(kinds);
            recipes.forEach(recipe -> all.addAll(recipe.kinds()));
            return all;
        }

        /**
         * Returns whether this fault satisfies the request. For a recipe, only its last fault does.
         */
        public boolean isMetBy(PlannedFault fault) {
            return kinds.contains(fault.kind())
                    || recipes.stream().anyMatch(recipe -> recipe.isCompletedBy(fault));
        }

        /** Returns this request without some kinds, and without the recipes that need them. */
        private Request without(Collection<FaultKind> impossible) {
            return new Request(
                    label,
                    kinds.stream()
                            .filter(kind -> !impossible.contains(kind))
                            .collect(Collectors.toSet()),
                    recipes.stream()
                            .filter(recipe -> Collections.disjoint(recipe.kinds(), impossible))
                            .toList(),
                    insisted);
        }

        private boolean isEmpty() {
            return kinds.isEmpty() && recipes.isEmpty();
        }
    }

    public FaultChoice {
        requests = List.copyOf(requests);
    }

    public static FaultChoice of(Collection<Family> families) {
        return new FaultChoice(
                families.stream().distinct().sorted().map(f -> request(f, true)).toList());
    }

    private static Request request(Family family, boolean insisted) {
        List<Recipe> recipes = Recipe.of(family).stream().filter(Recipe::isUsual).toList();
        return new Request(
                family.label(), Set.copyOf(FaultKind.drawnOf(family)), recipes, insisted);
    }

    /**
     * Adds each recipe that is meant for runs with {@code --bin} ({@link Recipe#isForPrograms}), if
     * its family was requested. The recipe becomes a request of its own, so that every plan
     * contains it.
     */
    public FaultChoice forPrograms() {
        List<String> labels = labels();
        List<Request> all = new ArrayList<>(requests);
        for (Recipe recipe : Recipe.values()) {
            if (recipe.isForPrograms()
                    && labels.contains(recipe.family().label())
                    && !labels.contains(recipe.label())) {
                all.add(new Request(recipe.label(), Set.of(), List.of(recipe), false));
            }
        }
        return new FaultChoice(all);
    }

    /** Returns the kinds of the family "clock" if it was requested as a whole. */
    public Set<FaultKind> skews() {
        return requests.stream()
                .filter(FaultChoice::isForClocks)
                .findFirst()
                .map(Request::kinds)
                .orElse(Set.of());
    }

    private static boolean isForClocks(Request request) {
        return request.label().equals(Family.CLOCK.label());
    }

    /**
     * Gives the slots of the family "clock" to {@link Recipe#CLOCK_PAST_LEASE}, if its partitions
     * are allowed too. The family's other kinds then come from {@link ClockSkews}.
     */
    public FaultChoice againstLeases() {
        Recipe recipe = Recipe.CLOCK_PAST_LEASE;
        if (!kinds().containsAll(recipe.kinds())) {
            return this;
        }
        Request instead = new Request(recipe.label(), Set.of(), List.of(recipe), false);
        return new FaultChoice(
                requests.stream().map(one -> isForClocks(one) ? instead : one).toList());
    }

    /**
     * Parses the value of {@code --faults}: families, kinds and recipes separated by commas, {@code
     * none}, or {@code all}.
     *
     * @throws IllegalArgumentException if a name is unknown; the message suggests valid names
     */
    public static FaultChoice parse(String text) {
        Map<String, Request> requests = new LinkedHashMap<>();
        for (String part : text.split("[,+]", -1)) {
            String word = part.strip();
            for (Request request : requested(word)) {
                requests.merge(request.label(), request, (a, b) -> a.insisted() ? a : b);
            }
        }
        if (requests.containsKey(STORM) && requests.size() > 1) {
            throw new IllegalArgumentException(
                    "'storm' is a random fault schedule that fills the whole run, so it cannot be"
                            + " combined with other faults");
        }
        return new FaultChoice(new ArrayList<>(requests.values()));
    }

    private static List<Request> requested(String word) {
        if (word.length() > 1 && word.endsWith(OPTIONAL)) {
            return requested(word.substring(0, word.length() - 1)).stream()
                    .map(one -> new Request(one.label(), one.kinds(), one.recipes(), false))
                    .toList();
        }
        if (word.equals(NO_FAULTS)) {
            return List.of();
        }
        if (word.equals(STORM)) {
            return List.of(new Request(word, STORM_KINDS, List.of(), true));
        }
        if (word.equals("all")) {
            return Stream.of(Family.values()).map(family -> request(family, false)).toList();
        }
        for (Family family : Family.values()) {
            if (family.label().equals(word)) {
                return List.of(request(family, true));
            }
        }
        for (FaultKind kind : FaultKind.values()) {
            if (kind.label().equals(word)) {
                return List.of(new Request(word, EnumSet.of(kind), List.of(), true));
            }
        }
        for (Recipe recipe : Recipe.values()) {
            if (recipe.label().equals(word)) {
                return List.of(new Request(word, Set.of(), List.of(recipe), true));
            }
        }
        throw new IllegalArgumentException(unknown(word));
    }

    /** Returns the names of all kinds and recipes. */
    public static Stream<String> names() {
        return Stream.concat(
                Stream.of(FaultKind.values()).map(FaultKind::label),
                Stream.of(Recipe.values()).map(Recipe::label));
    }

    /** Returns the message for an unknown name. It suggests similar names, or else all families. */
    private static String unknown(String word) {
        String families =
                Stream.of(Family.values()).map(Family::label).collect(Collectors.joining(", "));
        String first = word.split("-", -1)[0];
        String near =
                names().filter(name -> name.startsWith(first + "-"))
                        .collect(Collectors.joining(", "));
        return "unknown fault '"
                + word
                + "'; choose from "
                + (near.isEmpty() || first.isEmpty() ? families + ", storm, all, none" : near);
    }

    /**
     * Returns a choice of exactly the kinds that a plan uses, with one request per family. As in a
     * default run, clocks beside other faults are optional.
     */
    public static FaultChoice ofPlan(FaultPlan plan) {
        if (plan.isStorm()) {
            return new FaultChoice(
                    List.of(
                            new Request(
                                    STORM,
                                    plan.faults().stream()
                                            .map(PlannedFault::kind)
                                            .collect(Collectors.toSet()),
                                    List.of(),
                                    true)));
        }
        Map<Family, Set<FaultKind>> kinds = new EnumMap<>(Family.class);
        for (PlannedFault fault : plan.faults()) {
            kinds.computeIfAbsent(fault.kind().family(), f -> EnumSet.noneOf(FaultKind.class))
                    .add(fault.kind());
        }
        List<Request> requests = new ArrayList<>();
        kinds.forEach((family, drawn) ->
                requests.add(
                        new Request(
                                family.label(),
                                drawn,
                                List.of(),
                                family != Family.CLOCK || kinds.size() == 1)));
        return new FaultChoice(requests);
    }

    /** The names that the user wrote. */
    public List<String> labels() {
        return requests.stream().map(Request::label).toList();
    }

    /**
     * Returns whether a search may use a kind. A family stands for all its kinds. A search plays no
     * recipes.
     */
    public boolean allows(FaultKind kind) {
        return requests.stream()
                .anyMatch(one ->
                        one.isForFamily()
                                ? one.label.equals(kind.family().label())
                                : one.kinds.contains(kind));
    }

    /** All kinds that may be injected, including those in recipes. */
    public Set<FaultKind> kinds() {
        Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        requests.forEach(request -> kinds.addAll(request.allKinds()));
        return kinds;
    }

    /**
     * Removes the kinds that need several nodes, and all recipes, even if the user asked for them.
     */
    public FaultChoice ofOneNode() {
        return new FaultChoice(
                requests.stream()
                        .map(request ->
                                new Request(
                                        request.label(),
                                        request.kinds(),
                                        List.of(),
                                        request.insisted()))
                        .map(request ->
                                request.without(
                                        Stream.of(FaultKind.values())
                                                .filter(FaultKind::needsSeveralNodes)
                                                .toList()))
                        .filter(request -> !request.isEmpty())
                        .toList());
    }

    /**
     * Removes the kinds that a cluster does not support, and the recipes that need them. A request
     * that would become empty is removed. But if that request is {@link Request#insisted}, it stays
     * unchanged, so that the run reports its fault as skipped.
     */
    public FaultChoice within(Collection<FaultKind> impossible) {
        List<Request> left = new ArrayList<>();
        for (Request request : requests) {
            Request possible = request.without(impossible);
            if (!possible.isEmpty()) {
                left.add(possible);
            } else if (request.insisted()) {
                left.add(request);
            }
        }
        return new FaultChoice(left);
    }

    /**
     * Returns one sentence for each request that the cluster cannot meet at all. A request that
     * only loses some of its kinds is not mentioned.
     *
     * @param impossible the unsupported kinds, with the reason
     */
    public List<String> impossible(Map<FaultKind, String> impossible) {
        List<String> lines = new ArrayList<>();
        for (Request request : requests) {
            if (request.without(impossible.keySet()).isEmpty()) {
                lines.add(line(request.label(), request.allKinds(), impossible));
            }
        }
        return lines;
    }

    /** Returns whether faults were asked for, but none of them is possible. */
    public boolean isImpossible(Collection<FaultKind> impossible) {
        return !requests.isEmpty()
                && requests.stream().allMatch(request -> request.without(impossible).isEmpty());
    }

    private static String line(
            String label, Set<FaultKind> kinds, Map<FaultKind, String> impossible) {
        String reason =
                kinds.stream()
                        .filter(impossible::containsKey)
                        .map(impossible::get)
                        .findFirst()
                        .orElse("");
        return label + " faults are not possible here: " + reason;
    }
}
