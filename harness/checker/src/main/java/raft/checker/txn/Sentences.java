package raft.checker.txn;

import raft.checker.history.Value;
import raft.checker.model.Isolation.Order;
import raft.checker.txn.Anomaly.Kind;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/**
 * Puts each anomaly of lists into words. The parameters are steps, unless they are called position.
 */
final class Sentences {

    /** A long list is shown with this many elements on each side of those that matter. */
    private static final int AROUND = 3;

    private final Transactions txns;
    private final Versions versions;
    private final CycleSentences cycles;

    Sentences(Transactions txns, Versions versions) {
        this.txns = txns;
        this.versions = versions;
        this.cycles = new CycleSentences(txns, "an", "append");
    }

    Anomaly unknownElement(int read, int position) {
        Value element = txns.list(read).get(position);
        String digits = Value.plain(element).replaceFirst("\\.0$", "");
        boolean retyped =
                element instanceof Value.Text
                        && digits.matches("\\d{1,18}")
                        && txns.appendOf(
                                        txns.key(read),
                                        txns.lists().element(Value.of(Long.parseLong(digits))))
                                != Transactions.NONE;
        return direct(
                Kind.UNKNOWN_ELEMENT,
                "Unknown element: %s, but no transaction appended %s to this key%s."
                        .formatted(
                                read(read, position),
                                Value.shown(element),
                                retyped
                                        ? "; one appended the number "
                                                + digits
                                                + ", so the client may have changed its type"
                                        : ""),
                read);
    }

    Anomaly abortedRead(int read, int position, int append) {
        return direct(
                Kind.G1A,
                "Aborted read (G1a): %s, but %s, which appended %s, failed."
                        .formatted(read(read, position), name(append), element(append)),
                read,
                append);
    }

    Anomaly duplicate(int read, int position, int append) {
        return direct(
                Kind.DUPLICATE_APPEND,
                "Duplicated append: %s, with %s twice, but %s appended it only once."
                        .formatted(
                                read(
                                        read,
                                        txns.list(read).indexOf(txns.list(read).get(position)),
                                        position),
                                element(append),
                                name(append)),
                read,
                append);
    }

    Anomaly internal(int read, int before) {
        return direct(
                Kind.INTERNAL,
                "A transaction contradicts itself (internal): %s, and then read it as %s."
                        .formatted(
                                txns.isAppend(before)
                                        ? "%s appended %s to key %s"
                                                .formatted(
                                                        name(before), element(before), key(before))
                                        : read(before, Integer.MAX_VALUE)
                                                + appendsBetween(before, read),
                                list(read, Integer.MAX_VALUE)),
                read);
    }

    private String appendsBetween(int before, int read) {
        List<String> elements = new ArrayList<>();
        for (int step = txns.previous(read); step != before; step = txns.previous(step)) {
            elements.add(element(step));
        }
        return elements.isEmpty()
                ? ""
                : ", appended " + Value.shortened(String.join(" and ", elements.reversed()));
    }

    Anomaly incompatible(int first, int second, int position) {
        return direct(
                Kind.INCOMPATIBLE_ORDER,
                "Incompatible orders: %s and %s read it as %s, but neither list is the beginning of the other."
                        .formatted(read(first, position), name(second), list(second, position)),
                second,
                first);
    }

    Anomaly swapped(int first, int second) {
        int read = firstRead(first);
        return direct(
                Kind.INCOMPATIBLE_ORDER,
                "Incompatible orders: %s appended %s before %s, but %s."
                        .formatted(
                                name(first),
                                element(first),
                                element(second),
                                read(read, versions.position(first), versions.position(second))),
                read,
                first);
    }

    Anomaly partlyLost(int first, int second) {
        int read = firstRead(second);
        return direct(
                Kind.LOST_APPEND,
                "Lost append: %s appended %s and then %s, but %s, without the %s."
                        .formatted(
                                name(first),
                                element(first),
                                element(second),
                                read(read, versions.position(second)),
                                element(first)),
                read,
                first);
    }

    Anomaly lost(int append, int later) {
        int read = firstRead(later);
        String sentence =
                "Lost append: %s appended %s and was acknowledged %s before %s began to append %s, but %s, without the %s."
                        .formatted(
                                name(append),
                                element(append),
                                cycles.gap(txns.owner(append), txns.owner(later)),
                                name(later),
                                element(later),
                                read(read, versions.position(later)),
                                element(append));
        return anomaly(Kind.LOST_APPEND, Order.REAL_TIME, sentence, List.of(), read, append, later);
    }

    Anomaly futureRead(int read, int append) {
        return direct(
                Kind.FUTURE_READ,
                "A transaction contradicts itself (future read): %s before it appended the %s."
                        .formatted(read(read, versions.position(append)), element(append)),
                read);
    }

    Anomaly intermediateRead(int read, int append) {
        return direct(
                Kind.G1B,
                "Intermediate read (G1b): %s, which has the %s of %s, but not what %s appended next."
                        .formatted(
                                read(read, versions.position(append)),
                                element(append),
                                name(append),
                                name(append)),
                read,
                append);
    }

