package raft.shell;

import picocli.CommandLine;

import raft.shell.drive.ClusterCommand;
import raft.shell.drive.DataCommands;
import raft.shell.drive.LookCommands;
import raft.shell.drive.ReportVerb;
import raft.shell.drive.UpCommand;
import raft.shell.drive.WorkloadCommand;
import raft.shell.faults.FaultCommands;
import raft.shell.faults.NetworkCommands;
import raft.shell.faults.NodeFaultCommands;
import raft.shell.faults.OperatorCommands;
import raft.shell.live.Session;
import raft.shell.repl.Engine;
import raft.shell.repl.SourceVerb;
import raft.shell.test.TestCommand;
import raft.shell.timetravel.BranchCommands;
import raft.shell.timetravel.LoadCommand;
import raft.shell.timetravel.MeddleCommands;
import raft.shell.timetravel.TravelCommands;
import raft.shell.timetravel.WhyVerb;

import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Stream;

/**
 * The commands inside the shell: verbs that act on the session's cluster, and all commands of
 * {@code ./raft}. If both have a command of the same name, the verb wins.
 */
public final class Verbs {
    /** Name of the root command, so that "Usage:" shows what to type at the shell's prompt. */
    static final String PROMPT = "raft>";

    static final List<Class<?>> ALL =
            List.of(
                    HelpVerb.class,
                    UpCommand.class,
                    ClusterCommand.Attach.class,
                    ClusterCommand.Down.class,
                    LookCommands.Status.class,
                    LookCommands.Log.class,
                    LookCommands.Trace.class,
                    LookCommands.Output.class,
                    OperatorCommands.Members.class,
                    OperatorCommands.Transfer.class,
                    OperatorCommands.Elect.class,
                    OperatorCommands.Snapshot.class,
                    DataCommands.Get.class,
                    DataCommands.Put.class,
                    DataCommands.Cas.class,
                    DataCommands.Delete.class,
                    DataCommands.Append.class,
                    DataCommands.Increment.class,
                    DataCommands.Add.class,
                    DataCommands.Enqueue.class,
                    DataCommands.Dequeue.class,
                    DataCommands.Acquire.class,
                    DataCommands.Release.class,
                    WorkloadCommand.class,
                    WhyVerb.class,
                    ReportVerb.class,
                    NetworkCommands.Partition.class,
                    NetworkCommands.Packets.class,
                    NodeFaultCommands.Kill.class,
                    NodeFaultCommands.Stop.class,
                    NodeFaultCommands.Pause.class,
                    NodeFaultCommands.Start.class,
                    NodeFaultCommands.Clock.class,
                    NodeFaultCommands.Disk.class,
                    FaultCommands.Inject.class,
                    FaultCommands.Faults.class,
                    FaultCommands.Heal.class,
                    LoadCommand.class,
                    TravelCommands.Step.class,
                    TravelCommands.Back.class,
                    TravelCommands.Goto.class,
                    MeddleCommands.Pending.class,
                    MeddleCommands.Deliver.class,
                    MeddleCommands.Drop.class,
                    MeddleCommands.Dup.class,
                    MeddleCommands.Delay.class,
                    BranchCommands.Branch.class,
                    BranchCommands.Save.class,
                    TourCommand.class,
                    SourceVerb.class,
                    LookCommands.Wait.class,
                    TravelCommands.Speed.class);

    private Verbs() {}

    /** Returns an engine that runs lines of the shell in this session. */
    public static Engine engine(Session session, PrintWriter out, PrintWriter err) {
        return new Engine(verb -> commandLine(session, verb), session, out, err);
    }

    /** Returns all commands of the shell. */
    static CommandLine commandLine(Session session) {
        return commandLine(session, "");
    }

    /** Returns the commands needed to run a line that starts with {@code verb}. */
    public static CommandLine commandLine(Session session, String verb) {
        List<Class<?>> commands =
                Stream.concat(Main.COMMANDS.stream(), ALL.stream())
                        .filter(command -> command != ShellCommand.class)
                        .toList();
        CommandLine tree =
                Main.commandLine(session, Main.needed(commands, verb)).setCommandName(PROMPT);
        CommandLine faults = tree.getSubcommands().get("faults");
        if (faults != null) {
            TestCommand.listFaults(faults);
        }
        CommandLine clock = tree.getSubcommands().get("clock");
        if (clock != null) {
            // An offset such as -200ms looks like an option.
            clock.setUnmatchedOptionsArePositionalParams(true);
        }
        return tree;
    }
}
