package raft.shell.test;

import raft.harness.files.ShellWords;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.report.Results;
import raft.harness.subject.Programs;

import java.nio.file.Path;
import java.util.List;

/** What the user can do next after a test of a program. */
record ProgramAdvice(Programs tested, Settings settings) {
    /**
     * Returns lines that tell the user how to repeat a failed run and, if possible, shrink it.
     *
     * @param file the run's scenario
     */
    List<String> again(Path file) {
        String scenario = ShellWords.quoted(file.toString());
        Double availability = settings.asked().availability();
        List<String> arguments = tested.choice().binArguments();
        String again =
                ShellWords.lab("test")
                        + bin()
                        + " --replay "
                        + scenario
                        + (availability == null ? "" : " --availability " + availability)
                        + (arguments.isEmpty() ? "" : " -- " + ShellWords.line(arguments));
        return tested.isVirtual() && availability == null
                ? List.of(
                        "Repeat it, even after changing the program: " + again,
                        "Make it smaller: " + ShellWords.lab("sim shrink ") + scenario + bin())
                : List.of("Repeat its faults, even after changing the program: " + again);
    }

    /** Returns advice on how to test more after a valid run, or "". It may have several lines. */
    String searchMore(Results results) {
        if (!tested.isVirtual() && settings.members().size() > 1 && !results.faults().isEmpty()) {
            return results.leaders().isEmpty()
                    ? "No leader was known, so faults hit random nodes. To target the leader, let"
                            + " your\n"
                            + "program report its role in a 'step' message (docs/programs.md)."
                    : "";
        }
        String workload = settings.load().workload();
        return tested.isVirtual() && tested.choice().binArguments().isEmpty()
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
