package raft.harness.search;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.judge.FindingSignature;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A finding, as the folder of its search keeps it.
 *
 * @param preconditions see {@link FindingPrecondition#words}
 * @param words what the judges say
 * @param count how many seeds have shown it; 1 in real time
 * @param evidence the folder of its run, or its scenario if no run was recorded
 */
public record SavedFinding(
        FindingSignature signature,
        List<String> preconditions,
        String words,
        long count,
        Path evidence) {
    public String title() {
        return signature.words(preconditions);
    }

    public boolean hasRun() {
        return Files.isDirectory(evidence);
    }

    public String repeat() {
        return RepeatCommand.of(evidence);
    }

    public String explain() {
        return RepeatCommand.explaining(evidence);
    }

    boolean isSame(SavedFinding other) {
        return signature.equals(other.signature) && preconditions.equals(other.preconditions);
    }

    SavedFinding with(long otherCount, Path otherEvidence) {
        return new SavedFinding(signature, preconditions, words, otherCount, otherEvidence);
    }
}
