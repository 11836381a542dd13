package raft.harness.explain.report;

import raft.harness.judge.FaultTotals;
import raft.harness.judge.Outcome;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.NewerFormatException;
import raft.harness.support.files.UserJson;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** A search as an entry in the list of runs. */
public final class SearchSummary {
    /** The folder of all searches, in the folder of all runs. */
    public static final String FOLDER = "sim-seeds";

    /** A search writes this file when it ends. */
    public static final String FILE = "campaign.json";

    private SearchSummary() {}

    /** Returns whether a folder belongs to a search, even to one that has not ended. */
    public static boolean isSearch(Path folder) {
        Path whole = folder.toAbsolutePath().normalize();
        return Files.exists(whole.resolve(FILE))
                || (whole.resolveSibling("").endsWith(FOLDER)
                        && SavedRun.isDated(whole.getFileName().toString())
                        && Files.isDirectory(whole));
    }

    /** Returns the verdict in the content of {@link #FILE}. An older search has only its counts. */
    public static Outcome verdict(JsonNode search) {
        if (search.has("verdict")) {
            return Outcome.of(search.path("verdict").asString(""));
        }
        if (search.path("failures").asLong(0) > 0) {
            return Outcome.VIOLATION;
        }
        return search.path("unknown").asLong(0) > 0 ? Outcome.UNKNOWN : Outcome.VALID;
    }

    public static RunSummary of(Path folder, String name, String stamp) {
        Path file = folder.resolve(FILE);
        JsonNode search = MissingNode.getInstance();
        String verdict = RunSummary.UNFINISHED;
        String why = "";
        try {
            if (Files.exists(file)) {
                search =
                        FileFormat.SEARCH.known(
                                UserJson.read(file, "a file of a search").tree(), file);
                verdict = verdict(search).label();
                why = why(search);
            }
        } catch (IOException | NewerFormatException | IllegalArgumentException e) {
            verdict = RunSummary.UNREADABLE;
            why = String.valueOf(e.getMessage());
        }
        List<String> faults =
                List.copyOf(FaultTotals.read(search.path("provenFaults")).byFamily().keySet());
        return new RunSummary(
                name,
                stamp,
                verdict,
                SavedRun.started(folder),
                search.path("cluster").asString(""),
                0,
                RunSummary.SEARCH,
                search.has("provenFaults") ? faults : List.of("?"),
                search.path("plant").stringValue(null),
                null,
                search.path("fromSeed").asLong(0),
                -1,
                search.path("seconds").asDouble(0),
                -1,
                -1,
                -1,
                why,
                "");
    }

    private static String why(JsonNode search) {
        String findings =
                search.path("findings")
                        .valueStream()
                        .map(title -> title.asString(""))
                        .collect(Collectors.joining("; "));
        long failureCount = search.path("failures").asLong(0);
        if (findings.isEmpty() && failureCount > 0) {
            return failureCount + " of " + search.path("seeds").asLong(0) + " runs failed";
        }
        return findings.isEmpty() ? search.path("shortfall").asString("") : findings;
    }
}
