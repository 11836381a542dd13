package raft.harness.explain.report;

import raft.harness.explain.earlier.OlderClockSkewCorrector;
import raft.harness.explain.why.LogOrVoteChange;
import raft.harness.explain.why.ObservedRole;
import raft.harness.explain.why.RecordedFacts.Thrown;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.NewerFormatException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * The timeline of one node in a run: its roles, its changes of state and its log lines. Times are
 * microseconds since the start of the run.
 *
 * @param id the node's name
 * @param roles the node's roles; each one lasts until the next
 * @param changes what the node reported about its votes and its Raft log
 * @param logs lines of node.log whose time is known
 * @param startNanos when the node said that its process had started
 * @param clock how far the node's clock was off
 */
record RecordedNodeActivity(
        String id,
        List<ObservedRole> roles,
        NearFailure<LogOrVoteChange> changes,
        List<LogLine> logs,
        List<Thrown> exceptions,
        List<Long> startNanos,
        List<Offset> clock) {
    /**
     * @param level 0 for information, 1 for a warning, 2 for an error
     * @param offset where the line begins in its file
     */
    record LogLine(long micros, int level, String text, long offset) {
        static final int ERROR = 2;

        boolean isError() {
            return level == ERROR;
        }
    }

    record Offset(long micros, double millis) {}

    private static final String CHANGES = "raft.jsonl";
    private static final int CHANGES_MAX = 6_000;
    static final int LINES_MAX = 200_000;

    private static final JsonMapper JSON = JsonMapper.builder().build();

    /**
     * Reads the nodes of a run's folder, sorted by name. Unreadable files are reported and left
     * out.
     *
     * @param failureMicros when the run failed, or Long.MAX_VALUE if it did not fail. If a node has
     *     too many changes, only those near this time are kept
     */
    static List<RecordedNodeActivity> read(
            Path runFolder, long failureMicros, Consumer<String> problems) {
        return read(runFolder, failureMicros, CHANGES_MAX, problems);
    }

    static List<RecordedNodeActivity> read(
            Path runFolder, long failureMicros, int changesMax, Consumer<String> problems) {
        List<RecordedNodeActivity> lanes = new ArrayList<>();
        Path nodes = runFolder.resolve("nodes");
        if (!Files.isDirectory(nodes)) {
            return lanes;
        }
        Map<String, List<JsonNode>> changes = new HashMap<>();
        lines(
                runFolder,
                CHANGES,
                FileFormat.TRANSITION_LINES,
                problems,
                line ->
                        changes.computeIfAbsent(
                                        line.path("node").asString(""), _ -> new ArrayList<>())
                                .add(line));
        long beginMicros = beginUtcMicros(runFolder);
        try (Stream<Path> folders = Files.list(nodes)) {
            for (Path folder :
                    folders.filter(Files::isDirectory)
                            .sorted(Comparator.comparing(Path::getFileName))
                            .toList()) {
                String id = folder.getFileName().toString();
                lanes.add(
                        new Reading(runFolder, id, beginMicros, problems)
                                .lane(
                                        changes.getOrDefault(id, List.of()),
                                        failureMicros,
                                        changesMax));
            }
        } catch (IOException e) {
            problems.accept("the nodes' folders cannot be read: " + e.getMessage());
        }
        return lanes;
    }

    /**
     * Returns whether the node has told its role at its first start, when no message could show it
     * yet.
     */
    boolean reportsState() {
        return roles.stream()
                .filter(role -> !role.sampled() && !role.role().isEmpty())
                .limit(1)
                .anyMatch(role -> role.term() == 0 || startNanos.contains(role.micros() * 1000));
    }

    /** Returns when a run began, in microseconds since 1970; Long.MIN_VALUE if it is unknown. */
    static long beginUtcMicros(Path runFolder) {
        // Each sample of a status gives an estimate.
        List<Long> estimates = new ArrayList<>();
        for (String node :
                Objects.requireNonNullElse(
                        runFolder.resolve("nodes").toFile().list(), new String[0])) {
            lines(
                    runFolder,
                    "nodes/" + node + "/status.jsonl",
                    FileFormat.STATUS_LINES,
                    _ -> {},
                    line -> {
                        if (line.path("utc").isNumber()) {
                            estimates.add(
                                    line.path("utc").asLong() * 1000
                                            - line.path("time").asLong(0) / 1000);
                        }
                    });
        }
        if (estimates.isEmpty()) {
            return Long.MIN_VALUE;
        }
        estimates.sort(Comparator.naturalOrder());
        long median = estimates.get(estimates.size() / 2);
        // A virtual run begins at a whole millisecond, and its samples are rounded down.
        return median < NodeMessages.UTC_MICROS_MIN ? Math.ceilDiv(median, 1000) * 1000 : median;
    }

    static void lines(
            Path runFolder,
            String name,
            FileFormat format,
            Consumer<String> problems,
            Consumer<JsonNode> each) {
        Path file = runFolder.resolve(name);
        if (!Files.exists(file)) {
            return;
        }
        int bad = 0;
        try (BufferedReader in = open(file)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                try {
                    if (!line.isBlank()) {
                        each.accept(format.known(JSON.readTree(line), file));
                    }
                } catch (JacksonException e) {
                    bad++;
                }
            }
        } catch (NewerFormatException e) {
            problems.accept(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            problems.accept(file + " cannot be read: " + e.getMessage());
        }
        if (bad > 0) {
            problems.accept(
                    String.format(
                            Locale.ROOT,
                            "%d lines of %s cannot be read and are left out",
                            bad,
                            name));
        }
    }

    private static BufferedReader open(Path file) throws IOException {
        // A log may contain anything. Invalid UTF-8 becomes a replacement character.
        return new BufferedReader(
                new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8));
    }

    /** One node's files, read once. */
    private static final class Reading {
        private final Path runFolder;
        private final String id;

        private final Consumer<String> problems;
        private final List<ObservedRole> samples = new ArrayList<>();
        private final List<Offset> clock = new ArrayList<>();

        private final long beginMicros;

        Reading(Path runFolder, String id, long beginMicros, Consumer<String> problems) {
            this.beginMicros = beginMicros;
            this.runFolder = runFolder;
            this.id = id;

            this.problems = problems;
        }

        RecordedNodeActivity lane(List<JsonNode> reported, long failureMicros, int changesMax) {
            lines(
                    runFolder,
                    "nodes/" + id + "/status.jsonl",
                    FileFormat.STATUS_LINES,
                    problems,
                    this::status);
            lines(
                    runFolder,
                    "nodes/" + id + "/clock.jsonl",
                    FileFormat.CLOCK_LINES,
                    problems,
                    line ->
                            clock.add(
                                    new Offset(
                                            line.path("time").asLong(0) / 1000,
                                            line.path("offsetMillis").asDouble(0))));
            boolean hasBegin = beginMicros != Long.MIN_VALUE;
            List<LogOrVoteChange> all = hasBegin ? changes(reported) : List.of();
            var kept = new NearFailure<LogOrVoteChange>(failureMicros, changesMax);
            all.stream()
                    .filter(change -> !isRole(change))
                    .forEach(change -> kept.add(change, change.micros()));

            NodeOutput output =
                    new NodeOutput(
                            id,
                            hasBegin ? runMicros() : _ -> Long.MIN_VALUE,
                            failureMicros,
                            Math.min(changesMax / 2, LINES_MAX));
            output.read(runFolder, beginMicros, problems);
            List<Long> starts =
                    all.stream()
                            .filter(change ->
                                    change.topic().equals("role") && change.value().isEmpty())
                            .map(change -> change.micros() * 1000)
                            .toList();
            return new RecordedNodeActivity(
                    id, roles(all), kept, output.lines(), output.exceptions(), starts, clock);
        }

        private void status(JsonNode line) {
            long micros = line.path("time").asLong(0) / 1000;
            JsonNode status = line.path("status");
            samples.add(
                    status.isObject()
                            ? new ObservedRole(
                                    micros,
                                    (line.has("role") ? line : status).path("role").asString(""),
                                    status.path("term").asLong(0),
                                    true)
                            : new ObservedRole(micros, "down", 0, true));
        }

        private List<LogOrVoteChange> changes(List<JsonNode> reported) {
            List<LogOrVoteChange> changes = new ArrayList<>(reported.size());
            LongUnaryOperator runMicros = runMicros();
            for (JsonNode line : reported) {
                changes.add(
                        new LogOrVoteChange(
                                runMicros.applyAsLong(line.path("millis").asLong(0) * 1000),
                                line.path("topic").asString(""),
                                line.path("term").asLong(0),
                                line.path("value").asString(""),
                                line.path("words").asString("")));
            }
            return changes;
        }

        /**
         * Returns a function that translates the stamps of one file, in their order, to the run's
         * time.
         */
        private LongUnaryOperator runMicros() {
            OlderClockSkewCorrector times =
                    new OlderClockSkewCorrector(runFolder, id, beginMicros / 1000);
            return micros -> times.next(micros / 1000) * 1000 + micros % 1000 - beginMicros;
        }

        private static boolean isRole(LogOrVoteChange change) {
            return change.topic().equals("role") || change.topic().equals("term");
        }

        /**
         * Combines what the node reported with what the harness saw. The harness's status samples
         * show whether the node answered. The role in a sample is used only if the node has not
         * reported a role since it was last down, or if its reports never reach that term.
         */
        private List<ObservedRole> roles(List<LogOrVoteChange> changes) {
            List<ObservedRole> roles = new ArrayList<>();
            int next = 0;
            boolean reported = false;
            long lastTerm = changes.stream().mapToLong(LogOrVoteChange::term).max().orElse(0);
            for (ObservedRole sample : samples) {
                while (next < changes.size() && changes.get(next).micros() <= sample.micros()) {
                    reported |= add(roles, changes.get(next++));
                }
                boolean down = sample.role().equals("down");
                if (down || !reported || sample.term() > lastTerm) {
                    add(roles, sample);
                }
                reported &= !down;
            }
            changes.subList(next, changes.size()).forEach(change -> add(roles, change));
            return roles;
        }

        private static boolean add(List<ObservedRole> roles, LogOrVoteChange change) {
            if (!isRole(change)) {
                return false;
            }
            ObservedRole last = roles.isEmpty() ? null : roles.getLast();
            if (change.topic().equals("role")) {
                add(roles, new ObservedRole(change.micros(), change.value(), change.term(), false));
            } else if (last == null || change.term() > last.term()) {
                // A node enters a newer term as a follower (§5.1).
                add(roles, new ObservedRole(change.micros(), "follower", change.term(), false));
            }
            return true;
        }

        private static void add(List<ObservedRole> roles, ObservedRole role) {
            if (!roles.isEmpty() && roles.getLast().micros() == role.micros()) {
                roles.removeLast();
            }
            ObservedRole last = roles.isEmpty() ? null : roles.getLast();
            if (last == null || !last.role().equals(role.role()) || last.term() != role.term()) {
                roles.add(role);
            }
        }
    }
}
