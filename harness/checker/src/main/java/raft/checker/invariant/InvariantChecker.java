package raft.checker.invariant;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Invariant;
import raft.checker.model.Model;
import raft.checker.txn.Limits;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Pairs the events of a history, and gives the operations of each key to their own {@link Judge}.
 */
public final class InvariantChecker {
    private static final int REMARKS_MAX = 8;
    private static final int TEMPLATES_MAX = 10_000;

    private final Invariant invariant;
    private final @Nullable Long total;
    private final Limits limits;
    private final Map<Long, Call> open = new HashMap<>();
    private final Map<HistoryEvent, HistoryEvent> templates = new HashMap<>();
    private final Map<Value, Judge> judges = new LinkedHashMap<>();
    private long lastIndex = Long.MIN_VALUE;

    /**
     * @param model that of an {@link Invariant}
     */
    public InvariantChecker(Model model, Limits limits) {
        this.invariant = Objects.requireNonNull(Invariant.of(model));
        this.total = model.initial() instanceof Value.Int(long number) ? (Long) number : null;
        this.limits = limits;
    }

    private Judge newJudge() {
        return switch (invariant) {
            case SET_FULL -> new SetFull();
            case BOUNDED_COUNTER -> new BoundedCounter();
            case EVENTUAL_COUNTER -> new EventualCounter(limits);
            case BANK -> new Bank(total, false);
            case BANK_OVERDRAFT -> new Bank(total, true);
            case UNIQUE_IDS -> new UniqueIds();
            case TOTAL_QUEUE -> new TotalQueue();
            case ETCD -> new EtcdRevisions(limits);
        };
    }

    /**
     * Takes the next event of a client.
     *
     * @throws IllegalArgumentException if the history is not well-formed
     */
    public void add(HistoryEvent event) {
        boolean begins = event.type() == HistoryEvent.Type.INVOKE;
        Call call = open.remove(event.process());
        if (begins != (call == null) || event.index() <= lastIndex) {
            throw new IllegalArgumentException(
                    "event "
                            + event.index()
                            + ": indexes must increase, and each process must alternate invocations"
                            + " and completions");
        }
        lastIndex = event.index();
        if (call == null) {
            call = new Call(event, template(event));
            open.put(event.process(), call);
            judge(call).invoked(call);
        } else {
            call.complete(event, template(event));
            if (call.isOk()) {
                judge(call).succeeded(call);
            }
        }
    }

    private Judge judge(Call call) {
        return judges.computeIfAbsent(call.key(), key -> newJudge());
    }

    private HistoryEvent template(HistoryEvent event) {
        if (templates.size() > TEMPLATES_MAX) {
            templates.clear();
        }
        return templates.computeIfAbsent(Call.template(event), first -> first);
    }

    /** Returns the worst finding of all keys, as jepsen.independent does. */
    public Finding finish() {
        Finding lack = null;
        List<String> remarks = new ArrayList<>();
        for (Map.Entry<Value, Judge> entry : judges.entrySet()) {
            String key =
                    entry.getKey() instanceof Value.Nil
                            ? ""
                            : "Key " + Value.shown(entry.getKey()) + ": ";
            switch (entry.getValue().finish()) {
                case Finding.Broken broken -> {
                    return broken;
                }
                case Finding.NoEvidence(String reason) ->
                        lack = lack == null ? new Finding.NoEvidence(key + reason) : lack;
                case Finding.Holds(List<String> its) ->
                        its.forEach(remark -> remarks.add(key + remark));
            }
        }
        int hidden = remarks.size() - REMARKS_MAX;
        if (hidden > 0) {
            remarks.subList(REMARKS_MAX, remarks.size()).clear();
            remarks.add("Remarks that are not shown: " + hidden + ".");
        }
        return lack == null ? new Finding.Holds(remarks) : lack;
    }
}
