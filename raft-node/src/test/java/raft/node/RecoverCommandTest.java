package raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import raft.base.Bytes;
import raft.client.ClientConnection;
import raft.client.Member;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Request.Admin;
import raft.client.Result;
import raft.core.Configuration;
import raft.core.Entry;
import raft.core.LogWrite;
import raft.core.NodeId;
import raft.storage.DataDirectory;
import raft.storage.Wal;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tests the command that recovers a cluster after a majority of its nodes was lost for good. */
@Tag("cluster")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(300)
@Tag("slow")
final class RecoverCommandTest {
    @TempDir private Path folder;
    private TestCluster cluster = TestCluster.NONE;
    private final List<String> out = new ArrayList<>();
    private final List<String> err = new ArrayList<>();

    @AfterEach
    void stop() {
        cluster.close();
        assertThat(cluster.fatalities()).isEmpty();
    }

    @Test
    void theSurvivorServesEverythingAndOthersJoinItAgain() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 50);
        cluster.awaitConvergence();
        cluster.kill("n1");
        cluster.kill("n2");
        cluster.stop("n3");

        assertThat(recover("n3", "--yes", "--new-cluster-id", "lab2")).isZero();
        assertThat(String.join("\n", out))
                .contains("belongs to       n3 of cluster lab\n")
                .contains("old members      [n1, n2, n3]\n")
                .contains("n3 at " + cluster.address("n3") + " becomes the only member, in term ")
                .contains("Empty the data directories of the other nodes (n1, n2)");

        cluster.tell("n3", "lab2", List.of("n3"));
        cluster.restart("n3");
        assertThat(cluster.awaitLeader()).isEqualTo("n3");
        put(50, 60);
        assertThat(cluster.status("n3").keyCount()).isEqualTo(60);
        assertThat(members()).extracting(Member::id).containsExactly("n3");

        // A lost node that returns with its old data is refused and does no harm.
        cluster.restart("n1");
        cluster.await(
                "refusal",
                () -> cluster.log().contains("belongs to cluster lab, node n3 to cluster lab2"));
        put(60, 70);
        assertThat(cluster.status("n3").keyCount()).isEqualTo(70);
        assertThat(cluster.status("n1").keyCount()).isLessThanOrEqualTo(50);
        cluster.stop("n1");

        // If n1 gets the new cluster id but keeps its old data, it does not even start.
        cluster.tell("n1", "lab2", List.of("n3"));
        assertThatThrownBy(() -> cluster.restart("n1"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to cluster lab, node n1, not to cluster lab2");

        // Without its old data, n1 can be added like any new node.
        wipe(folder.resolve("n1"));
        cluster.restart("n1");
        assertThat(cluster.call(new Admin.AddLearner("n1", cluster.address("n1"))))
                .isEqualTo(new Result.Done());
        assertThat(cluster.call(new Admin.Promote("n1"))).isEqualTo(new Result.Done());
        put(70, 80);
        cluster.awaitConvergence();
        assertThat(cluster.status("n1").keyCount()).isEqualTo(80);
        assertThat(members()).extracting(Member::id).containsExactly("n1", "n3");
    }

    /** Runs the command in a terminal and answers its question, like an operator. */
    @Test
    void theNodesNameTypedInATerminalIsConsent() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 20);
        cluster.awaitConvergence();
        cluster.kill("n1");
        cluster.kill("n2");
        cluster.stop("n3");
        var before = contents(folder.resolve("n3"));

        Typed refused = inTerminal("n3", "yes");
        assertThat(refused.status).isEqualTo(1);
        assertThat(refused.screen)
                .contains("Type n3 to confirm: ")
                .contains("not confirmed, nothing was changed");
        assertThat(contents(folder.resolve("n3"))).isEqualTo(before);

        Typed done = inTerminal("n3", "n3");
        assertThat(done.status).as(done.screen).isZero();
        assertThat(done.screen).contains("What may be lost:").contains("Done.");
        String newId = done.screen.replaceAll("(?s).*The cluster's id becomes (\\S+)\\..*", "$1");
        cluster.tell("n3", newId, List.of("n3"));
        cluster.restart("n3");
        assertThat(cluster.awaitLeader()).isEqualTo("n3");
        put(20, 40);
        assertThat(cluster.status("n3").keyCount()).isEqualTo(40);
    }

    @Test
    void aRunningNodeIsLeftAlone() throws Exception {
        cluster = TestCluster.start(folder, 1);
        assertThat(recover("n1", "--yes")).isEqualTo(255);
        assertThat(err).singleElement().asString().contains("nothing was changed").contains("open");
    }

    @Test
    void withoutConsentNothingChanges() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 5);
        cluster.awaitConvergence();
        for (String id : cluster.ids()) {
            cluster.stop(id);
        }
        var before = contents(folder.resolve("n3"));
        assertThat(recover("n3")).isEqualTo(1);
        assertThat(out).contains("What may be lost:");
        assertThat(err).singleElement().asString().contains("not confirmed, nothing was changed");
        assertThat(contents(folder.resolve("n3"))).isEqualTo(before);
        for (String id : cluster.ids()) {
            cluster.restart(id);
        }
        put(5, 10);
    }

    @Test
    void invalidOptionsAreRefusedInOneSentence() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 5);
        cluster.awaitConvergence();
        for (String id : cluster.ids()) {
            cluster.stop(id);
        }
        refused(254, "must name only this node", "--members", "n3=a:1,n2=a:2");
        refused(
                254,
                "--members names n2, but the data directory belongs to n3",
                "--members",
                "n2=a:1");
        refused(254, "--new-cluster-id must differ", "--new-cluster-id", "lab");
        refused(254, "--new-cluster-id must be 1 to 64 letters", "--new-cluster-id", "l a b");
        refused(254, "unknown option --force", "--force");
        assertThat(recover("nowhere", "--yes")).isEqualTo(255);
        assertThat(err.getLast()).contains("is not the data directory of a node");
        assertThat(recover("n3", "--yes", "--new-cluster-id", "lab2")).isZero();
        refused(254, "n3 is already the only member", "--new-cluster-id", "lab3");
    }

    @Test
    void aDamagedLogIsDescribedAndLeftAsItIs() throws Exception {
        cluster = TestCluster.start(folder, 3);
        put(0, 5);
        cluster.awaitConvergence();
        for (String id : cluster.ids()) {
            cluster.stop(id);
        }
        Path segment = folder.resolve("n3").resolve("wal-00000000000000000001.log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[400] ^= 1;
        Files.write(segment, bytes);
        assertThat(recover("n3")).isEqualTo(1);
        assertThat(String.join("\n", out)).contains("missing          later entries, up to index");
        assertThat(Files.readAllBytes(segment)).isEqualTo(bytes);
        Files.delete(folder.resolve("n3").resolve("mark"));
        assertThat(recover("n3", "--yes")).isEqualTo(255);
        assertThat(err.getLast()).contains("nothing was changed").contains("offset");
        assertThat(Files.readAllBytes(segment)).isEqualTo(bytes);
    }

    @Test
    void interruptedRecoveryCanBeRepeatedButNotWithTheOldId() throws Exception {
        stoppedNode("lab");
        interruptRecovery("--yes", "--new-cluster-id", "lab2");
        refused(254, "--new-cluster-id must differ", "--new-cluster-id", "lab");
        assertThat(recover("n3", "--yes", "--new-cluster-id", "lab2")).isZero();

        // The new cluster grows and loses its majority too. Now lab2 is the old id.
        var members =
                new Configuration(
                        List.of(
                                new Configuration.Member(new NodeId("n1"), "h:1", true),
                                new Configuration.Member(new NodeId("n3"), "h:3", true)));
        try (DataDirectory data = DataDirectory.open(folder.resolve("n3"), "lab2", "n3")) {
            append(data, new Entry(3, 6, Entry.Kind.CONFIGURATION, members.encode()));
        }
        refused(254, "--new-cluster-id must differ", "--new-cluster-id", "lab2");
    }

    @Test
    void repeatedRecoveryHasTheSameDefaultId() throws Exception {
        stoppedNode("lab");
        interruptRecovery("--yes");
        interruptRecovery("--yes");
        assertThat(recover("n3", "--yes")).isZero();
        assertThat(out).contains("  cluster-id = lab-r5");
    }

    @Test
    void invalidMembersAreBlamedOnTheOption() {
        refused(254, "--members must be a list of ID=HOST:PORT", "--members", "foo");
        refused(254, "--members must be HOST:PORT", "--members", "n3=foo");
    }

    @Test
    void defaultIdThatIsTooLongAsksForAnother() throws Exception {
        stoppedNode("x".repeat(62));
        refused(254, "-r5' is too long; choose a shorter one with --new-cluster-id");
    }

    /** Creates the data directory of n3, one of three members, with one entry of term 4. */
    private void stoppedNode(String clusterId) throws IOException {
        try (DataDirectory data = DataDirectory.open(folder.resolve("n3"), clusterId, "n3")) {
            data.putText(Node.MEMBERS, "n1=h:1,n2=h:2,n3=h:3");
            append(data, new Entry(1, 4, Entry.Kind.NOOP, Bytes.EMPTY));
        }
    }

    private static void append(DataDirectory data, Entry entry) throws IOException {
        try (Wal wal = Wal.open(data.disk(), 4096, () -> 9).wal()) {
            wal.append(
                    List.of(
                            new LogWrite.HardState(entry.term(), null),
                            new LogWrite.Append(List.of(entry))));
            wal.sync();
        }
    }

    /** Makes a recovery of n3 fail between writing the new cluster id and writing the log. */
    private void interruptRecovery(String... options) throws IOException {
        Path obstacle = Files.createDirectory(folder.resolve("n3").resolve(PeerIdentities.FILE));
        assertThat(recover("n3", options)).isEqualTo(255);
        assertThat(err.getLast()).contains("not finished");
        assertThat(Files.readString(folder.resolve("n3/identity"))).doesNotContain("lab\n");
        Files.delete(obstacle);
    }

    private void refused(int status, String why, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.add("--yes");
        assertThat(recover("n3", all.toArray(String[]::new))).isEqualTo(status);
        assertThat(err.getLast()).startsWith("raft-node recover: ").contains(why);
    }

    private int recover(String id, String... options) {
        List<String> all = new ArrayList<>(List.of("--data-dir", folder.resolve(id).toString()));
        all.addAll(List.of(options));
        return new RecoverCommand(out::add, err::add, null).run(all);
    }

    /** The exit status and the screen's content. */
    private record Typed(int status, String screen) {}

    private Typed inTerminal(String id, String line) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process version = new ProcessBuilder("sh", "-c", "script --version >/dev/null").start();
        assumeTrue(version.waitFor() == 0, "no 'script' of util-linux");
        // The program "script" from util-linux runs the command in its own terminal.
        ProcessBuilder builder =
                new ProcessBuilder(
                        "script",
                        "--quiet",
                        "--return",
                        "--command",
                        "exec \"$JAVA\" -XX:+UseSerialGC -Xmx64m -cp \"$CLASSES\" "
                                + Main.class.getName()
                                + " recover --data-dir \"$DATA\"",
                        "/dev/null");
        builder.environment().put("JAVA", java);
        builder.environment().put("CLASSES", System.getProperty("java.class.path"));
        builder.environment().put("DATA", folder.resolve(id).toString());
        Process process = builder.redirectErrorStream(true).start();
        try (Writer keys = process.outputWriter(StandardCharsets.UTF_8);
                Reader screen = process.inputReader(StandardCharsets.UTF_8)) {
            StringBuilder seen = new StringBuilder();
            boolean typed = false;
            for (int c = screen.read(); c >= 0; c = screen.read()) {
                seen.append((char) c);
                if (!typed && seen.toString().endsWith("to confirm: ")) {
                    keys.write(line + "\n");
                    keys.flush();
                    typed = true;
                }
            }
            return new Typed(process.waitFor(), seen.toString());
        } finally {
            process.destroyForcibly();
        }
    }

    private List<Member> members() throws Exception {
        if (cluster.call(new Admin.ReadConfiguration()) instanceof Result.Configuration now) {
            return now.members();
        }
        throw new AssertionError("no configuration");
    }

    private void put(int from, int to) throws Exception {
        try (ClientConnection client = cluster.client(cluster.awaitLeader())) {
            for (int i = from; i < to; i++) {
                Bytes key = Bytes.wrap(("k" + i).getBytes(StandardCharsets.US_ASCII));
                assertThat(client.call(new Request.Put(key, key), 10_000))
                        .isInstanceOf(Reply.Ok.class);
            }
        }
    }

    private static TreeMap<String, String> contents(Path node) throws IOException {
        TreeMap<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(node)) {
            for (Path file : files.toList()) {
                byte[] bytes = Files.readAllBytes(file);
                contents.put(
                        file.getFileName().toString(),
                        bytes.length + " " + java.util.Arrays.hashCode(bytes));
            }
        }
        return contents;
    }

    private static void wipe(Path node) throws IOException {
        try (Stream<Path> files = Files.walk(node)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
