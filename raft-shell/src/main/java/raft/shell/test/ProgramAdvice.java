package raft.shell.test;

import raft.harness.explain.report.Results;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.subject.Programs;
import raft.harness.support.files.ShellWords;

/** What the user can do next after a test of a program. */
record ProgramAdvice(Programs tested, Settings settings) {

    /** Returns advice on how to test more after a valid run, or "". It may have several lines. */
    String searchMore(Results results) {
        if (!tested.mode().runsInMemory()
                && settings.members().size() > 1
                && !results.faults().isEmpty()) {
            return results.leaders().isEmpty()
                    ? "No leader was known, so faults hit random nodes. To target the leader, let"
                            + " your\n"
                            + "program report its role in a 'step' message (docs/programs.md)."
                    : "";
        }
        String workload = settings.load().workload();
        return tested.mode().runsInMemory() && tested.choice().binArguments().isEmpty()
                ? "One run proves little. Search more: "
                        + ShellWords.lab("search")
                        + bin()
                        + (workload.matches(Scenario.REGISTER + "(:repeat=on)?")
                                ? ""
                                : " --workload " + ShellWords.quoted(workload))
                : "";
    }

    private String bin() {
        return " " + ShellWords.line(tested.originWords());
    }
}
