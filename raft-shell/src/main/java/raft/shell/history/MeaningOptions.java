package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import raft.checker.history.Assumption;
import raft.checker.history.FieldMap;
import raft.checker.history.Reading;
import raft.checker.history.Value;
import raft.checker.model.Invariant;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.shell.live.UsageException;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The options with which the user settles what another tool's history leaves open. */
public final class MeaningOptions {
    @Option(
            names = "--initial",
            paramLabel = "VALUE",
            description =
                    "the value with which every register starts (default: nil), or the total of a"
                            + " bank")
    private @Nullable String initial;

    @Option(
            names = "--assume",
            paramLabel = "WORD",
            split = ",",
            converter = Words.class,
            completionCandidates = Words.class,
            description = "what another tool's failures mean: ${COMPLETION-CANDIDATES}")
    private List<Assumption> assumptions = List.of();

    @Option(
            names = "--fields",
            paramLabel = "NAME=FIELD",
            completionCandidates = FieldNames.class,
            description = "your JSON or CSV field names, such as start=t0")
    private List<String> fields = List.of();

    /** Lists the names that {@code --fields} knows. */
    public static final class FieldNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return FieldMap.names().stream().map(name -> name + "=").iterator();
        }
    }

    /** Converts and lists the words of {@code --assume}. */
    public static final class Words implements ITypeConverter<Assumption>, Iterable<String> {
        @Override
        public Assumption convert(String word) {
            return Stream.of(Assumption.values())
                    .filter(assumption -> assumption.label().equals(word.strip()))
                    .findFirst()
                    .orElseThrow(() ->
                            new TypeConversionException(
                                    "'" + word + "' is not one of " + String.join(", ", this)));
        }

        @Override
        public Iterator<String> iterator() {
            return Stream.of(Assumption.values()).map(Assumption::label).iterator();
        }
    }

    /** Returns whether the user gave one of these options. */
    public boolean isGiven() {
        return initial != null || !assumptions.isEmpty() || !fields.isEmpty();
    }

    /**
     * @param model the model that the user named, or null
     */
    public Meaning meaning(@Nullable Model model) {
        try {
            boolean ownModel = model != null && Models.functions(model).isEmpty();
            Value first = initial == null ? null : Value.parse(initial);
            return new Meaning(
                    model,
                    first,
                    new Reading(
                            Set.copyOf(assumptions),
                            ownModel,
                            Invariant.ETCD.model().equals(model),
                            fields(),
                            first));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private FieldMap fields() {
        return fields.isEmpty() ? FieldMap.NONE : FieldMap.parse(String.join(",", fields));
    }

    /** Returns these options as the words of a command line, with more entries in --fields. */
    List<String> words(FieldMap more) {
        List<String> words = new ArrayList<>();
        if (initial != null) {
            words.add("--initial=" + initial);
        }
        assumptions.forEach(assumption -> words.addAll(List.of("--assume", assumption.label())));
        FieldMap all = fields().and(more);
        if (!all.isEmpty()) {
            words.addAll(List.of("--fields", all.toString()));
        }
        return words;
    }
}
