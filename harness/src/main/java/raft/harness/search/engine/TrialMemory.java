package raft.harness.search.engine;

import com.google.common.hash.Hashing;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;
import raft.harness.search.SearchOptions;
import raft.harness.subject.ProgramDigest;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the results of the last trials of virtual time in the folder of all runs, so that an
 * unchanged program needs only one.
 */
final class TrialMemory {

    static final String FILE = "trials.jsonl";
    private static final int COUNT_MAX = 20;

    /**
     * @param setting a checksum of all that the trial depends on
     * @param whyReal a clause after "because"; "" if the search stayed in virtual time
     */
    record Entry(String setting, String whyReal) {}

    private final Path file;
    private final String setting;

    TrialMemory(Subject subject, SearchOptions options) {
        this.file = options.root().resolve(FILE);
        List<Object> parts =
                List.of(
                        ProgramDigest.of(subject).checksum(),
                        options.nodes(),
                        options.usualWorkload(),
                        options.allowed(Set.of(FaultKind.KILL_ONE)),
                        options.labCommit(),
                        System.getProperty("os.version"));
        this.setting =
                Hashing.sha256().hashString(parts.toString(), StandardCharsets.UTF_8).toString();
    }

    private List<Entry> entries() {
        return FileFormat.TRIAL_LINES.readLines(file, Entry.class);
    }

    /** Returns null if this program has had no trial. */
    @Nullable Entry recall() {
        return entries().stream()
                .filter(one -> one.setting.equals(setting))
                .findFirst()
                .orElse(null);
    }

    void keep(String whyReal) {
        String lines =
                Stream.concat(
                                Stream.of(new Entry(setting, whyReal)),
                                entries().stream().filter(one -> !one.setting.equals(setting)))
                        .limit(COUNT_MAX)
                        .map(one -> FileFormat.TRIAL_LINES.stamped(one) + "\n")
                        .collect(Collectors.joining());
        try {
            FileTools.replace(file, lines);
        } catch (IOException e) {
            // That only costs the next search another trial.
        }
    }
}
