package raft.harness.explain.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterKind;
import raft.harness.judge.Outcome;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One run in a list of runs. Values that the run's files do not contain are "", null, 0 or -1.
 *
 * @param name folder relative to the folder of all runs, for example "register/20261124T021912-5"
 * @param stamp sizes and modification times of the run's files; a cached summary is valid until
 *     they change
 * @param verdict {@link Outcome#label}, or {@link #UNFINISHED} or {@link #UNREADABLE}
 * @param started start time in UTC, for example "2026-11-24 02:19:12"
 * @param cluster the label of a {@link ClusterKind}
 * @param operations number of operations that clients started, -1 if unknown
 * @param seconds duration of the run
 * @param bytes size of the history, -1 if there is none
 * @param longestUnavailableMillis longest time between two successful operations
 * @param succeeded number of operations that ended with ok, -1 if unknown
 * @param why the main reason for the verdict; "" if the verdict is "valid"
 * @param repeat the command that repeats the run
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RunSummary(
        String name,
        String stamp,
        String verdict,
        String started,
        String cluster,
        int nodes,
        String workload,
        List<String> faults,
        @Nullable String plantedBug,
        @Nullable String image,
        long seed,
        long operations,
        double seconds,
        long bytes,
        long longestUnavailableMillis,
        long succeeded,
        String why,
        String repeat) {

    /** Raise it if the same files get another summary. */
    static final int VERSION = 2;

    private static final JsonFactory FACTORY = new JsonFactory();

    /** There are no results: the run is still in progress, or the harness was killed. */
    public static final String UNFINISHED = "unfinished";

    /** The workload of an entry that is a whole search. */
    public static final String SEARCH = "search";

    /** The run's files contain nothing that can be used. */
    public static final String UNREADABLE = "unreadable";

    public RunSummary {
        faults = List.copyOf(faults);
    }

    /**
     * Parses a summary that Jackson's databind wrote.
     *
     * <p>This method reads token by token, because loading databind would take longer than all the
     * other work of listing the runs. Unknown fields are ignored.
     *
     * @throws JacksonException if the text is not a summary
     */
    static RunSummary parse(String json) {
        Map<String, String> texts = new HashMap<>();
        List<String> faults = new ArrayList<>();
        try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new StreamReadException(in, "the summary is not a JSON object");
            }
            for (String name = in.nextName(); name != null; name = in.nextName()) {
                JsonToken token = in.nextToken();
                if (token.isScalarValue()) {
                    texts.put(name, in.getString());
                } else if (name.equals("faults")) {
                    while (in.nextToken() != JsonToken.END_ARRAY) {
                        faults.add(in.getString());
                    }
                } else {
                    in.skipChildren();
                }
            }
            return new RunSummary(
                    text(in, texts, "name"),
                    text(in, texts, "stamp"),
                    text(in, texts, "verdict"),
                    text(in, texts, "started"),
                    text(in, texts, "cluster"),
                    (int) number(in, texts, "nodes"),
                    text(in, texts, "workload"),
                    faults,
                    texts.get("plantedBug"),
                    texts.get("image"),
                    number(in, texts, "seed"),
                    number(in, texts, "operations"),
                    seconds(in, texts),
                    number(in, texts, "bytes"),
                    number(in, texts, "longestUnavailableMillis"),
                    number(in, texts, "succeeded"),
                    text(in, texts, "why"),
                    text(in, texts, "repeat"));
        }
    }

    private static String text(JsonParser in, Map<String, String> texts, String name) {
        String text = texts.get(name);
        if (text == null) {
            throw new StreamReadException(in, "the summary has no field " + name);
        }
        return text;
    }

    private static double seconds(JsonParser in, Map<String, String> texts) {
        try {
            return Double.parseDouble(text(in, texts, "seconds"));
        } catch (NumberFormatException e) {
            throw new StreamReadException(in, "seconds is not a number", e);
        }
    }

    private static long number(JsonParser in, Map<String, String> texts, String name) {
        try {
            return Long.parseLong(text(in, texts, name));
        } catch (NumberFormatException e) {
            throw new StreamReadException(in, name + " is not a number", e);
        }
    }

    /** Returns whether this entry is a search, and so has no history. */
    @JsonIgnore
    public boolean isSearch() {
        return workload.equals(SEARCH);
    }

    /** Returns the faults as shown in a table. */
    public String faultWords() {
        return faults.isEmpty() ? "none" : String.join(",", faults);
    }

    /** Returns the number of successful operations per second, 0 if unknown. */
    public double throughput() {
        return seconds > 0 && succeeded >= 0 ? succeeded / seconds : 0;
    }

    public ClusterKind kind() {
        return ClusterKind.ofLabel(cluster);
    }
}
