package raft.shell;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.shell.command.HelpTopics;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code help [VERB]} inside the shell. */
@Command(
        name = "help",
        mixinStandardHelpOptions = true,
        description = "Show all verbs, or the options and examples of one.",
        footer = {"", "Examples:", "  help", "  help partition"})
final class HelpVerb implements Callable<Integer> {
    /** Fits a terminal of 24 rows, together with the prompt and the status line. */
    static final String SCREEN =
            """
            CLUSTER                                  FAULTS
             up, attach     start or join a cluster   partition SIDES  cut the network
             down           stop it                   packets KIND     loss, delay, reorder
             status         one row per node          kill, stop NODE  SIGKILL, SIGTERM
             watch          live full-screen view     pause NODE       freeze the process
             log [NODE]     Raft logs side by side    start NODE       bring it back
             trace          role, term, vote changes  clock, disk      break clock or disk
             output NODE    what a node printed       inject KIND      any other fault
             members        show or change voters     faults           list active faults
             transfer NODE  move leadership           heal [FAULT]     heal all, or one
             elect NODE     start an election        TIME TRAVEL (simulated clusters)
             snapshot NODE  compact its log           load RUN         open a recorded run
            DATA                                      step, back       move by one event
             get put cas delete  single values        goto TARGET      jump to event or time
             append incr add     list, counter, set   pending          what can happen next
             enqueue dequeue     queue                deliver drop dup delay   a message
             acquire release     lock                 branch, save     bookmark; save a run
             workload NAME       background clients  SHELL
            EXPLAIN                                   tour, source     run a tour or a file
             why [WHAT]     a violation or a state    wait, speed      wait; speed of time
             check, report  verdict; page so far      try, exit        ignore failure; quit
            'help VERB' has examples; 'help faults' lists all faults. '--for 2s' ends one.
            """;

    @Parameters(
            arity = "0..*",
            paramLabel = "VERB",
            description = "a verb, 'workloads' or 'faults'")
    List<String> words = List.of();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        switch (String.join(" ", words)) {
            case "" -> out.print(SCREEN);
            case "workloads" -> HelpTopics.workloads().forEach(out::println);
            case "try" ->
                    out.println(
                            "try COMMAND runs a command. If the command fails, the script"
                                    + " continues.\nA violation still stops the script.");
            case "exit" ->
                    out.println(
                            "exit, or Ctrl-D, leaves the shell. A cluster that the shell started"
                                    + " stops too.");
            default -> HelpTopics.command(spec, words, "verb", "'help' lists all verbs").usage(out);
        }
        return 0;
    }
}
