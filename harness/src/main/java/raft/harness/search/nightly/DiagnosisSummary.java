package raft.harness.search.nightly;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.why.Diagnosis;
import raft.harness.search.kept.Cause;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a {@link Diagnosis} that a night shows.
 *
 * @param step the first wrong step, or ""
 * @param place the most likely one in the user's source, or ""
 * @param cause null unless messages prove it, and in older nights
 */
public record DiagnosisSummary(
        String words,
        String step,
        String place,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Cause cause) {
    /** Returns null if the run is gone or cannot be explained. */
    static @Nullable DiagnosisSummary of(Path run) {
        try {
            DiagnosedRun diagnosedRun = DiagnosedRun.of(run);
            return diagnosedRun == null
                    ? null
                    : of(NightFolder.JSON.<JsonNode>valueToTree(diagnosedRun.diagnosis()));
        } catch (RuntimeException e) {
            // A bug in the explanation must not hide the violation.
            return null;
        }
    }

    /** Reads a diagnosis that a test has printed. Returns null if there is none. */
    static @Nullable DiagnosisSummary of(JsonNode diagnosis) {
        if (!diagnosis.isObject()) {
            return null;
        }
        String step = "";
        if (diagnosis.hasNonNull("step")) {
            var wrong =
                    NightFolder.JSON.treeToValue(diagnosis.path("step"), Diagnosis.WrongStep.class);
            step = (wrong.title() + ". " + wrong.words()).strip();
        }
        JsonNode pointer = diagnosis.path("pointers").path(0);
        return new DiagnosisSummary(
                diagnosis.path("words").asString(""),
                step,
                pointer.isObject()
                        ? NightFolder.JSON.treeToValue(pointer, Diagnosis.Pointer.class).place()
                        : "",
                null);
    }

    DiagnosisSummary withCauseOf(Path run) {
        Cause found = Cause.of(run);
        return new DiagnosisSummary(words, step, place, found.explainsHarm() ? found : null);
    }

    /** Returns what follows the first sentence. */
    List<String> details() {
        return Stream.of(
                        step,
                        place.isEmpty() ? "" : "Where to look (a guess, not a proof): " + place)
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
