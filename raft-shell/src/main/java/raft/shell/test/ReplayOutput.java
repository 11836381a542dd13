package raft.shell.test;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.search.RunResult;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.replay.ReplayResultWording;
import raft.harness.search.replay.ReplayRun;
import raft.harness.virtual.sim.ScenarioFile;
import raft.shell.command.OutputForm;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;

/** Prints the end of a replay. Its last line is the result. */
record ReplayOutput(TestOutput printer, ReplayResult result) {

    void print() throws IOException {
        ReplayResultWording words = new ReplayResultWording(result);
        PrintWriter out = printer.command().getOut();
        if (printer.form() == OutputForm.JSON) {
            printer.printCaveats(words.details());
            words.waysOn().forEach(printer::tell);
            printer.tell(words.lastLine());
            SimOutput.print(out, json().toString());
            return;
        }
        printChiefRun(out);
        printer.printCaveats(words.details());
        words.waysOn().forEach(out::println);
        SimOutput.print(out, words.lastLine());
    }

    /**
     * The verdict "valid" of one run would contradict most results, so a pass shows only its
     * folder.
     */
    private void printChiefRun(PrintWriter out) {
        ReplayRun chief = result.chief();
        RunResult saved = chief.saved();
        boolean hasViolation = chief.outcome() == Outcome.VIOLATION && chief.isCertain();
        if (saved == null || (hasViolation && !chief.words().isEmpty())) {
            printer.printCaveats(chief.words().lines().toList());
        } else if (hasViolation
                || (!chief.wasTested() && result.passCount() == 0 && chief.isCertain())) {
            printer.printSummary(saved.results());
        } else {
            out.println("The first run: " + ShortPath.of(saved.folder()));
        }
        if (saved != null && hasViolation) {
            out.println(
                    "To explain: "
                            + RepeatCommand.explaining(
                                    chief.words().isEmpty()
                                            ? saved.folder()
                                            : saved.folder().resolve(ScenarioFile.NAME)));
        }
    }

    /**
     * Returns the results of the chief run, with the verdict and the counts of the whole replay.
     */
    private ObjectNode json() throws IOException {
        RunResult saved = result.chief().saved();
        ObjectNode json =
                saved == null
                        ? JsonMapper.shared().createObjectNode()
                        : printer.json(saved.results());
        json.put("verdict", result.outcome().label()).put("result", result.kind().label());
        json.set("replay", JsonMapper.shared().valueToTree(result.figures()));

        if (!result.accepted().isEmpty()) {
            json.putPOJO("accepted", result.accepted());
        }
        FindingSignature finding = result.chiefFinding();
        Path folder = saved == null ? Path.of("") : saved.folder();

        if (finding != null) {
            json.put("finding", finding.words()).put("explain", RepeatCommand.explaining(folder));

            json.set("signature", JsonMapper.shared().valueToTree(finding));
            ArrayNode preconditions = json.putArray("preconditions");
            result.chiefPreconditions().forEach(preconditions::add);
        }
        return json;
    }
}
