package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.episodes.OutlinePosition;
import raft.harness.search.shards.Shard;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.NewerFormatException;
import raft.harness.support.files.UserJson;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The folder of a night (one nightly series of tests): {@code <root>/nightly/<UTC
 * time>[-shard-i-of-n]/}.
 *
 * <p>It contains night.json (the options) and the folders runs/ and logs/. The file progress.jsonl
 * has one line for each finished test. The files summary.json, junit.xml and index.html have the
 * results so far, and are replaced before each test and at the end.
 */
public final class NightFolder {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss").withZone(ZoneOffset.UTC);

    /** How long after its last test an interrupted night can still be resumed. */
    private static final Duration RESUMABLE = Duration.ofHours(12);

    /** Can also read files from other versions of the lab, which may have more or fewer fields. */
    static final JsonMapper JSON =
            JsonMapper.builder()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .build();

    private static final JsonMapper PRETTY =
            JSON.rebuild().enable(SerializationFeature.INDENT_OUTPUT).build();

    private final Path path;

    private NightFolder(Path path) {
        this.path = path;
    }

    /**
     * Returns the folders of all nights under {@code root}, oldest first, except those of a later
     * version of the lab.
     */
    public static List<Path> nights(Path root) throws IOException {
        Path nightly = root.resolve("nightly");
        if (!Files.isDirectory(nightly)) {
            return List.of();
        }
        try (Stream<Path> folders = Files.list(nightly)) {
            return folders.filter(folder -> Files.exists(folder.resolve("night.json")))
                    .filter(folder -> !at(folder).isNewer())
                    .sorted(Comparator.comparing(Path::getFileName))
                    .toList();
        }
    }

    /**
     * Returns the newest night that has the same options and program and can be resumed, or null.
     *
     * @throws IOException if the folder cannot be listed
     */
    static @Nullable NightFolder unfinished(Path root, NightOptions options, ProgramVersion program)
            throws IOException {
        for (Path night : nights(root).reversed()) {
            Path progress = night.resolve("progress.jsonl");
            Path changed = Files.exists(progress) ? progress : night.resolve("night.json");
            Instant oldest = Instant.now().minus(RESUMABLE);
            if (Files.getLastModifiedTime(changed).toInstant().isBefore(oldest)) {
                continue;
            }
            try {
                if (!at(night).isFinished() && at(night).isContinuedBy(options, program)) {
                    endLastLine(progress);
                    return new NightFolder(night);
                }
            } catch (IOException | JacksonException e) {
                // The night's files cannot be read, so it cannot be resumed.
            }
        }
        return null;
    }

    static NightFolder create(Path root, NightOptions options, Instant now) throws IOException {
        String shard =
                options.shard().of() == 1
                        ? ""
                        : "-shard-" + options.shard().number() + "-of-" + options.shard().of();
        return create(root, options, TIME.format(now) + shard);
    }

    /**
     * @param base the folder's name; if that name is taken, a number is appended
     */
    static NightFolder create(Path root, NightOptions options, String base) throws IOException {
        Path nightly = root.resolve("nightly");
        Files.createDirectories(nightly);
        for (int attempt = 1; ; attempt++) {
            Path path = nightly.resolve(attempt == 1 ? base : base + "." + attempt);
            if (Files.exists(path)) {
                continue;
            }
            Files.createDirectories(path.resolve("logs"));
            NightFolder folder = new NightFolder(path);
            folder.save("night.json", FileFormat.NIGHT, options);
            return folder;
        }
    }

    /** Returns the folder of an existing night. */
    static NightFolder at(Path path) {
        return new NightFolder(path);
    }

    public Path path() {
        return path;
    }

    /** Returns the night's start time, which is the first part of its folder's name. */
    String begin() {
        return path.getFileName().toString().replaceFirst("[-.].*", "");
    }

    private JsonNode document(String name, FileFormat format) throws IOException {
        Path file = path.resolve(name);
        return format.known(UserJson.read(file, "a file of a nightly run").tree(), file);
    }

    private <T> T convert(JsonNode document, String name, Class<T> type) throws IOException {
        try {
            return JSON.treeToValue(document, type);
        } catch (JacksonException e) {
            throw new IOException(
                    path.resolve(name) + " is damaged; leave this nightly run out", e);
        }
    }

