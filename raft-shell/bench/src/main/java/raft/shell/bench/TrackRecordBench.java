package raft.shell.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.harness.support.files.ShellWords;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** {@code ./raft dev bench track-record}: the known bugs of the example stores. */
@Command(
        name = "track-record",
        header = "Search for the known bugs of published Rafts",
        mixinStandardHelpOptions = true,
        description =
                "Install each version of docs/track-record.md, and run 'raft search' on it without"
                        + " a fault schedule. Needs root.",
        footer = {"Example: raft dev bench track-record ratis --replay"})
final class TrackRecordBench implements Callable<Integer> {
    private static final int REPLAYS_MAX = 3;

    @Parameters(
            paramLabel = "STORE",
            description = "only versions whose names begin like this, such as ratis-3.2")
    List<String> prefixes = List.of("");

    @Option(names = "--replay", description = "instead, run the fault schedule of each bug")
    boolean replays;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "time for each search (default: 600)")
    int seconds = 600;

    @Option(names = "--whole", description = "go on after a version's last known bug")
    boolean isWhole;

    @Option(
            names = "--store",
            paramLabel = "DIR",
            description = "keeps the installations and the runs (default: a temporary folder)")
    @Nullable Path store;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<KnownBug.Release> releases =
                KnownBug.releases().stream()
                        .filter(one -> prefixes.stream().anyMatch(one.name()::startsWith))
                        .toList();
        if (releases.isEmpty() || seconds < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "choose at least one second, and stores from "
                            + KnownBug.releases().stream().map(KnownBug.Release::name).toList());
        }
        Path root =
                store == null
                        ? Files.createTempDirectory("raft-track-record")
                        : store.toAbsolutePath();
        int found = 0;
        int known = 0;
        for (KnownBug.Release release : releases) {
            Path project = installed(release, root);
            Path runs = Files.createTempDirectory(project, "runs");
            found += replays ? replay(release, project, runs) : search(release, project, runs);
            known += release.bugs().size();
        }
        print("Found %d of %d. The runs are in %s".formatted(found, known, root));
        return replays && found < known ? ExitStatus.VIOLATION : ExitStatus.VALID;
    }

    private static Path installed(KnownBug.Release release, Path root)
            throws IOException, InterruptedException {
        Path project = root.resolve(release.name());
        if (!Files.exists(project)) {
            Files.createDirectories(project);
            try (Stream<Path> files =
                    Files.list(Home.folder().resolve("examples/stores").resolve(release.store()))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.copy(file, project.resolve(file.getFileName()));
                }
            }
        }
        if (!Files.isDirectory(project.resolve("installed"))) {
            StoresBench.install(project, release.version());
        }
        return project;
    }

    private static Process start(Path project, Path runs, String arguments) throws IOException {
        String plans = Home.folder().resolve("examples/plans").toAbsolutePath().toString();
        String[] words =
                ShellWords.split(arguments).stream()
                        .map(word -> word.replace("$P", plans))
                        .toArray(String[]::new);
        return StoresBench.lab(project, runs, words)
                .redirectOutput(new File(runs + ".txt"))
                .start();
    }

    private int replay(KnownBug.Release release, Path project, Path runs)
            throws IOException, InterruptedException {
        int found = 0;
        for (KnownBug bug : release.bugs()) {
            int tries = 0;
            boolean isFound = false;
            while (!isFound && tries++ < REPLAYS_MAX) {
                isFound =
                        start(project, runs.resolve(bug.id() + "-" + tries), "test " + bug.replay())
                                        .waitFor()
                                == ExitStatus.VIOLATION;
            }
            print(release, bug.id(), isFound ? "a violation in try " + tries : "NOT FOUND");
            found += isFound ? 1 : 0;
        }
        return found;
    }

    /** Shrinking is no part of the budget, so it is left out. */
    private int search(KnownBug.Release release, Path project, Path runs)
            throws IOException, InterruptedException {
        Path saved = runs.resolve("search");
        Process search =
                start(
                        project,
                        saved,
                        "search --no-shrink --budget " + seconds + "s " + release.options());
        List<KnownBug> missing = new ArrayList<>(release.bugs());
        int readCount = 0;
        boolean hasEnded = false;
        try {
            while (!hasEnded && (isWhole || !missing.isEmpty())) {
                hasEnded = search.waitFor(1, TimeUnit.SECONDS);
                List<JsonNode> findings = findings(saved);
                for (JsonNode finding : findings.subList(readCount, findings.size())) {
                    report(release, finding, missing);
                }
                readCount = findings.size();
            }
        } finally {
            search.destroy();
        }
        if (search.waitFor() > ExitStatus.UNKNOWN && hasEnded) {
            throw new IOException("the search failed; see " + saved + ".log");
        }
        missing.forEach(bug -> print(release, bug.id(), "NOT FOUND"));
        return release.bugs().size() - missing.size();
    }

    /** Leaves out a line that is still being written. */
    private static List<JsonNode> findings(Path saved) throws IOException {
        if (!Files.isDirectory(saved.resolve("sim-seeds"))) {
            return List.of();
        }
        try (Stream<Path> searches = Files.list(saved.resolve("sim-seeds"))) {
            Path file = searches.findAny().orElse(saved).resolve("findings.jsonl");
            String text = Files.exists(file) ? Files.readString(file) : "";
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(JsonMapper.shared()::readTree)
                    .toList();
        }
    }

    private void report(KnownBug.Release release, JsonNode finding, List<KnownBug> missing)
            throws IOException {
        String id = "(another finding)";
        for (KnownBug bug : List.copyOf(missing)) {
            if (bug.explains(finding)) {
                missing.remove(bug);
                id = bug.id();
                break;
            }
        }
        print(
                release,
                id,
                "%3d s  %s %s"
                        .formatted(
                                Math.round(finding.path("seconds").asDouble()),
                                finding.path("rule").asString(),
                                finding.path("preconditions")));
    }

    private void print(KnownBug.Release release, String id, String words) {
        print("%-17s %-21s %s".formatted(release.name(), id, words));
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
