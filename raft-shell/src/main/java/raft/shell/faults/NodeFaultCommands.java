package raft.shell.faults;

import com.google.common.primitives.Ints;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import raft.harness.faults.FaultAction;
import raft.shell.command.DurationOption;
import raft.shell.live.FaultInForce;
import raft.shell.live.UsageException;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Verbs that break single nodes: their processes, clocks and disks. */
public final class NodeFaultCommands {
    private NodeFaultCommands() {}

    /** Injects a separate fault into each named node, so that each node can be healed alone. */
    abstract static class OnEach extends TimedFaultCommand {
        @Parameters(arity = "1..*", paramLabel = "NODE", description = NODES)
        List<String> nodes = List.of();

        abstract FaultAction action(List<String> node);

        @Override
        public Integer call() throws InterruptedException {
            int status = 0;
            for (String node : nodes(nodes)) {
                FaultAction action = action(List.of(node));
                status = Math.max(status, inject(name() + " " + node, name(), action));
            }
            return status;
        }
    }

    @Command(
            name = "kill",
            description = "Kill nodes with SIGKILL. Their data is kept.",
            footer = {
                "",
                "Examples:",
                "  kill n3",
                "  kill leader --for 5s",
                "  kill follower",
                "  kill n1 n2"
            })
    public static final class Kill extends OnEach {
        @Override
        FaultAction action(List<String> node) {
            return new FaultAction.Kill(node);
        }
    }

    @Command(
            name = "stop",
            description = "Stop nodes with SIGTERM, for a clean shutdown. Their data is kept.",
            footer = {"", "Examples:", "  stop n3", "  start n3"})
    public static final class Stop extends OnEach {
        @Override
        FaultAction action(List<String> node) {
            return new FaultAction.Stop(node);
        }
    }

    @Command(
            name = "pause",
            description = "Freeze nodes. They keep their connections but do nothing.",
            footer = {"", "Examples:", "  pause n1", "  pause leader --for 500ms"})
    public static final class Pause extends OnEach {
        @Override
        FaultAction action(List<String> node) {
            return new FaultAction.Pause(node);
        }
    }

    @Command(
            name = "start",
            description = "Bring back nodes that were killed, stopped or paused.",
            footer = {
                "",
                "If one fault stopped several nodes, all of them come back.",
                "",
                "Examples:",
                "  start n3",
                "  start all"
            })
    public static final class Start extends FaultCommand {
        @Parameters(arity = "1..*", paramLabel = "NODE|all", description = "nodes, or 'all'")
        List<String> nodes = List.of();

        @Override
        public Integer call() throws InterruptedException {
            boolean all = nodes.equals(List.of("all"));
            List<FaultInForce> faults = new ArrayList<>();
            for (String node : nodes(nodes)) {
                List<FaultInForce> ofNode = active(node, Start::undoes);
                if (ofNode.isEmpty() && !all) {
                    throw new UsageException(
                            "you did not kill, stop or pause "
                                    + node
                                    + "; 'status' shows which nodes are down");
                }
                ofNode.stream().filter(fault -> !faults.contains(fault)).forEach(faults::add);
            }
            return heal(faults);
        }

        /** Returns whether this verb heals such a fault. */
        private static boolean undoes(FaultAction action) {
            return action instanceof FaultAction.Kill
                    || action instanceof FaultAction.Stop
                    || action instanceof FaultAction.Pause
                    || action instanceof FaultAction.LostWrites
                    || action instanceof FaultAction.LogDamage
                    || action instanceof FaultAction.FailedSync;
        }
    }

