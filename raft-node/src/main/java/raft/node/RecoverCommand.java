package raft.node;

import org.jspecify.annotations.Nullable;

import raft.core.Configuration;
import raft.core.Entry;
import raft.core.LostQuorum;
import raft.core.NodeId;
import raft.core.Recovered;
import raft.core.Snapshot;
import raft.storage.DataDirectory;
import raft.storage.Wal;

import java.io.Console;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * {@code raft-node recover}: makes a stopped node the only voter of a cluster with a new id, after
 * a majority was lost for good. It first shows what the node has and what may be lost, and changes
 * nothing without confirmation. {@link LostQuorum} decides what is written to the log.
 *
 * <p>The new cluster id keeps out nodes of the old cluster that return. The handshake refuses them,
 * and their data directories cannot be opened with the new id. The command writes the new id first,
 * and then changes the log. If it is interrupted in between, the node cannot reach any other node,
 * and the user can run the command again. That second run reads the old cluster's id from the file
 * {@value #OLD_ID_FILE}.
 */
final class RecoverCommand {
    static final String NAME = "recover";
    static final int NOT_CONFIRMED = 1;

    /**
     * Holds the old cluster's id and where the log ended before the recovery. The file is ignored
     * once the log ends elsewhere, so it cannot affect a later recovery of the new cluster.
     */
    private static final String OLD_ID_FILE = "recovery";

    static final String USAGE =
            """
            Make a stopped node the only member of a new cluster, after a majority of the
            voters was lost for good. Writes that only the lost nodes had are lost too.
            Read OPERATING.md before you use this command.

            Usage: recover --data-dir FOLDER [OPTION...]

              --data-dir FOLDER        the node's data directory (default: RAFT_DATA_DIR)
              --members ID=HOST:PORT   this node's id and peer address
                                       (default: its current address)
              --new-cluster-id ID      id of the new cluster (default: old id + "-r" +
                                       new term, for example store-r8)
              --yes                    do not ask for confirmation

            Exit status: 0 if done, 1 if not confirmed (nothing was changed), 254 for bad
            usage, 255 if the data is missing, damaged or in use, or the disk failed.
            """;

    private final Consumer<String> out;
    private final Consumer<String> err;
    private final @Nullable Console console;

    /**
     * Creates the command.
     *
     * @param console where the user confirms; null if there is no terminal
     */
    RecoverCommand(Consumer<String> out, Consumer<String> err, @Nullable Console console) {
        this.out = out;
        this.err = err;
        this.console = console;
    }

    private record Options(
            Path dataDir,
            NodeConfig.@Nullable Address address,
            @Nullable NodeId member,
            @Nullable String newClusterId,
            boolean confirmed) {}

    /**
     * What was found in the data directory.
     *
     * @param oldClusterId id of the cluster that lost its majority
     */
    private record Found(
            String oldClusterId, Recovered recovered, Configuration members, NodeId self) {
        long lastIndex() {
            return recovered.baseIndex() + recovered.entries().size();
        }

        long lastTerm() {
            List<Entry> entries = recovered.entries();
            return entries.isEmpty() ? recovered.baseTerm() : entries.getLast().term();
        }

        String others() {
            return members.members().stream()
                    .map(member -> member.id().name())
                    .filter(id -> !id.equals(self.name()))
                    .collect(Collectors.joining(", "));
        }
    }

    /** Runs the command and returns the exit status. */
    int run(List<String> options) {
        if (options.contains("--help")) {
            out.accept(USAGE.stripTrailing());
            return 0;
        }
        try {
            return recover(parse(options, System.getenv()));
        } catch (NodeConfig.BadSettingException e) {
            err.accept("raft-node recover: " + e.getMessage());
            return Main.BAD_USAGE;
        } catch (IOException e) {
            err.accept("raft-node recover: nothing was changed: " + Main.sentence(e));
            return Main.CANNOT_START;
        }
    }

    private static Options parse(List<String> options, Map<String, String> environment)
            throws NodeConfig.BadSettingException {
        Map<String, String> values = new HashMap<>();
        boolean confirmed = false;
        for (int i = 0; i < options.size(); i++) {
            String option = options.get(i);
            int equals = option.indexOf('=');
            String name = equals < 0 ? option : option.substring(0, equals);
            if (option.equals("--yes")) {
                confirmed = true;
            } else if (!List.of("--data-dir", "--members", "--new-cluster-id").contains(name)) {
                throw new NodeConfig.BadSettingException(
                        "unknown option " + name + ", see recover --help");
            } else if (equals < 0 && i + 1 == options.size()) {
                throw new NodeConfig.BadSettingException(name + " needs a value");
            } else {
                values.put(name, equals < 0 ? options.get(++i) : option.substring(equals + 1));
            }
        }
        String folder = values.getOrDefault("--data-dir", environment.get("RAFT_DATA_DIR"));
        if (folder == null || folder.isEmpty()) {
            throw new NodeConfig.BadSettingException("--data-dir is required");
        }
        String members = values.get("--members");
        NodeId member = null;
        NodeConfig.Address address = null;
        if (members != null) {
            var parsed = NodeConfig.members(members, "--members");
            if (parsed.size() != 1) {
                throw new NodeConfig.BadSettingException(
                        "--members must name only this node; add the others later, each with an"
                                + " empty data directory");
            }
            member = parsed.firstKey();
            address = parsed.get(member);
        }
        String id = values.get("--new-cluster-id");
        try {
            return new Options(
                    Path.of(folder),
                    address,
                    member,
                    id == null ? null : NodeConfig.nodeId(id, "--new-cluster-id").name(),
                    confirmed);
        } catch (InvalidPathException e) {
            throw new NodeConfig.BadSettingException("--data-dir: " + e.getMessage());
        }
    }

    private int recover(Options options) throws IOException, NodeConfig.BadSettingException {
        SplittableRandom random = new SplittableRandom();
        try (DataDirectory data = DataDirectory.openStopped(options.dataDir)) {
            Found found = found(data, Wal.read(data.disk()));
            Configuration.Member only = onlyMember(options, found);
            String newId = newClusterId(options, found);
            describe(options, found, only, newId);
            if (!options.confirmed && !isTyped(found.self)) {
                err.accept(
                        "raft-node recover: not confirmed, nothing was changed; use --yes to"
                                + " confirm");
                return NOT_CONFIRMED;
            }
            try (Wal wal =
                    Wal.open(data.disk(), Wal.DEFAULT_SEGMENT_BYTES, random::nextLong).wal()) {
                data.putText(OLD_ID_FILE, logEndLine(found.recovered) + found.oldClusterId + "\n");
                data.identity(new DataDirectory.Identity(newId, found.self.name()));
                PeerIdentities.forgetAll(data);
                wal.append(LostQuorum.writes(found.recovered, only));
                wal.sync();
            } catch (IOException e) {
                err.accept(
                        "raft-node recover: not finished; run the command again once the disk"
                                + " works: "
                                + Main.sentence(e));
                return Main.CANNOT_START;
            }
            out.accept("Done. Start the node with its old settings, but change these two:");
            out.accept("  cluster-id = " + newId);
            out.accept("  members = " + only.id() + "=" + only.address());
        }
        return 0;
    }

    private static Found found(DataDirectory data, Recovered recovered) throws IOException {
        DataDirectory.Identity identity = data.identity();
        if (recovered.end().index() == 0) {
            throw new IOException("the log is empty, so this node has nothing to recover");
        }
        String initial = data.text(Node.MEMBERS);
        Configuration began = Node.membersOf(initial == null ? "" : initial);
        String kept = data.text(OLD_ID_FILE);
        String logEnd = logEndLine(recovered);
        return new Found(
                kept != null && kept.startsWith(logEnd)
                        ? kept.substring(logEnd.length()).strip()
                        : identity.clusterId(),
                recovered,
                LostQuorum.members(began, recovered),
                new NodeId(identity.nodeId()));
    }

    /**
     * Returns the first line of {@link #OLD_ID_FILE}: the index and term of the log's last entry.
     * Entries lost to disk damage count as part of the log.
     */
    private static String logEndLine(Recovered recovered) {
        return recovered.acknowledged().index() + " " + recovered.acknowledged().term() + "\n";
    }

    private static Configuration.Member onlyMember(Options options, Found found)
            throws NodeConfig.BadSettingException {
        if (found.members.members().size() == 1
                && found.members.isVoter(found.self)
                && !found.recovered.lostEntries()) {
            throw new NodeConfig.BadSettingException(
                    found.self + " is already the only member; start it without recovery");
        }
        if (options.member != null && !options.member.equals(found.self)) {
            throw new NodeConfig.BadSettingException(
                    "--members names "
                            + options.member
                            + ", but the data directory belongs to "
                            + found.self);
        }
        String address =
                options.address != null
                        ? options.address.toString()
                        : found.members.members().stream()
                                .filter(member -> member.id().equals(found.self))
                                .map(Configuration.Member::address)
                                .findFirst()
                                .orElse("");
        if (address.isEmpty()) {
            throw new NodeConfig.BadSettingException(
                    "the log has no address for "
                            + found.self
                            + "; use --members "
                            + found.self
                            + "=HOST:PORT");
        }
        return new Configuration.Member(found.self, address, true);
    }

    private static String newClusterId(Options options, Found found)
            throws NodeConfig.BadSettingException {
        if (found.oldClusterId.equals(options.newClusterId)) {
            throw new NodeConfig.BadSettingException(
                    "--new-cluster-id must differ from the old id, so that nodes of the old"
                            + " cluster are refused");
        }
        if (options.newClusterId != null) {
            return options.newClusterId;
        }
        String id = found.oldClusterId + "-r" + LostQuorum.nextTerm(found.recovered);
        try {
            return new NodeId(id).name();
        } catch (IllegalArgumentException e) {
            throw new NodeConfig.BadSettingException(
                    "the default cluster id '"
                            + id
                            + "' is too long; choose a shorter one with --new-cluster-id");
        }
    }

    private void describe(
            Options options, Found found, Configuration.Member only, String newClusterId) {
        Recovered recovered = found.recovered;
        Snapshot snapshot = recovered.snapshot();
        long certain = snapshot == null ? 0 : snapshot.index();
        NodeId vote = recovered.hardState().votedFor();
        List<String> lines = new ArrayList<>();
        lines.add("data directory   " + options.dataDir);
        lines.add("belongs to       " + found.self + " of cluster " + found.oldClusterId);
        lines.add(
                "last entry       index "
                        + found.lastIndex()
                        + ", term "
                        + found.lastTerm()
                        + (found.lastIndex() == recovered.baseIndex()
                                ? ", in the snapshot"
                                : "; the log begins at index " + (recovered.baseIndex() + 1)));
        if (recovered.lostEntries()) {
            lines.add(
                    "missing          later entries, up to "
                            + recovered.acknowledged()
                            + "; another node may still have them");
        }
        lines.add(
                "term             "
                        + recovered.hardState().term()
                        + (vote == null ? ", has not voted" : ", voted for " + vote));
        lines.add(
                "committed        "
                        + (certain == 0
                                ? "unknown, because there is no snapshot"
                                : "at least up to index " + certain + " (the snapshot)"));
        lines.add("old members      " + found.members);
        lines.add("");
        lines.add("What will change:");
        lines.add(
                "  "
                        + only.id()
                        + " at "
                        + only.address()
                        + " becomes the only member, in term "
                        + LostQuorum.nextTerm(recovered)
                        + ".");
        lines.add("  The cluster's id becomes " + newClusterId + ".");
        lines.add(
                "  All entries up to index "
                        + found.lastIndex()
                        + " count as committed, including writes");
        lines.add("  whose clients got no answer or \"unknown\".");
        lines.add("What may be lost:");
        lines.add("  Committed writes that are not in this node's log. If several nodes survived,");
        lines.add("  recover the one whose last entry has the highest term. If the terms are");
        lines.add("  equal, choose the highest index.");
        String others = found.others();
        if (!others.isEmpty()) {
            lines.add("Afterwards:");
            lines.add("  Empty the data directories of the other nodes (" + others + "), then add");
            lines.add("  them as new members. A node that still has its old data is refused.");
        }
        lines.forEach(out);
    }

    private boolean isTyped(NodeId self) {
        if (console == null) {
            return false;
        }
        String typed = console.readLine("Type %s to confirm: ", self);
        return typed != null && typed.strip().equals(self.name());
    }
}
