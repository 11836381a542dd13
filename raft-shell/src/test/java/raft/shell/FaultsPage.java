package raft.shell;

import static raft.shell.Markdown.code;
import static raft.shell.Markdown.codes;
import static raft.shell.Markdown.row;
import static raft.shell.Markdown.table;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultKind.Family;
import raft.harness.faults.Parameter;
import raft.harness.faults.Recipe;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes docs/reference/faults.md from {@link FaultKind}, {@link Parameter} and {@link Recipe}. */
final class FaultsPage {
    private static final String INTRODUCTION =
            """
            # Reference: faults

            This page lists every kind of fault with its parameters, by family, and then the [presets](#presets).
            [Faults](../faults.md) explains how to choose them, and which of them work with your nodes.

            * `--faults` takes the name of a kind, of a preset, or of a whole family. A kind with † is left out if you name only its family.
            * Only a [fault schedule](../plans.md#parameters) can set a parameter. A parameter that the schedule leaves out has its default. With `--faults`, the seed chooses the values.
            * When a fault ends, the lab heals it: for example, it restores the links, or starts the killed nodes again.
            * Minorities and majorities count the voters of the committed configuration.
            """;

    private static final String PRESETS =
            """

            ## Presets

            A preset is a fixed sequence of faults. Each one aims at a bug that needs an order of events which random faults rarely produce.
            You can always name a preset in `--faults`. A run may also get the preset if `--faults` names the families in the last column.
            """;

    private FaultsPage() {}

    static String text() {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (Family family : Family.values()) {
            List<FaultKind> kinds =
                    Stream.of(FaultKind.values()).filter(kind -> kind.family() == family).toList();
            page.append("\n## ").append(family.label()).append('\n');
            page.append(kinds(kinds)).append(parameters(kinds));
        }
        page.append(PRESETS).append(table("preset", "what happens", "included in"));
        for (Recipe recipe : Recipe.values()) {
            page.append(row(code(recipe.label()), recipe.description(), includedIn(recipe)));
        }
        return page.toString();
    }

    private static String kinds(List<FaultKind> kinds) {
        StringBuilder text = new StringBuilder(table("kind", "what happens"));
        for (FaultKind kind : kinds) {
            text.append(
                    row(code(kind.label()) + (kind.byNameOnly() ? " †" : ""), kind.description()));
        }
        return text.toString();
    }

    private static String parameters(List<FaultKind> kinds) {
        Map<Parameter, List<String>> users = new LinkedHashMap<>();
        for (FaultKind kind : kinds) {
            for (Parameter parameter : kind.parameters()) {
                users.computeIfAbsent(parameter, _ -> new ArrayList<>()).add(kind.label());
            }
        }
        if (users.isEmpty()) {
            return "";
        }
        StringBuilder text =
                new StringBuilder(table("parameter", "of", "meaning", "unit", "default", "range"));
        users.forEach((parameter, labels) ->
                text.append(
                        row(
                                code(parameter.name()),
                                codes(labels),
                                parameter.meaning(),
                                parameter.unit().symbol(),
                                Long.toString(parameter.usual()),
                                parameter.min() + " to " + parameter.max())));
        return text.toString();
    }

    private static String includedIn(Recipe recipe) {
        String family = code(recipe.family().label());
        if (recipe.isUsual()) {
            return family;
        }
        List<String> needed =
                recipe.kinds().stream()
                        .map(FaultKind::family)
                        .distinct()
                        .sorted()
                        .map(Family::label)
                        .toList();
        return (recipe.isForPrograms() ? family + " with `--bin`" : code(String.join(",", needed)))
                + ", in runs of at least %d nodes and %d s"
                        .formatted(Recipe.EXTRA_NODES_MIN, Recipe.EXTRA_MILLIS_MIN / 1000);
    }
}
