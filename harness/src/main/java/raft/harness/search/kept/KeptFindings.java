package raft.harness.search.kept;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rules;
import raft.harness.subject.ProjectFiles;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.UserJson;
import raft.harness.virtual.sim.ScenarioFile;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The folder of a project's findings. No other type decides whether a violation is accepted.
 *
 * @param store the folder of all runs. It remembers which findings a replay has found fixed
 * @param byName by the names of their files, without the ending
 */
public record KeptFindings(Path folder, Path store, SortedMap<String, KeptFinding> byName) {
    public static final String FOLDER = ProjectFiles.FINDINGS_FOLDER;
    public static final KeptFindings NONE =
            new KeptFindings(Path.of(FOLDER), Path.of(""), new TreeMap<>());

    private static final String ENDING = ".json";
    private static final String WORK = ".kept";

    /**
     * An acceptance that covers a run's first violation.
     *
     * @param others the violations of that run which it does not cover
     */
    public record Match(AcceptedFinding finding, List<FindingSignature> others) {}

    /**
     * @throws IOException with one sentence, if a file is damaged. Without it, the result would be
     *     another
     */
    public static KeptFindings read(Path folder, Path store) throws IOException {
        SortedMap<String, KeptFinding> all = new TreeMap<>();
        if (Files.isDirectory(folder)) {
            try (Stream<Path> files = Files.list(folder)) {
                for (Path file :
                        files.filter(one ->
                                        !nameOf(one).startsWith(".")
                                                && one.toString().endsWith(ENDING))
                                .toList()) {
                    all.put(nameOf(file), readFile(file));
                }
            }
        }
        return new KeptFindings(folder, store, all);
    }

    public static String nameOf(Path file) {
        return String.valueOf(file.getFileName()).replaceFirst("\\.json$", "");
    }

    public static boolean isOne(Path file) {
        return ScenarioFile.hasField(file, "symptoms");
    }

    /** Reads a single file, wherever it lies. */
    public static KeptFindings ofFile(Path file, Path store) throws IOException {
        return new KeptFindings(
                file.toAbsolutePath().resolveSibling(""),
                store,
                new TreeMap<>(Map.of(nameOf(file), readFile(file))));
    }

    private static KeptFinding readFile(Path file) throws IOException {
        UserJson json = UserJson.read(file, "a kept finding");
        if (FileFormat.KEPT_FINDING.known(json.tree(), file) instanceof ObjectNode fields) {
            if (fields.path(FileFormat.FIELD).asInt(1) == 1) {
                OlderKeptFinding.upgrade(fields);
            }
            fields.remove(FileFormat.FIELD);
        }
        json.requireKnownFields(json.tree(), KeptFinding.class, "the finding");
        KeptFinding finding = json.as(KeptFinding.class, JsonMapper.shared());
        if (finding == null || !finding.isWhole()) {
            throw new IOException(
                    file
                            + " is no whole finding; restore it from Git, or move it out of this"
                            + " folder");
        }
        return finding;
    }

    public Path file(String name) {
        return folder.resolve(name + ENDING);
    }

    public KeptFinding named(String name) {
        return Objects.requireNonNull(byName.get(name));
    }

    /** Returns the name under which this finding is kept already, or else a free one. */
    public String nameFor(KeptFinding finding) {
        String words =
                finding.title()
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("^an? |; broken|\\(.*?\\)", "")
                        .replaceAll("[^a-z0-9]+", " ")
                        .strip();
        String stem =
                Splitter.on(' ').splitToStream(words).limit(5).collect(Collectors.joining("-"));
        String known = nameOfSame(finding);
        return known != null
                ? known
                : Stream.iterate(1, number -> number + 1)
                        .map(number -> number == 1 ? stem : stem + "-" + number)
                        .filter(name -> !Files.exists(file(name), LinkOption.NOFOLLOW_LINKS))
                        .findFirst()
                        .orElseThrow();
    }

    /** Returns the name of the kept finding with the same diagnosis and faults, or null. */
    public @Nullable String nameOfSame(KeptFinding finding) {
        return byName.keySet().stream()
                .filter(name -> named(name).isSameAs(finding))
                .findFirst()
                .orElse(null);
    }

    public void write(String name, KeptFinding finding) throws IOException {
        Files.createDirectories(folder);
        FileTools.replace(
                file(name), FileFormat.KEPT_FINDING.stamped(finding).toPrettyString() + "\n");
        Files.deleteIfExists(markOfFix(name));
    }

    /** Returns a copy of its plan or scenario, which a replay can read. */
    public Path playable(String name) throws IOException {
        Path copy = Files.createDirectories(store.resolve(WORK)).resolve(name + ENDING);
        FileTools.replace(copy, named(name).faults().toPrettyString() + "\n");
        return copy;
    }

    /** Ends its acceptance on this machine: if it shows again, it has come back. */
    public void noteFix(String name) throws IOException {
        Files.createDirectories(store.resolve(WORK));
        FileTools.replace(markOfFix(name), checksum(name));
    }

    public boolean wasFixed(String name) throws IOException {
        return Files.isRegularFile(markOfFix(name))
                && Files.readString(markOfFix(name)).equals(checksum(name));
    }

