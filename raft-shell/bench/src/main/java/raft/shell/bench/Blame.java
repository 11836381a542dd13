package raft.shell.bench;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.NodeLogLines;
import raft.harness.explain.why.Diagnosis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How well the lab explains a mistake that it has found.
 *
 * @param isRightNode whether the mistake had taken effect on the node of the step, by then
 * @param isRightFunction whether the first pointer is in the function with the faulty line
 * @param witnessShare the share of the nodes on which it had taken effect
 */
record Blame(
        boolean hasStep,
        boolean isRightNode,
        boolean isRightRule,
        boolean isRightFunction,
        double witnessShare,
        String words) {
    /** A node's line is stamped a little after it was printed. */
    private static final double SLACK_SECONDS = 0.2;

    /**
     * @param source the program with the mistake and its witness
     */
    static Blame of(Mistake mistake, Path source, Path run) throws IOException {
        String program = Files.readString(source);
        DiagnosedRun diagnosedRun = DiagnosedRun.of(run);
        Diagnosis.WrongStep step = diagnosedRun == null ? null : diagnosedRun.diagnosis().step();
        if (diagnosedRun == null || step == null) {
            return new Blame(false, false, false, false, 0, "no step");
        }
        long untilNanos = Math.round((step.seconds() + SLACK_SECONDS) * 1e9);
        Set<String> witnesses =
                NodeLogLines.between(run, Long.MIN_VALUE, untilNanos, _ -> {}).stream()
                        .filter(line -> line.text().contains(Mistake.WITNESS))
                        .map(NodeLogLines.Line::node)
                        .collect(Collectors.toSet());
        List<Diagnosis.Pointer> pointers = diagnosedRun.diagnosis().pointers();
        List<String> lines = program.lines().toList();
        // The witness may stand inside a text of several lines.
        int at = program.indexOf(mistake.line());
        at = at >= 0 ? at : program.indexOf("eval(bytes.fromhex(");
        int faulty = (int) program.substring(0, at + 1).lines().count();
        String behaviour = step.behaviour() == null ? "" : step.behaviour().label();
        long nodeCount;
        try (var nodes = Files.list(run.resolve("nodes"))) {
            nodeCount = nodes.count();
        }
        return new Blame(
                true,
                witnesses.contains(step.node()),
                mistake.rules().contains(step.rule())
                        && (mistake.behaviours().isEmpty()
                                || mistake.behaviours().contains(behaviour)),
                !pointers.isEmpty()
                        && function(lines, pointers.getFirst().line()) == function(lines, faulty),
                (double) witnesses.size() / nodeCount,
                step.node()
                        + ", "
                        + (step.rule() + " " + behaviour).strip()
                        + (pointers.isEmpty() ? "" : ", " + pointers.getFirst().function()));
    }

    /** Returns the number of the line that begins the Python function or method around a line. */
    private static int function(List<String> lines, int number) {
        int head = number;
        while (head > 1 && !lines.get(head - 1).matches("(    )?(async )?def .*")) {
            head--;
        }
        return head;
    }

    /**
     * Returns whether the first screen names a step with a wrong node or rule, and no pointer makes
     * up for it.
     */
    boolean isMisleading() {
        return hasStep && !(isRightNode && isRightRule) && !isRightFunction;
    }

    @Override
    public String toString() {
        if (!hasStep) {
            return "why: silent";
        }
        return "why: "
                + words
                + (isRightNode ? "" : "; WRONG NODE")
                + (isRightRule ? "" : "; WRONG RULE")
                + (isRightFunction ? "" : "; WRONG FUNCTION")
                + (isMisleading() ? "; MISLEADING" : "");
    }

    /** Returns the score of the mistakes that were found. */
    static String score(List<Blame> all) {
        long named = all.stream().filter(one -> one.isRightNode && one.isRightRule).count();
        long pointed = all.stream().filter(Blame::isRightFunction).count();
        return String.format(
                Locale.ROOT,
                "Of %d found: right node and rule %d (%.0f %%), right function %d (%.0f %%). A"
                        + " random node would be right for %.0f %%. Silent: %d. Misleading: %d.",
                all.size(),
                named,
                100.0 * named / Math.max(1, all.size()),
                pointed,
                100.0 * pointed / Math.max(1, all.size()),
                100 * all.stream().mapToDouble(Blame::witnessShare).average().orElse(0),
                all.stream().filter(one -> !one.hasStep).count(),
                all.stream().filter(Blame::isMisleading).count());
    }
}