    @Command(
            name = "clock",
            description = "Break a node's clock: shift it, change its speed, or both.",
            footer = {
                "",
                "Only the node's own clock changes, never the machine's.",
                "",
                "Examples:",
                "  clock n2 +5s",
                "  clock leader -200ms",
                "  clock n2 rate 1.5        or: clock n2 1.5x",
                "  clock n2 +5s rate 1.5",
                "  clock n2 reset"
            })
    public static final class Clock extends TimedFaultCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = NODES)
        String word = "";

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "OFFSET|RATE|reset",
                description = "an offset (5s, -200ms), a rate ('rate 0.5' to 'rate 2'), or 'reset'")
        List<String> rest = List.of();

        @Override
        public Integer call() throws InterruptedException {
            List<String> named = leadingNodes(word, rest);
            List<String> affected = nodes(named);
            List<String> how = withRateWord(rest.subList(named.size() - 1, rest.size()));
            String typed = "clock " + String.join(" ", named) + " ";
            String words = String.join(" ", how);
            if (words.equals("reset")) {
                return reset(affected);
            }
            boolean jumps = how.getFirst().matches("[+-].+|[0-9][^%]*");
            List<String> rate = jumps ? how.subList(1, how.size()) : how;
            boolean drifts = rate.size() == 2 && rate.getFirst().equals("rate");
            if (!(drifts || (jumps && rate.isEmpty()))) {
                throw new UsageException(
                        "invalid clock change '"
                                + words
                                + "'; try '+5s', 'rate 1.5', '+5s rate 1.5' or 'reset'");
            }
            int percent = drifts ? percent(rate.get(1)) : 100;
            String unsigned = how.getFirst().replaceFirst("^[+-]", "");
            long millis = jumps ? new DurationOption().convert(unsigned).toMillis() : 0;
            int status = 0;
            if (drifts) {
                status =
                        inject(
                                typed + "rate " + rate.get(1),
                                "clock-drift",
                                new FaultAction.ClockDrift(affected, percent));
            }
            if (jumps) {
                long offset = how.getFirst().startsWith("-") ? -millis : millis;
                int jumped =
                        inject(
                                typed + how.getFirst(),
                                "clock-jump",
                                new FaultAction.ClockJump(affected, offset));
                status = Math.max(status, jumped);
            }
            return status;
        }

        /** Turns "2x" and "x2" into "rate 2". */
        private static List<String> withRateWord(List<String> how) {
            return List.of(
                    String.join(" ", how)
                            .replaceFirst(
                                    "(^| )(?:rate )?(?:([0-9.]+)[x×]|[x×]([0-9.]+))$",
                                    "$1rate $2$3")
                            .split(" ", -1));
        }

        private int reset(List<String> affected) throws InterruptedException {
            if (duration() != null) {
                throw new UsageException("'reset' leaves nothing to heal; leave out --for");
            }
            List<FaultInForce> wrong =
                    healable().stream()
                            .filter(fault ->
                                    fault.fault().action() instanceof FaultAction.Clock clock
                                            && clock.nodes().stream().anyMatch(affected::contains))
                            .toList();
            if (wrong.isEmpty()) {
                say("you did not change the clock of " + String.join(", ", affected));
                return 0;
            }
            return heal(wrong);
        }

        private static int percent(String rate) {
            try {
                int percent = (int) Math.round(Double.parseDouble(rate) * 100);
                if (percent >= 50 && percent <= 200) {
                    return percent;
                }
            } catch (NumberFormatException e) {
                // Reported below.
            }
            throw new UsageException("invalid rate '" + rate + "'; use a number from 0.5 to 2");
        }
    }

    @Command(
            name = "disk",
            description = "Break a node's disk.",
            footer = {
                "",
                "  full             no space is left",
                "  slow [MS]        every sync takes MS ms longer (default: 100)",
                "  errors           every sync fails; on the lab's own node, every write too",
                "  sync-fails-once  one sync fails; only the lab's own node loses its data",
                "  power            power loss: unsynced data is lost",
                "  bit-flip         one bit in an old part of the log changes",
                "  log-end          one bit of the log's last record changes",
                "  log-end BYTES    the log's last BYTES become zeros",
                "  log-missing      the log is deleted",
                "  file-cut [BYTES] a file of your store loses its end (default: 300 bytes)",
                "  file-old         a file of your store is replaced by an older copy",
                "",
                "After 'power', the node is down until you 'start' it. The faults bit-flip, log-end"
                        + " and log-missing kill the node, damage its log, and start it again.",
                "",
                "Examples:",
                "  disk n1 full",
                "  disk n1 slow 200",
                "  disk n1 log-missing"
            })
    public static final class Disk extends TimedFaultCommand {
        public static final List<String> KINDS =
                List.of(
                        "full",
                        "slow",
                        "errors",
                        "sync-fails-once",
                        "power",
                        "bit-flip",
                        "log-end",
                        "log-missing",
                        "file-cut",
                        "file-old");

        @Parameters(index = "0", paramLabel = "NODE", description = NODES)
        String word = "";

        @Parameters(
                index = "1",
                paramLabel = "DISK-FAULT",
                description = "a fault from the list below")
        String second = "";

        @Parameters(
                index = "2..*",
                paramLabel = "NUMBER",
                description = "milliseconds for 'slow', bytes for 'log-end'")
        List<String> more = List.of();

        @Override
        public Integer call() throws InterruptedException {
            List<String> rest = Stream.concat(Stream.of(second), more.stream()).toList();
            List<String> named = leadingNodes(word, rest);
            List<String> affected = nodes(named);
            String how = rest.get(named.size() - 1);
            Integer number = number(how, rest.subList(named.size(), rest.size()));
            FaultAction action =
                    switch (how) {
                        case "full" -> new FaultAction.FullDisk(affected);
                        case "slow" ->
                                new FaultAction.SlowDisk(affected, number == null ? 100 : number);
                        case "errors" -> new FaultAction.DiskErrors(affected);
                        case "sync-fails-once" -> new FaultAction.FailedSync(affected);
                        case "power" -> new FaultAction.LostWrites(affected, 0);
                        case "bit-flip" -> new FaultAction.BitFlip(affected);
                        case "log-end" ->
                                new FaultAction.DamagedLogEnd(
                                        affected, number == null ? 0 : number);
                        case "file-cut" ->
                                new FaultAction.CutFile(affected, number == null ? 300 : number);
                        case "file-old" -> new FaultAction.OldFile(affected);
                        case "log-missing" -> new FaultAction.MissingLog(affected);
                        default ->
                                throw new UsageException(
                                        "unknown disk fault '"
                                                + how
                                                + "'; 'help disk' lists all of them");
                    };
            String typed = "disk " + String.join(" ", named) + " " + how;
            return inject(number == null ? typed : typed + " " + number, "disk-" + how, action);
        }

        private static @Nullable Integer number(String how, List<String> words) {
            String text = String.join(" ", words);
            if (text.isEmpty()) {
                return null;
            }
            Integer number = Ints.tryParse(text);
            if (number == null && how.equals("slow")) {
                return Ints.saturatedCast(new DurationOption().convert(text).toMillis());
            }
            if (number == null) {
                throw new UsageException("'" + text + "' is not a number; see 'help disk'");
            }
            return number;
        }
    }
}
