package raft.shell.earlier;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import raft.harness.cluster.NodeStatus;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.Steppable.Sort;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.drive.Conditions;
import raft.shell.live.LiveCluster;
import raft.shell.live.UsageException;
import raft.shell.timetravel.MeddleCommands;
import raft.shell.timetravel.TravelCommand;
import raft.shell.timetravel.TravelCommands;

import java.util.List;
import java.util.function.Predicate;

/** Verbs for time travel in version 0.1.0. */
final class TravelVerbs {
    private TravelVerbs() {}

    @Command(
            name = "run",
            description = "Go on for a time, until a condition holds, or to the end.")
    static final class Run extends TravelCommand {
        private static final long SECOND = 1_000_000_000;

        @Parameters(arity = "0..*", paramLabel = "[until] WHAT")
        List<String> words = List.of();

        @Override
        protected int go() throws InterruptedException {
            boolean until = !words.isEmpty() && words.getFirst().equals("until");
            String what = String.join("", words.subList(until ? 1 : 0, words.size()));
            if (until && what.isEmpty()) {
                throw new UsageException("until what? leader, term>=3, n2.commit>=10 or violation");
            }
            boolean held = run(cluster(), what);
            here();
            if (!cluster().travel(Travel::brokenRules).isEmpty()) {
                return ExitStatus.VIOLATION;
            }
            if (what.equals("violation")) {
                sayInText("no invariant is broken up to here");
            } else if (!held) {
                sayInText("'" + what + "' did not come true");
                return ExitStatus.UNKNOWN;
            }
            return ExitStatus.VALID;
        }

        /** Returns false if a condition did not come true in time. */
        private static boolean run(LiveCluster up, String what) throws InterruptedException {
            long now = up.travel(Travel::nowNanos);
            long end = up.travel(Travel::scriptEndNanos);
            long limit = Math.max(end + SECOND, now + 60 * SECOND);
            if (what.isEmpty() && end == 0) {
                throw new UsageException(
                        "this cluster has no end; write 'wait 2s' or 'wait leader'");
            }
            if (what.isEmpty() || Character.isDigit(what.charAt(0))) {
                long time =
                        what.isEmpty() ? end : now + new DurationOption().convert(what).toNanos();
                return !up.travel(travel -> travel.run(() -> false, time));
            }
            if (what.equals("violation")) {
                return up.travel(
                        travel -> travel.run(() -> !travel.brokenRules().isEmpty(), limit));
            }
            Predicate<List<NodeStatus>> holds = Conditions.parse(what, up.nodes());
            return up.travel(
                    travel -> travel.run(() -> holds.test(travel.statuses(1).join()), limit));
        }
    }

    @Command(name = "goto")
    static final class FirstViolation extends TravelCommands.Goto {
        @Override
        protected int statusAtViolation() {
            return ExitStatus.VIOLATION;
        }
    }

    @Command(name = "deliver")
    static final class Fire extends MeddleCommands.Deliver {
        @Override
        protected Sort next() {
            return Sort.TIMER;
        }

        @Override
        protected String done(Occurrence event) {
            return "fired";
        }
    }

    @Command(name = "drop")
    static final class Fail extends MeddleCommands.Drop {
        @Parameters(index = "1", arity = "0..1", hidden = true)
        String error = "EIO";

        @Override
        protected Sort next() {
            return Sort.DISK;
        }

        @Override
        protected String done(Occurrence event) {
            return "failed with " + error;
        }
    }
}
