package raft.shell.earlier;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import raft.harness.faults.FaultAction;
import raft.shell.faults.FaultCommand;
import raft.shell.faults.FaultCommands;
import raft.shell.faults.NodeFaultCommands;
import raft.shell.faults.TimedFaultCommand;
import raft.shell.live.UsageException;

import java.util.ArrayList;
import java.util.List;

/** Fault verbs of version 0.1.0. 'heal' finds a fault by its kind and words, so both are kept. */
final class FaultVerbs {
    private FaultVerbs() {}

    @Command(name = "cut", description = "Cut links: 'cut n1 -> n3' one way, 'cut n1 -- n3' both.")
    static final class Cut extends TimedFaultCommand {
        @Parameters(paramLabel = "LINK")
        String link = "";

        @Override
        public Integer call() throws InterruptedException {
            boolean oneWay = link.contains("->");
            String[] sides = link.split(oneWay ? "->" : "--|<>", -1);
            if (sides.length != 2) {
                throw new UsageException("write 'cut n1 -> n3' or 'cut n1 -- n3'");
            }
            List<String> from = nodes(sides[0]);
            List<String> to = nodes(sides[1]);
            if (from.stream().anyMatch(to::contains)) {
                throw new UsageException("a node has no link to itself");
            }
            return inject(
                    "cut " + link,
                    oneWay ? "partition-one-way" : "partition-link",
                    new FaultAction.Cut(oneWay ? links(from, to) : both(from, to)));
        }
    }

    @Command(name = "isolate", description = "Cut a node off from all others.")
    static final class Isolate extends TimedFaultCommand {
        @Parameters(paramLabel = "NODE")
        String word = "";

        @Override
        public Integer call() throws InterruptedException {
            String node = node(word);
            List<String> others = new ArrayList<>(cluster().nodes());
            others.remove(node);
            return inject(
                    "isolate " + node,
                    "partition-isolated",
                    new FaultAction.Cut(both(List.of(node), others)));
        }
    }

    @Command(name = "restart", description = "Kill nodes and start them again.")
    static final class Restart extends FaultCommand {
        @Parameters(paramLabel = "NODE")
        String word = "";

        @Override
        public Integer call() throws InterruptedException {
            int status = 0;
            for (String node : nodes(word)) {
                int killed = inject("kill " + node, "kill", new FaultAction.Kill(List.of(node)));
                int started = heal(active(node, new StartUnlessPaused()::undoes));
                status = Math.max(status, Math.max(killed, started));
            }
            return status;
        }
    }

    @Command(name = "resume")
    static final class Resume extends NodeFaultCommands.Start {
        @Override
        protected boolean undoes(FaultAction action) {
            return action instanceof FaultAction.Pause;
        }
    }

    @Command(name = "start")
    static final class StartUnlessPaused extends NodeFaultCommands.Start {
        @Override
        protected boolean undoes(FaultAction action) {
            return super.undoes(action) && !(action instanceof FaultAction.Pause);
        }
    }

    /** Naming a fault was no error if none was active. */
    @Command(name = "heal")
    static final class HealIfAny extends FaultCommands.Heal {
        @Override
        public Integer call() throws InterruptedException {
            if (!healable().isEmpty()) {
                return super.call();
            }
            if (!isJson()) {
                say("no active faults");
            }
            return 0;
        }
    }
}
