package raft.harness.faults;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * One fault of a plan.
 *
 * @param id unique in the plan, ≥ 1
 * @param target the node that the fault prefers when it picks its nodes
 * @param trigger the event that starts the fault; {@link Trigger#TIME} for none
 * @param startMillis start time since the workload began; with a trigger, the earliest start
 * @param until the event that ends the fault; {@link Trigger#TIME} for none
 * @param endMillis when the fault is healed, greater than startMillis; with {@code until}, the
 *     earliest end. If a trigger delays the start, the end is delayed by the same time
 * @param order the random order in which the fault picks members; may also include the spare node
 *     ({@link FaultPlan#spareBeside})
 * @param parameters every parameter of the kind, by name
 * @param references take precedence over the target
 */
public record PlannedFault(
        long id,
        FaultKind kind,
        Target target,
        Trigger trigger,
        long startMillis,
        Trigger until,
        long endMillis,
        List<String> order,
        SortedMap<String, Long> parameters,
        NodeReferences references,
        ClientPattern clients) {

    public PlannedFault {
        order = List.copyOf(order);
        parameters = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
        if (id < 1 || startMillis < 0 || endMillis <= startMillis) {
            throw new IllegalArgumentException(
                    "a fault needs an id of at least 1 and must end after it starts, got id "
                            + id
                            + ", "
                            + startMillis
                            + " ms to "
                            + endMillis
                            + " ms");
        }
        if (!kind.complete(parameters).equals(parameters)) {
            throw new IllegalArgumentException(
                    kind.label() + " needs " + kind.parameters() + ", got " + parameters);
        }
    }

    /** Creates a fault that refers to no other fault's node, and adds no requests. */
    public PlannedFault(
            long id,
            FaultKind kind,
            Target target,
            Trigger trigger,
            long startMillis,
            Trigger until,
            long endMillis,
            List<String> order,
            SortedMap<String, Long> parameters) {
        this(
                id,
                kind,
                target,
                trigger,
                startMillis,
                until,
                endMillis,
                order,
                parameters,
                NodeReferences.NONE,
                ClientPattern.USUAL);
    }

    /** Creates a fault that has the kind's default target and ends at {@code endMillis}. */
    public PlannedFault(
            long id,
            FaultKind kind,
            Trigger trigger,
            long startMillis,
            long endMillis,
            List<String> order,
            SortedMap<String, Long> parameters) {
        this(
                id,
                kind,
                kind.target(),
                trigger,
                startMillis,
                Trigger.TIME,
                endMillis,
                order,
                parameters);
    }

    /** Creates a fault without triggers and with the kind's default parameters. */
    public PlannedFault(
            long id, FaultKind kind, long startMillis, long endMillis, List<String> order) {
        this(id, kind, Trigger.TIME, startMillis, endMillis, order, kind.complete(new TreeMap<>()));
    }

    /** Returns the same fault at another time. */
    public PlannedFault at(long newStartMillis, long newEndMillis) {
        return with(target, trigger, newStartMillis, until, newEndMillis, order);
    }

    /** Returns the same fault with another {@link #order}. */
    public PlannedFault among(List<String> newOrder) {
        return with(target, trigger, startMillis, until, endMillis, newOrder);
    }

    /** Returns the same fault for another target. */
    public PlannedFault aimedAt(Target newTarget) {
        return with(newTarget, trigger, startMillis, until, endMillis, order);
    }

    /** Returns the same fault with other events for its start and its end. */
    public PlannedFault on(Trigger newTrigger, Trigger newUntil) {
        return with(target, newTrigger, startMillis, newUntil, endMillis, order);
    }

    private PlannedFault with(
            Target newTarget,
            Trigger newTrigger,
            long newStartMillis,
            Trigger newUntil,
            long newEndMillis,
            List<String> newOrder) {
        return new PlannedFault(
                id,
                kind,
                newTarget,
                newTrigger,
                newStartMillis,
                newUntil,
                newEndMillis,
                newOrder,
                parameters,
                references,
                clients);
    }

    public PlannedFault with(NodeReferences newReferences, ClientPattern newClients) {
        return new PlannedFault(
                id,
                kind,
                target,
                trigger,
                startMillis,
                until,
                endMillis,
                order,
                parameters,
                newReferences,
                newClients);
    }

    /** Returns the same fault with other parameters. */
    public PlannedFault with(SortedMap<String, Long> newParameters) {
        return new PlannedFault(
                id,
                kind,
                target,
                trigger,
                startMillis,
                until,
                endMillis,
                order,
                newParameters,
                references,
                clients);
    }

    /**
     * Returns whether it waits for a leader. Beside references, the target is only a preference.
     */
    public boolean needsLeader() {
        return target.needsLeader() && references.equals(NodeReferences.NONE);
    }

    public long durationMillis() {
        return endMillis - startMillis;
    }

    /** Returns what this fault does to which nodes, given the cluster's current state. */
    public FaultAction resolve(View view) {
        return resolve(view, Map.of());
    }

    /**
     * @param chosen the {@link #node} of each fault that has started
     */
    public FaultAction resolve(View view, Map<Long, String> chosen) {
        return kind.resolve(candidates(view, chosen), parameters);
    }

    /** Returns the node that it picks first. */
    public String node(View view, Map<Long, String> chosen) {
        return candidates(view, chosen).one();
    }

    private FaultTargets candidates(View view, Map<Long, String> chosen) {
        return FaultTargets.of(order, view, target).sorted(references.order(chosen));
    }

    /**
     * A fault as it is written in a file. The nullable fields are optional.
     *
     * @param target see {@link Target}; the kind's default target if null
     * @param trigger see {@link Trigger#parse}; "time" if null
     * @param until same format as {@code trigger}
     * @param order the order in which the fault picks nodes; the list of members if null
     * @param parameters the kind's parameters; missing ones get their default values
     * @param like see {@link NodeReferences}
     * @param clients see {@link ClientPattern}
     * @param resolved the concrete action, known after the fault was injected; ignored when read
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Line(
            long id,
            String kind,
            @Nullable String target,
            @Nullable String trigger,
            long startMillis,
            @Nullable String until,
            long endMillis,
            @Nullable List<String> order,
            @Nullable Map<String, Long> parameters,
            @Nullable List<Long> like,
            @Nullable List<Long> unlike,
            @Nullable String clients,
            @Nullable String resolved) {
        /** Plans of version 2 cut bytes off the log. For the node, that equals zeroing them. */
        private static final String TRUNCATE = "disk-truncate";

        private static final long TRUNCATED_BYTES = 64;

        public static Line of(PlannedFault fault, @Nullable FaultAction resolved) {
            return new Line(
                    fault.id,
                    fault.kind.label(),
                    fault.target == fault.kind.target() ? null : fault.target.label(),
                    fault.trigger.equals(Trigger.TIME) ? null : fault.trigger.toString(),
                    fault.startMillis,
                    fault.until.equals(Trigger.TIME) ? null : fault.until.toString(),
                    fault.endMillis,
                    fault.order,
                    fault.parameters.isEmpty() ? null : fault.parameters,
                    fault.references.like().isEmpty() ? null : fault.references.like(),
                    fault.references.unlike().isEmpty() ? null : fault.references.unlike(),
                    fault.clients == ClientPattern.USUAL ? null : fault.clients.label(),
                    resolved == null ? null : resolved.toString());
        }

        /**
         * @param members the cluster's members
         * @throws IllegalArgumentException if a value is invalid; the message says which
         */
        public PlannedFault fault(List<String> members) {
            if (kind.equals(TRUNCATE)) {
                long bytes =
                        parameters == null
                                ? TRUNCATED_BYTES
                                : parameters.getOrDefault("bytes", TRUNCATED_BYTES);
                return new Line(
                                id,
                                FaultKind.DISK_LOG_END.label(),
                                target,
                                trigger,
                                startMillis,
                                until,
                                endMillis,
                                order,
                                Map.of("zeroedBytes", bytes),
                                like,
                                unlike,
                                clients,
                                resolved)
                        .fault(members);
            }
            FaultKind known = FaultKind.ofLabel(kind);
            return new PlannedFault(
                    id,
                    known,
                    target == null ? known.target() : Target.ofLabel(target),
                    trigger == null ? Trigger.TIME : Trigger.parse(trigger),
                    startMillis,
                    until == null ? Trigger.TIME : Trigger.parse(until),
                    endMillis,
                    order == null ? members : order,
                    known.complete(new TreeMap<>(parameters == null ? Map.of() : parameters)),
                    new NodeReferences(ids(like), ids(unlike)),
                    clients == null ? ClientPattern.USUAL : ClientPattern.ofLabel(clients));
        }

        private static List<Long> ids(@Nullable List<Long> given) {
            if (given != null && given.stream().anyMatch(Objects::isNull)) {
                throw new IllegalArgumentException(
                        "\"like\" and \"unlike\" must list ids of faults, as in [2]");
            }
            return given == null ? List.of() : given;
        }
    }

    /** Changes its own ID, and those of the faults that it waits for. */
    public PlannedFault renumbered(LongUnaryOperator ids) {
        return new PlannedFault(
                ids.applyAsLong(id),
                kind,
                target,
                renumbered(trigger, ids),
                startMillis,
                renumbered(until, ids),
                endMillis,
                order,
                parameters,
                references.renumbered(ids),
                clients);
    }

    private static Trigger renumbered(Trigger event, LongUnaryOperator ids) {
        Trigger.OfFault other = Trigger.awaited(event);
        return other == null
                ? event
                : Trigger.renumbered(event, ids.applyAsLong(other.id()) - other.id());
    }
}
