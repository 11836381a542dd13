package raft.shell.faults;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import raft.harness.cluster.NodeStatus;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome.Status;
import raft.shell.live.FaultInForce;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.view.ConfigView;

import java.util.List;

/** Verbs for Raft's own administration: members, leadership, elections and snapshots. */
public final class OperatorCommands {
    private OperatorCommands() {}

    /** Sends a request to Raft. Unlike a fault, it does not stay active. */
    abstract static class Request extends FaultCommand {
        final int ask(String typed, String kind, FaultAction action) throws InterruptedException {
            FaultInForce asked = cluster().inject(typed, kind, action, null);
            boolean done = asked.outcome().status() == Status.INSTALLED;
            if (isJson()) {
                json(object(asked));
            } else {
                say(typed + (done ? paint().good(": done") : doubt(asked.outcome())));
                evidence(asked, asked.outcome(), false);
            }
            return done ? 0 : 2;
        }
    }

    @Command(
            name = "transfer",
            description = "Move leadership to another node.",
            footer = {"", "Example:  transfer n3"})
    public static final class Transfer extends Request {
        @Parameters(index = "0", paramLabel = "NODE", description = "the new leader")
        String word = "";

        @Override
        public Integer call() throws InterruptedException {
            String to = node(word);
            return ask(
                    "transfer " + to,
                    "raft-transfer-leadership",
                    new FaultAction.TransferLeadership(to));
        }
    }

    @Command(
            name = "elect",
            description = "Make a node start an election now.",
            footer = {"", "Example:  elect n2"})
    public static final class Elect extends Request {
        @Parameters(index = "0", paramLabel = "NODE", description = "the candidate")
        String word = "";

        @Override
        public Integer call() throws InterruptedException {
            String node = node(word);
            return ask("elect " + node, "raft-election", new FaultAction.StartElection(node));
        }
    }

    @Command(
            name = "snapshot",
            description = "Make nodes take a snapshot now and compact their logs.",
            footer = {"", "Examples:", "  snapshot n2", "  snapshot n1,n2,n3"})
    public static final class Snapshot extends Request {
        @Parameters(arity = "1..*", paramLabel = "NODE", description = NODES)
        List<String> words = List.of();

        @Override
        public Integer call() throws InterruptedException {
            List<String> nodes = nodes(words);
            String typed = "snapshot " + String.join(" ", words);
            return ask(typed, "raft-snapshot", new FaultAction.TakeSnapshot(nodes));
        }
    }

    @Command(
            name = "members",
            description = "Show each node's view of the voters, or change the voters.",
            footer = {
                "",
                "A new node first joins as a learner. A removed node keeps running; only 'members"
                        + " add' brings it"
                        + " back, not 'heal'.",
                "",
                "'replace' removes a node and also deletes its data, so that 'members add' brings"
                        + " it back empty.",
                "",
                "Examples:",
                "  members",
                "  members remove n2",
                "  members add n2"
            })
    public static final class Members extends Request {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "add|remove|replace",
                description = "the change to make (default: show the members)")
        @Nullable String change;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "NODE",
                description = "the node to add, remove or replace")
        @Nullable String word;

        @Override
        public Integer call() throws InterruptedException {
            String what = change;
            if (what == null) {
                List<NodeStatus> nodes = cluster().statuses();
                Session.Origin origin = session().origin();
                if (origin != null
                        && origin.subject() != null
                        && !origin.subject().mode().runsInMemory()
                        && origin.subject().choice().bin() == null
                        && !origin.subject().canGrow()) {
                    throw new UsageException(
                            "this store does not report its members; 'status' shows its nodes");
                }
                if (isJson()) {
                    json(ConfigView.objects(nodes));
                } else {
                    say(ConfigView.lines(nodes, cluster().faultEffects(), width(), paint()));
                }
                return 0;
            }
            if (word == null || !List.of("add", "remove", "replace").contains(what)) {
                throw new UsageException("expected 'members add|remove|replace NODE'");
            }
            // A node to add may be unknown to the cluster so far.
            String node = what.equals("add") ? word : node(word);
            FaultAction action =
                    switch (what) {
                        case "add" -> new FaultAction.AddVoter(node);
                        case "remove" -> new FaultAction.RemoveVoter(node);
                        default -> new FaultAction.ReplaceVoter(node);
                    };
            int status = ask("members " + what + " " + node, ActiveFault.MEMBERSHIP_CHANGE, action);
            if (status == 0 && what.equals("replace") && !isJson()) {
                say(node + " is removed and empty; 'members add " + node + "' brings it back");
            }
            return status;
        }
    }
}
