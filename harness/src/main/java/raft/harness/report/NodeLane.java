package raft.harness.report;

import raft.harness.files.FileFormat;
import raft.harness.files.NewerFormatException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What one node did and logged during a run. Times are microseconds since the start of the run.
 *
 * @param id the node's name
 * @param roles the node's roles; each one lasts until the next
 * @param changes what the node reported about its votes and its Raft log
 * @param logs lines of node.log whose time is known
 * @param clock how far the node's clock was off
 */
record NodeLane(
        String id,
        List<Role> roles,
        NearFailure<Change> changes,
        List<LogLine> logs,
        List<Offset> clock) {
    /**
     * @param role "leader", "follower", …, "down" if the node did not answer, or "" if it does not
     *     report its role
     * @param term 0 if unknown
     * @param sampled whether the lab only asked the node at this time, so that the change happened
     *     earlier
     */
    record Role(long micros, String role, long term, boolean sampled) {
        boolean isLeader() {
            return role.equals("leader");
        }

        /** Returns whether the lab asked the node, but learned nothing. */
        boolean isSilence() {
            return sampled && (role.equals("down") || role.isEmpty());
        }
    }

    /**
     * @param topic "vote", "log", "commit", "truncate", "snapshot" or "config"
     * @param value for "vote", the candidate; for "log", the new entry's index and term ("17/3");
     *     for "commit", the commit index; for "truncate", the first removed index
     */
    record Change(long micros, String topic, long term, String value, String words) {}

    /**
     * @param level 0 for information, 1 for a warning, 2 for an error
     */
    record LogLine(long micros, int level, String text) {}

    record Offset(long micros, double millis) {}

    private static final String CHANGES = "raft.jsonl";
    private static final int CHANGES_MAX = 6_000;

    /** Smaller clock offsets are measurement noise, which a busy machine can cause. */
    private static final int CLOCK_NOISE_MILLIS = 100;

    private static final int LOG_LINES_MAX = 3000;
    private static final int TEXT_MAX = 400;
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Pattern LOG =
            Pattern.compile("^(\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z)\\s+(\\w+)\\s+(.*)$");

    /**
     * Reads the nodes of a run's folder, sorted by name. Unreadable files are reported and left
     * out.
     *
     * @param failureMicros when the run failed, or Long.MAX_VALUE if it did not fail. If a node has
     *     too many changes, only those near this time are kept
     */
    static List<NodeLane> read(Path runFolder, long failureMicros, Consumer<String> problems) {
        List<NodeLane> lanes = new ArrayList<>();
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
        try (Stream<Path> folders = Files.list(nodes)) {
            for (Path folder :
                    folders.filter(Files::isDirectory)
                            .sorted(Comparator.comparing(Path::getFileName))
                            .toList()) {
                String id = folder.getFileName().toString();
                lanes.add(
                        new Reading(runFolder, id, problems)
                                .lane(changes.getOrDefault(id, List.of()), failureMicros));
            }
        } catch (IOException e) {
            problems.accept("the nodes' folders cannot be read: " + e.getMessage());
        }
        return lanes;
    }

    /** Returns when a run began, in microseconds since 1970; Long.MIN_VALUE if it is unknown. */
    static long beginUtcMicros(Path runFolder, String node) {
        Reading reading = new Reading(runFolder, node, _ -> {});
        reading.readStatuses();
        return reading.beginUtcMicros.isEmpty() ? Long.MIN_VALUE : reading.begin();
    }

    private static void lines(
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
        private final Path folder;
        private final Consumer<String> problems;
        private final List<Role> samples = new ArrayList<>();
        private final List<Offset> clock = new ArrayList<>();

        // Estimates of when the run began, in UTC. There is one for each line of status.jsonl that
        // has a UTC timestamp.
        private final List<Long> beginUtcMicros = new ArrayList<>();

        Reading(Path runFolder, String id, Consumer<String> problems) {
            this.runFolder = runFolder;
            this.id = id;
            this.folder = runFolder.resolve("nodes").resolve(id);
            this.problems = problems;
        }

        void readStatuses() {
            lines(
                    runFolder,
                    "nodes/" + id + "/status.jsonl",
                    FileFormat.STATUS_LINES,
                    problems,
                    this::status);
            beginUtcMicros.sort(Comparator.naturalOrder());
        }

        NodeLane lane(List<JsonNode> reported, long failureMicros) {
            readStatuses();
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
            List<Change> all = beginUtcMicros.isEmpty() ? List.of() : changes(reported);
            var kept = new NearFailure<Change>(failureMicros, CHANGES_MAX);
            all.stream()
                    .filter(change -> !isRole(change))
                    .forEach(change -> kept.add(change, change.micros));
            return new NodeLane(id, roles(all), kept, logs(), clock);
        }

        private void status(JsonNode line) {
            long micros = line.path("time").asLong(0) / 1000;
            if (line.path("utc").isNumber()) {
                beginUtcMicros.add(line.path("utc").asLong() * 1000 - micros);
            }
            JsonNode status = line.path("status");
            samples.add(
                    status.isObject()
                            ? new Role(
                                    micros,
                                    (line.has("role") ? line : status).path("role").asString(""),
                                    status.path("term").asLong(0),
                                    true)
                            : new Role(micros, "down", 0, true));
        }

        private List<Change> changes(List<JsonNode> reported) {
            List<Change> changes = new ArrayList<>(reported.size());
            for (JsonNode line : reported) {
                changes.add(
                        new Change(
                                runMicros(line.path("millis").asLong(0) * 1000),
                                line.path("topic").asString(""),
                                line.path("term").asLong(0),
                                line.path("value").asString(""),
                                line.path("words").asString("")));
            }
            return changes;
        }

        /**
         * Translates a time on the node's clock to the run's time. A fault may have changed the
         * node's clock.
         */
        private long runMicros(long nodeMicros) {
            long micros = nodeMicros - begin();
            for (int i = 0; i < clock.size(); i++) {
                double millis = clock.get(i).millis;
                long right = micros - Math.round(millis * 1000);
                boolean last = i + 1 == clock.size();
                if (last || right < clock.get(i + 1).micros) {
                    return Math.abs(millis) < CLOCK_NOISE_MILLIS ? micros : right;
                }
            }
            return micros;
        }

        private long begin() {
            return beginUtcMicros.get(beginUtcMicros.size() / 2);
        }

        private static boolean isRole(Change change) {
            return change.topic.equals("role") || change.topic.equals("term");
        }

        /**
         * Combines what the node reported with what the harness saw. The harness's status samples
         * show whether the node answered. The role in a sample is used only if the node has not
         * reported a role since it was last down.
         */
        private List<Role> roles(List<Change> changes) {
            List<Role> roles = new ArrayList<>();
            int next = 0;
            boolean reported = false;
            for (Role sample : samples) {
                while (next < changes.size() && changes.get(next).micros <= sample.micros) {
                    reported |= add(roles, changes.get(next++));
                }
                boolean down = sample.role.equals("down");
                if (down || !reported) {
                    add(roles, sample);
                }
                reported &= !down;
            }
            changes.subList(next, changes.size()).forEach(change -> add(roles, change));
            return roles;
        }

        private static boolean add(List<Role> roles, Change change) {
            if (!isRole(change)) {
                return false;
            }
            Role last = roles.isEmpty() ? null : roles.getLast();
            if (change.topic.equals("role")) {
                add(roles, new Role(change.micros, change.value, change.term, false));
            } else if (last == null || change.term > last.term) {
                // A node enters a newer term as a follower (§5.1).
                add(roles, new Role(change.micros, "follower", change.term, false));
            }
            return true;
        }

        private static void add(List<Role> roles, Role role) {
            if (!roles.isEmpty() && roles.getLast().micros == role.micros) {
                roles.removeLast();
            }
            Role last = roles.isEmpty() ? null : roles.getLast();
            if (last == null || !last.role.equals(role.role) || last.term != role.term) {
                roles.add(role);
            }
        }

        private static long micros(Instant instant) {
            return instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1000;
        }

        private List<LogLine> logs() {
            List<LogLine> lines = new ArrayList<>();
            Path file = folder.resolve("node.log");
            if (beginUtcMicros.isEmpty() || !Files.exists(file)) {
                return lines;
            }
            long left = 0;
            long nodeMicros = Long.MIN_VALUE;
            int level = 0;
            try (BufferedReader in = open(file)) {
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    Matcher matcher = LOG.matcher(line);
                    String text = line;
                    if (matcher.matches()) {
                        nodeMicros = micros(Instant.parse(matcher.group(1)));
                        level = level(matcher.group(2));
                        text = matcher.group(3);
                        String own = folder.getFileName() + " ";
                        text = text.startsWith(own) ? text.substring(own.length()) : text;
                    }
                    if (nodeMicros == Long.MIN_VALUE) {
                        continue;
                    }
                    if (lines.size() < LOG_LINES_MAX || level > 0) {
                        lines.add(new LogLine(runMicros(nodeMicros), level, cut(text)));
                    } else {
                        left++;
                    }
                }
            } catch (IOException | DateTimeParseException e) {
                problems.accept(file + " cannot be read: " + e.getMessage());
            }
            if (left > 0) {
                problems.accept(
                        left + " lines of " + folder.getFileName() + "'s log are not on this page");
            }
            return lines;
        }

        private static int level(String word) {
            return switch (word.toUpperCase(Locale.ROOT)) {
                case "WARN", "WARNING" -> 1;
                case "ERROR", "FATAL", "SEVERE" -> 2;
                default -> 0;
            };
        }

        private static String cut(String text) {
            return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "…";
        }
    }
}