    private Path markOfFix(String name) {
        return store.resolve(WORK).resolve(name + ".fixed");
    }

    private String checksum(String name) {
        return Hashing.sha256()
                .hashString(named(name).faults().toString(), StandardCharsets.UTF_8)
                .toString();
    }

    /** Returns the acceptances that are in force. */
    public List<AcceptedFinding> acceptances() throws IOException {
        List<AcceptedFinding> all = new ArrayList<>();
        for (var one : byName.entrySet()) {
            Acceptance acceptance = one.getValue().accepted();
            if (acceptance != null && !wasFixed(one.getKey())) {
                all.add(
                        new AcceptedFinding(
                                one.getKey(), one.getValue().title(), acceptance.reason()));
            }
        }
        return all;
    }

    /** Returns the acceptance that fits a failed run in every respect, or null. */
    public @Nullable Match match(Path run) throws IOException {
        List<AcceptedFinding> acceptances = acceptances();
        if (acceptances.isEmpty()) {
            return null;
        }
        Violation violation = Violation.of(run);
        if (!coverAllReaders(acceptances, violation)) {
            return null;
        }
        for (AcceptedFinding accepted : acceptances) {
            KeptFinding kept = named(accepted.name());
            if (kept.isDiagnosedIn(violation)
                    && kept.fitsFaultsOf(violation)
                    && kept.fitsLogsOf(violation)
                    && (kept.isToldByLog() || !fitsRegressionTest(violation))) {
                return new Match(
                        accepted,
                        violation.signatures().stream()
                                .filter(shown -> !kept.hasSymptom(shown))
                                .toList());
            }
        }
        return null;
    }

    /** A run that plays on after an accepted stale read may have one of another bug. */
    private boolean coverAllReaders(List<AcceptedFinding> acceptances, Violation violation) {
        return violation.readers().stream()
                .allMatch(reader ->
                        acceptances.stream()
                                .anyMatch(one -> named(one.name()).readers().contains(reader)));
    }

    /** Returns whether a run may have an accepted wrong answer, which then must not end it. */
    public boolean acceptsWrongAnswers() throws IOException {
        return acceptances().stream()
                .map(one -> named(one.name()))
                .anyMatch(kept ->
                        kept.cause().explainsHarm()
                                || kept.symptoms().stream()
                                        .anyMatch(one -> Rules.named(one.rule()).isOfHistory()));
    }

    /** Such a violation may be a fixed bug that has come back. */
    private boolean fitsRegressionTest(Violation violation) throws IOException {
        for (String name : byName.keySet()) {
            KeptFinding kept = named(name);
            if (!isAccepted(name)
                    && kept.isDiagnosedIn(violation)
                    && kept.fitsFaultsOf(violation)) {
                return true;
            }
        }
        return false;
    }

    public boolean isAccepted(String name) throws IOException {
        return named(name).accepted() != null && !wasFixed(name);
    }

    /** Returns the acceptance that covers all violations of a run, or null. */
    public @Nullable AcceptedFinding covering(Path run) throws IOException {
        Match match = match(run);
        return match == null || !match.others.isEmpty() ? null : match.finding;
    }

    /**
     * Returns false if no acceptance can cover a run with this violation, whatever its diagnosis.
     */
    public boolean mayCover(FindingSignature signature) throws IOException {
        return acceptances().stream().anyMatch(one -> named(one.name()).hasSymptom(signature));
    }

    /**
     * Returns the acceptances that would cover a failed run, if it had only the faults that it
     * needs.
     */
    public List<AcceptedFinding> candidates(Path run) throws IOException {
        List<AcceptedFinding> acceptances = acceptances();
        if (acceptances.isEmpty()) {
            return acceptances;
        }
        Violation violation = Violation.of(run);
        List<AcceptedFinding> candidates = new ArrayList<>();
        for (AcceptedFinding accepted : acceptances) {
            KeptFinding kept = named(accepted.name());
            if (kept.explainsAllOf(violation)
                    && kept.fitsLogsOf(violation)
                    && coverAllReaders(acceptances, violation)) {
                candidates.add(accepted);
            }
        }
        return candidates;
    }

    /** Says which kept finding a violation resembles, although no acceptance covers it; or "". */
    public String remark(Path run) throws IOException {
        Violation violation = byName.isEmpty() ? null : Violation.of(run);
        String remark = "";
        for (String name : byName.keySet()) {
            if (violation == null || !named(name).isDiagnosedIn(violation)) {
                continue;
            }
            if (!isAccepted(name)) {
                return wasFixed(name)
                        ? "CAME BACK: it has the diagnosis of " + name + ", which was fixed."
                        : "It has the diagnosis of the regression test " + name + ".";
            }
            remark =
                    named(name).needsLog() && !named(name).isToldByLog()
                            ? "It resembles the accepted finding %s, but both causes are unknown; accept that again with --log."
                                    .formatted(name)
                            : "It resembles the accepted finding %s, but its faults, its log or its other violations differ."
                                    .formatted(name);
        }
        return remark;
    }
}