    private boolean isNewer() {
        try {
            document("night.json", FileFormat.NIGHT);
            return false;
        } catch (NewerFormatException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Reads night.json. */
    NightOptions options() throws IOException {
        JsonNode document = document("night.json", FileFormat.NIGHT);
        OlderNight.upgradeOptions(document);
        return convert(document, "night.json", NightOptions.class);
    }

    /**
     * Returns whether this night tested the same thing. A damaged night counts as one of our own
     * node.
     */
    boolean hasSubject(NightOptions.Tested subject) {
        try {
            return options().subject().identity().equals(subject.identity());
        } catch (IOException e) {
            return subject.identity().isEmpty();
        }
    }

    /** Returns whether night.json has the combinations of all shards. */
    boolean knowsMatrix() throws IOException {
        return !OlderNight.isOne(document("night.json", FileFormat.NIGHT));
    }

    private boolean isContinuedBy(NightOptions now, ProgramVersion program) throws IOException {
        return knowsMatrix()
                ? options().equals(now)
                        && done().stream().allMatch(run -> run.program().equals(program))
                : OlderNight.isContinuedBy(options(), now);
    }

    /** Returns the options that are equal for all shards of a night. */
    NightOptions sharedOptions() throws IOException {
        NightOptions shared = options().withShard(new Shard(1, options().shard().of())).anywhere();
        return knowsMatrix() ? shared : shared.with(List.of(), shared.source());
    }

    /** Returns whether the night has ended. If not, it is running or was interrupted. */
    boolean isFinished() throws IOException {
        return Files.exists(path.resolve("summary.json")) && summary().finished();
    }

    /** Reads summary.json. */
    NightSummary summary() throws IOException {
        JsonNode document = document("summary.json", FileFormat.NIGHT_SUMMARY);
        if (OlderNight.isSummary(document) && document instanceof ObjectNode older) {
            OlderNight.upgradeSummary(older, options(), done());
        }
        return convert(document, "summary.json", NightSummary.class);
    }

    /** Returns the folder in which the tests save their runs. */
    Path runs() {
        return path.resolve("runs");
    }

    /** Lets this night's searches begin where the last night of the same nodes stopped. */
    void continueOutlines(Path root, NightOptions options) throws IOException {
        OutlinePosition last =
                nights(root).reversed().stream()
                        .map(NightFolder::at)
                        .filter(night -> night.hasSubject(options.subject()))
                        .map(night -> OutlinePosition.read(night.runs()))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(new OutlinePosition(options.seed(), 1, 1, Map.of()));
        last.nextNight(options.shard().number(), options.shard().of()).write(runs());
    }

    /** Returns the file that receives the standard error of a test. */
    Path log(String cell, int round, int repetition) {
        return path.resolve("logs")
                .resolve(
                        cell.replaceAll("[^A-Za-z0-9]+", "-")
                                + "-"
                                + round
                                + (repetition == 0 ? "" : "." + repetition)
                                + ".log");
    }

    Path log(NightRun run) {
        return log(run.cell(), run.round(), run.repetition());
    }

    /**
     * Returns where a test's run is in this folder, or null. The recorded path may be from another
     * machine.
     */
    @Nullable Path folderOf(NightRun run) {
        int inside = run.run().lastIndexOf("/runs/") + 1;
        Path below = Path.of(run.run().substring(inside)).normalize();
        return below.startsWith("runs") && below.getNameCount() > 1 ? path.resolve(below) : null;
    }

    /**
     * Returns a test with the paths and commands that fit this folder.
     *
     * @param before the earlier tests, of which one may stand for a run that was not kept
     */
    NightRun located(NightRun run, List<NightRun> before) {
        Path folder = folderOf(run);
        if (folder != null) {
            return run.movedTo(folder.toString(), log(run));
        }
        return before.stream()
                .filter(other -> !run.isValid() && !other.run().isEmpty() && run.endedLike(other))
                .findFirst()
                .map(run::representedBy)
                .orElse(run.movedTo("", log(run)));
    }

    /** Like {@link #done}, for a night that may have been moved. */
    List<NightRun> doneHere() throws IOException {
        List<NightRun> runs = new ArrayList<>();
        for (NightRun run : done()) {
            runs.add(located(run, runs));
        }
        return runs;
    }

    void append(NightRun run) throws IOException {
        FileTools.writeText(
                path.resolve("progress.jsonl"),
                JSON.writeValueAsString(FileFormat.NIGHT_LINES.stamped(run)) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /**
     * Returns the finished tests. A truncated line in progress.jsonl is ignored, so its test runs
     * again.
     */
    List<NightRun> done() throws IOException {
        Path file = path.resolve("progress.jsonl");
        List<NightRun> runs = new ArrayList<>();
        if (!Files.exists(file)) {
            return runs;
        }
        // Decodes leniently, because a truncated line may end in the middle of a character.
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        for (String line : text.lines().toList()) {
            try {
                JsonNode run = FileFormat.NIGHT_LINES.known(JSON.readTree(line), file);
                OlderNight.upgradeRun(run, (cell, round) -> log(cell, round, 0));
                if (run.isObject()) {
                    runs.add(JSON.treeToValue(run, NightRun.class));
                }
            } catch (JacksonException e) {
                // The night was killed while it wrote this line.
            }
        }
        return runs;
    }

    /** Adds the missing line break if the last line is truncated. */
    private static void endLastLine(Path progress) throws IOException {
        byte[] bytes = Files.exists(progress) ? Files.readAllBytes(progress) : new byte[0];
        if (bytes.length > 0 && bytes[bytes.length - 1] != '\n') {
            FileTools.writeText(progress, "\n", StandardOpenOption.APPEND);
        }
    }

    /** Replaces the file atomically. */
    void save(String name, FileFormat format, Object content) throws IOException {
        write(name, PRETTY.writeValueAsString(format.stamped(content)) + "\n");
    }

    void write(String name, String content) throws IOException {
        FileTools.replace(path.resolve(name), content);
    }
}
