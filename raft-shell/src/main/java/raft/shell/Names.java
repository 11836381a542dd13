package raft.shell;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.explain.report.RunList;
import raft.harness.faults.Promise;
import raft.harness.run.PlantedBug;
import raft.harness.virtual.sim.travel.NodeFields;
import raft.shell.drive.ClusterCommand;
import raft.shell.drive.LookCommands;
import raft.shell.drive.WorkloadCommand;
import raft.shell.faults.FaultCommands;
import raft.shell.faults.NetworkCommands;
import raft.shell.faults.NodeFaultCommands;
import raft.shell.live.DataText;
import raft.shell.live.LiveCluster;
import raft.shell.live.Session;
import raft.shell.timetravel.MeddleCommands;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Provides the values for tab completion in the shell. An argument's label, such as NODE, decides
 * which values are offered.
 */
public final class Names {
    private static final int RUNS_MAX = 50;

    private Names() {}

    static Map<String, Supplier<List<String>>> byLabel(Session session) {
        Map<String, Supplier<List<String>>> names = new HashMap<>();
        names.put("NODE", () -> nodes(session));
        names.put("KEY", () -> keys(session));
        names.put("PARTITION", NetworkCommands::partitions);
        names.put("FAULT", () -> faults(session));
        names.put("KIND", FaultCommands::kinds);
        names.put("DISK-FAULT", () -> NodeFaultCommands.Disk.KINDS);
        names.put("GUARANTEES", () -> Stream.of(Promise.values()).map(Promise::label).toList());
        names.put("TOUR", TourCommand::names);
        names.put("WORKLOAD", WorkloadCommand::names);
        names.put("VERB", () -> List.copyOf(Verbs.commandLine(session).getSubcommands().keySet()));
        names.put("TOPIC", LookCommands.Trace::topics);
        names.put("CLUSTER", () -> ClusterCommand.others().stream().map(one -> one.run()).toList());
        names.put("BRANCH", () -> List.copyOf(session.branches().keySet()));
        names.put("EVENT", () -> pending(session));
        names.put("FIELD", () -> fields(session));
        names.put("BUG", PlantedBug::ids);
        names.put("ID", PlantedBug::ids);
        names.put("RUN", () -> runs(session));
        names.put("OFFSET", () -> List.of("+5s", "-5s"));
        names.put("RATE", () -> List.of("rate", "0.5x", "2x"));
        names.put("WHAT", () -> List.of("leader", "no-leader", "2s", "term>=2"));
        return names;
    }

    private static List<String> nodes(Session session) {
        LiveCluster up = session.clusterOrNull();
        List<String> names = new ArrayList<>();
        if (up != null) {
            names.addAll(up.nodes());
            names.addAll(List.of("leader", "follower"));
        }
        return names;
    }

    private static List<String> keys(Session session) {
        LiveCluster up = session.clusterOrNull();
        TreeSet<String> keys = new TreeSet<>();
        if (up != null) {
            try {
                for (HistoryEvent event : up.history().events()) {
                    if (!(event.key() instanceof Value.Nil)
                            && event.process() != HistoryEvent.NEMESIS) {
                        keys.add(DataText.of(event.key()));
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return List.copyOf(keys);
    }

    private static List<String> faults(Session session) {
        LiveCluster up = session.clusterOrNull();
        List<String> names = new ArrayList<>(nodes(session));
        if (up != null) {
            up.activeFaults().forEach(fault -> names.add(Long.toString(fault.id())));
        }
        return names;
    }

    private static List<String> pending(Session session) {
        LiveCluster up = session.clusterOrNull();
        if (up == null || !up.isSimulated()) {
            return List.of();
        }
        try {
            return up.travel(travel ->
                    Stream.concat(
                                    Stream.of(MeddleCommands.NEXT),
                                    travel.world().pending().stream()
                                            .map(MeddleCommands::label)
                                            .limit(100))
                            .toList());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private static List<String> fields(Session session) {
        List<String> names = new ArrayList<>();
        for (String node : nodes(session)) {
            NodeFields.ALL.forEach(field -> names.add(node + "." + field));
        }
        return names;
    }

    /** Returns the names of the newest runs, as 'history list' shows them. */
    private static List<String> runs(Session session) {
        List<String> names = new ArrayList<>();
        try {
            names.add("latest");
            new RunList(session.histories())
                    .newest(RUNS_MAX).runs().stream()
                            .filter(run -> !run.isSearch())
                            .forEach(run -> names.add(run.name()));
        } catch (IOException e) {
            // Without a readable folder there is nothing to complete.
            return List.of();
        }
        return List.copyOf(names);
    }
}