    Anomaly lostUpdate(int first, int second) {
        String sentence =
                "Lost update: %s and %s both read key %s as %s and then appended to it, so each missed the other."
                        .formatted(
                                name(first),
                                name(second),
                                key(first),
                                list(first, Integer.MAX_VALUE));
        List<Proof> cycle =
                Proof.of(
                        txns,
                        versions,
                        List.of(
                                new CycleSearch.Hop(txns.owner(first), Dependency.READ_WRITE),
                                new CycleSearch.Hop(txns.owner(second), Dependency.READ_WRITE)),
                        false);
        return anomaly(Kind.LOST_UPDATE, Order.ANY, sentence, cycle, second, first);
    }

    Anomaly cycle(List<Proof> cycle) {
        List<Dependency> dependencies = cycle.stream().map(Proof::dependency).toList();
        Kind kind = CycleKind.of(dependencies).kind();
        Order order = Anomaly.orderOf(dependencies);
        Proof assumed =
                cycle.stream().filter(proof -> proof.isAssumed(versions)).findFirst().orElse(null);
        String sentence =
                assumed != null
                        ? "Overlapping appends (%s): %s and %s both appended to key %s, and every order of the appends that nobody read leads to a cycle such as this one."
                                .formatted(
                                        kind.label(order),
                                        name(assumed.fromStep()),
                                        name(assumed.toStep()),
                                        key(assumed.fromStep()))
                        : cycles.sentence(kind, order, cycle);
        return anomaly(
                kind,
                order,
                sentence,
                cycle,
                cycle.stream().mapToInt(proof -> txns.firstStep(proof.from())).toArray());
    }

    private String why(Proof proof) {
        int first = proof.fromStep();
        int second = proof.toStep();
        return switch (proof.dependency()) {
            case REAL_TIME, PROCESS -> throw new IllegalArgumentException("no step shows this");
            case WRITE_READ ->
                    "%s, with the %s that %s appended."
                            .formatted(
                                    read(second, versions.position(first)),
                                    element(first),
                                    name(first));
            case READ_WRITE ->
                    "%s, without the %s that %s appended."
                            .formatted(
                                    read(first, Integer.MAX_VALUE), element(second), name(second));
            case WRITE_WRITE -> {
                if (proof.isAssumed(versions)) {
                    yield "suppose that the %s of %s precedes the %s of %s in key %s."
                            .formatted(
                                    element(first),
                                    name(first),
                                    element(second),
                                    name(second),
                                    key(first));
                }
                boolean seen = versions.position(second) != Versions.UNSEEN;
                int shown = seen ? second : first;
                yield "%s, with the %s of %s %s the %s of %s."
                        .formatted(
                                read(
                                        firstRead(shown),
                                        versions.position(first),
                                        versions.position(second)),
                                element(first),
                                name(first),
                                seen ? "before" : "but without",
                                element(second),
                                name(second));
            }
        };
    }

    private Anomaly direct(Kind kind, String sentence, int... steps) {
        return anomaly(kind, Order.ANY, sentence, List.of(), steps);
    }

    /**
     * @param steps one step of each transaction to show; the first is the one with the wrong answer
     */
    private Anomaly anomaly(
            Kind kind, Order order, String sentence, List<Proof> cycle, int... steps) {
        IntStream witnesses =
                cycle.stream()
                        .filter(proof ->
                                proof.dependency() == Dependency.WRITE_WRITE
                                        && !proof.isAssumed(versions))
                        .mapToInt(proof ->
                                firstRead(
                                        versions.position(proof.toStep()) == Versions.UNSEEN
                                                ? proof.fromStep()
                                                : proof.toStep()));
        return cycles.anomaly(
                kind,
                order,
                sentence,
                IntStream.concat(IntStream.of(steps), witnesses).map(txns::owner),
                cycle.stream().map(proof -> cycles.link(proof, () -> why(proof))).toList());
    }

    private int firstRead(int append) {
        return versions.firstRead(txns.key(append), versions.position(append));
    }

    private String read(int read, int... positions) {
        return "%s read key %s as %s".formatted(name(read), key(read), list(read, positions));
    }

    /** A position after the end of the list stands for its last element. */
    private String list(int read, int... positions) {
        List<Value> list = txns.list(read);
        var shown = new BitSet();
        shown.set(0, list.size() <= 2 * AROUND + 2 ? list.size() : 0);
        for (int position : positions) {
            int middle = Math.min(position, list.size() - 1);
            shown.set(Math.max(0, middle - AROUND), Math.min(list.size(), middle + AROUND + 1));
        }
        var text = new StringJoiner(", ", "[", "]");
        for (int i = 0; i < list.size(); i++) {
            if (shown.get(i)) {
                text.add(Value.shown(list.get(i)));
            } else if (i == 0 || shown.get(i - 1)) {
                text.add("…");
            }
        }
        return text.toString();
    }

    private String name(int step) {
        return txns.name(txns.owner(step));
    }

    private String key(int step) {
        return Value.shown(txns.lists().keyName(txns.key(step)));
    }

    private String element(int append) {
        return Value.shown(txns.lists().elementName(txns.value(append)));
    }
}
