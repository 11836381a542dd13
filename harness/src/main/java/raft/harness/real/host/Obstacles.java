package raft.harness.real.host;

import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind.Family;
import raft.harness.real.launcher.Launcher;
import raft.harness.system.Operator;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Says why a fault cannot be injected into a cluster. */
final class Obstacles {
    private final Hosts all;
    private final List<NodeHost> hosts;
    private final SystemUnderTest system;
    private final Supplier<Operator> operator;
    private final Eavesdropper eavesdropper;
    private final String whyNoRate;
    private final String whyNoQueues;

    Obstacles(
            Hosts all,
            SystemUnderTest system,
            Supplier<Operator> operator,
            Eavesdropper eavesdropper)
            throws IOException {
        this.eavesdropper = eavesdropper;
        this.all = all;
        this.hosts = all.all();
        this.system = system;
        this.operator = operator;
        Shell anyShell = hosts.getFirst().shell();
        this.whyNoRate = Shaping.isPossible(anyShell) ? "" : Shaping.NO_HTB;
        this.whyNoQueues =
                PacketQueues.isPossible(anyShell)
                        ? ""
                        : all.whyNoPacketProgram().isEmpty()
                                ? PacketQueues.NO_QUEUE
                                : all.whyNoPacketProgram();
    }

    /** Returns why the action is impossible, or "" if it is possible. */
    String to(FaultAction action) {
        String senseless = system.cannot().get(familyOf(action));
        if (senseless != null) {
            return senseless;
        }
        if (!all.whyNot(action).isEmpty()) {
            return all.whyNot(action);
        }
        if (eavesdropper.carrier() != null && Carrier.applies(action)) {
            return "";
        }
        return switch (action) {
            case FaultAction.PacketHold _ -> FaultAction.PacketHold.ONLY_PROGRAMS;
            case FaultAction.ConnectionReset _ -> FaultAction.ConnectionReset.NEEDS_RELAY;
            case FaultAction.PacketLoss _ -> "";
            case FaultAction.PacketRate _ -> whyNoRate;
            case FaultAction.Packets _ -> whyNoQueues;
            case FaultAction.Clock _ -> ofAny(tools -> toLauncher(tools, action));
            case FaultAction.Disk disk -> ofAny(tools -> toDisk(tools, disk));
            case FaultAction.CpuQuota _, FaultAction.MemoryLimit _ ->
                    hosts.stream().allMatch(host -> host.process().limits() != null)
                            ? ""
                            : "this fault needs containers";
            case FaultAction.Maintenance _ ->
                    operator.get().maintains() ? "" : FaultAction.Maintenance.NEEDS_CLIENT;
            case FaultAction.Membership _, FaultAction.RaftCommand _
                    when !(system instanceof ProtocolSystem) ->
                    toOperator(action);
            case FaultAction.AdminRequest request -> toOperator(withSameNeeds(request));
            case FaultAction.AddVoter(String name)
                    when hosts.stream().noneMatch(host -> host.node().equals(name)) ->
                    "there is no pod for " + name + "; only a spare or removed node can be added";
            default -> "";
        };
    }

    private String ofAny(Function<Instruments, String> reason) {
        return hosts.stream()
                .map(NodeHost::instruments)
                .map(reason)
                .filter(words -> !words.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static String toLauncher(Instruments tools, FaultAction action) {
        Launcher launcher = tools.launcher().value();
        return launcher == null ? tools.launcher().whyNot() : launcher.whyNot(action);
    }

    private static String toDisk(Instruments tools, FaultAction.Disk action) {
        if (tools.hasLibrary()) {
            return switch (action) {
                case FaultAction.CutFile _, FaultAction.OldFile _ -> FaultAction.ONLY_OTHER_STORES;
                case FaultAction.HangingDisk _ -> FaultAction.HangingDisk.ONLY_OTHER_STORES;
                default -> "";
            };
        }
        return switch (action) {
            case FaultAction.FullDisk _ ->
                    tools.hasSmallVolume()
                            ? ""
                            : "a full disk needs --disk-size, which works with --system and"
                                    + " --image";
            case FaultAction.OfSyncs _ -> toLauncher(tools, action);
            case FaultAction.LogDamage _ -> tools.files().whyNot();
            case FaultAction.LostWrites lost ->
                    lost.keptPercent() > 0
                            ? "the lab can tear a write only in the lab's own node; use"
                                    + " disk-file-cut"
                            : tools.power().whyNot();
        };
    }

    private String toOperator(FaultAction action) {
        Operator told = operator.get();
        String lacks =
                system instanceof ProtocolSystem
                        ? "the nodes' status has no \"configuration\", so the lab cannot "
                        : "the client of " + system.name() + " cannot ";
        return switch (action) {
            case FaultAction.TransferLeadership _ ->
                    told.transfersLeadership() ? "" : lacks + "transfer leadership";
            case FaultAction.Membership _ when !told.changesMembers() ->
                    lacks + "change the members";
            case FaultAction.ReplaceVoter _ when !told.rejoinsEmpty() ->
                    lacks + "add a node that has lost its files";
            case FaultAction.RemoveVoter _, FaultAction.ReplaceVoter _ ->
                    told.rejoinsEmpty() ? ofAny(tools -> tools.files().whyNot()) : "";
            default ->
                    "this fault needs our client protocol, which "
                            + system.name()
                            + " does not speak";
        };
    }

    private static FaultAction withSameNeeds(FaultAction.AdminRequest request) {
        return request.change() == FaultAction.AdminRequest.Change.TRANSFER
                ? new FaultAction.TransferLeadership(request.node())
                : new FaultAction.RemoveVoter(request.node());
    }

    private static Family familyOf(FaultAction action) {
        return switch (action) {
            case FaultAction.Cut ignored -> Family.PARTITION;
            case FaultAction.Flap ignored -> Family.PARTITION;
            case FaultAction.Packets ignored -> Family.PACKETS;
            case FaultAction.Kill ignored -> Family.KILL;
            case FaultAction.Stop ignored -> Family.KILL;
            case FaultAction.RollingRestart ignored -> Family.KILL;
            case FaultAction.Pause _, FaultAction.HeldThreads _ -> Family.PAUSE;
            case FaultAction.Clock ignored -> Family.CLOCK;
            case FaultAction.Disk ignored -> Family.DISK;
            case FaultAction.CpuQuota ignored -> Family.RESOURCES;
            case FaultAction.MemoryLimit ignored -> Family.RESOURCES;
            case FaultAction.Membership ignored -> Family.MEMBERSHIP;
            case FaultAction.RaftCommand ignored -> Family.RAFT;
            case FaultAction.AdminRequest request -> familyOf(withSameNeeds(request));
        };
    }
}
