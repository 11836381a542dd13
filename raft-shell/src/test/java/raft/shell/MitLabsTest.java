package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.netns.Namespaces;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tests {@code {mit:FOLDER}} with a minimal node that has the shape of the course's lab. */
@Tag("containers") // Like containers, namespaces need real time and the built lab.
@NeedsPrograms({"go", "gcc"})
final class MitLabsTest {
    private static final String API =
            """
            type Raft interface{ Start(command interface{}) (int, int, bool) }
            type ApplyMsg struct {
            \tCommandValid, SnapshotValid bool
            \tCommand                     interface{}
            \tSnapshot                    []byte
            \tCommandIndex, SnapshotIndex int
            }
            """;

    /** The course's harness needs a module that the lab must not ask for. */
    private static final String HARNESS =
            """
            package raft

            import _ "example.invalid/checker"

            const PauseMillis = 20

            type rfsrv struct{}

            func clone(data []byte) []byte {
            \treturn append([]byte(nil), data...)
            }
            """;

    private static final String PERSISTER =
            """
            import "sync"

            type Persister struct {
            \tmu                  sync.Mutex
            \toldState, oldSnap   []byte
            \traftstate, snapshot []byte
            }

            func (ps *Persister) ReadRaftState() []byte { return ps.raftstate }
            func (ps *Persister) ReadSnapshot() []byte  { return ps.snapshot }
            func (ps *Persister) Save(state, snapshot []byte) {
            \tps.mu.Lock()
            \tps.raftstate, ps.snapshot = state, snapshot
            \tps.mu.Unlock()
            }
            """;

    @TempDir private Path folder;
    private Path project;
    private String node;

    @BeforeEach
    void writeProject() throws IOException {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        project = folder.resolve("my labs");
        node = Files.readString(Path.of("src/test/resources/mit/raft.go"));
        write("src/go.mod", "module course\n\ngo 1.15\n");
        write("src/labrpc/labrpc.go", "package labrpc\n\ntype ClientEnd struct{}\n");
        write("src/tester1/config.go", "package tester\n\nimport _ \"example.invalid/checker\"\n");
        write("src/tester1/persister.go", "package tester\n" + PERSISTER);
        write("src/raftapi/api.go", "package raftapi\n\n" + API);
        write("src/raft1/server.go", HARNESS);
        write("src/raft1/raft.go", node);
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(project.resolve(name).getParent());
        Files.writeString(project.resolve(name), text);
    }

    private void change(String old, String replacement) throws IOException {
        assertThat(node).contains(old);
        node = node.replace(old, replacement);
        write("src/raft1/raft.go", node);
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> texts = new TreeMap<>();
        try (Stream<Path> all = Files.walk(project.resolve("src"))) {
            for (Path file : all.toList()) {
                texts.put(file, Files.isDirectory(file) ? "" : Files.readString(file));
            }
        }
        return texts;
    }

    private Commands.Ended run(String command, String raft) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(
                List.of(
                        "--nodes",
                        "3",
                        "--workdir",
                        project.toString(),
                        "--run",
                        "{mit:" + raft + "}"));
        return new Commands(folder.resolve("runs")).run(words.toArray(String[]::new));
    }

    private JsonNode violation() {
        Commands.Ended test = run("test --faults none --time-limit 1s --output json", "src/raft1");
        assertThat(test.status()).as("%s", test).isEqualTo(1);
        return JsonMapper.shared().readTree(test.out());
    }

    private int lineOf(String text) {
        return (int) node.substring(0, node.indexOf(text) + 1).lines().count();
    }

    @Test
    void initAndTestAreEnoughAndChangeNoSource() throws Exception {
        // The client runs outside the sandbox, so it must not run this.
        write(
                "src/raft1/debug.go",
                "package raft\n\nimport \"os\"\n\nvar _, _ = os.Create(\"src/debug.log\")\n");
        // Of the user's additions to the course's package, only the used one can be built.
        write("src/tester1/log.go", "package tester\n\nfunc Log() {}\n");
        write("src/tester1/stats.go", "package tester\n\nfunc Stats(*Config) {}\n");
        change("go rf.deliver(", "tester.Log(); go rf.deliver(");
        Map<Path, String> before = files();

        assertThat(Commands.inFolder(project, "init").status()).isZero();
        CommandRun test =
                CommandRun.start(
                        folder.resolve("test"),
                        project,
                        List.of("GOFLAGS=-mod=mod"),
                        List.of(
                                "test --nodes 3 --faults kill-all --time-limit 6s --seed 1"
                                        .split(" ")));

        assertThat(test.awaitEnd()).as("%s%s", test.err(), test.out()).isZero();
        assertThat(files()).isEqualTo(before);
        assertThat(project.resolve("histories/latest/nodes/n1/node.log"))
                .as("a snapshot has survived the kill")
                .content()
                .contains("\"holds\":");
    }

    @Test
    void aMachineWithoutNamespacesUsesContainers() throws Exception {
        write("tools/unshare", "#!/bin/sh\nexit 1\n");
        assertThat(project.resolve("tools/unshare").toFile().setExecutable(true)).isTrue();
        CommandRun test =
                CommandRun.start(
                        folder.resolve("test"),
                        project,
                        List.of("PATH=" + project.resolve("tools") + ":" + System.getenv("PATH")),
                        List.of(
                                "test --run {mit:src/raft1} --nodes 3 --faults kill-all --time-limit 8s --seed 1 --store runs"
                                        .split(" ")));

        assertThat(test.awaitEnd()).as("%s%s", test.err(), test.out()).isZero();
        assertThat(test.err() + test.out()).contains("3 nodes in containers");
    }

    @Test
    void whatGoTestBuildsIsBuilt() throws IOException {
        write(
                "src/raft1/raft_test.go",
                """
                package raft

                import ("testing"; "time"; "example.invalid/checker"; . "course/tester1")

                const Pause = 10 * time.Millisecond
                const (idle mood = iota; busy)
                type mood int
                var (names map[mood]string; unused = checker.New())

                func init() { names = map[mood]string{busy: "b\u00fcsy" + Suffix()} }
                func (rf *Raft) mood() string { return names[busy] }
                func (rf *Raft) check(t *testing.T) { checker.Run(t) }
                func config() { checker.Run() }
                """);
        write("src/raft1/other_test.go", "//go:build never\n\npackage raft\n\nconst idle = x\n");
        write("src/raft1/api_test.go", "package raft_test\n\nconst Pause = x\n");
        write("src/tester1/group.go", "package tester\n\nfunc Suffix() string { return `!` }\n");
        write("src/labrpc/delay.go", "package labrpc\n\nconst MaxDelay = 2\n");
        write(
                "src/raft1/extra.go",
                """
                package raft

                import "course/labrpc"

                func (rf *Raft) begin(config int) {
                \tif len(rf.mood()) != 6 || Pause*labrpc.MaxDelay == 0 || config != int(idle) {
                \t\tpanic("wrong")
                \t}
                }
                """);
        change("go rf.deliver(", "rf.begin(0); go rf.deliver(");

        Commands.Ended test = run("test --faults none --time-limit 1s", "src/raft1");

        assertThat(test.status()).as("%s", test).isZero();
    }

    @Test
    @Tag("nightly")
    void condInstallSnapshotIsCalledOnlyIfTheTestsCallIt() throws IOException {
        write(
                "src/raft1/old.go",
                """
                package raft

                func (rf *Raft) CondInstallSnapshot(int, int, []byte) bool { panic("was asked") }
                """);
        change("if applied > 0 {", "if applied >= 0 {");

        Commands.Ended without = run("test --faults none --time-limit 1s", "src/raft1");
        write(
                "src/raft1/raft_test.go",
                "package raft\n\nfunc ask(rf *Raft) { rf.CondInstallSnapshot(0, 0, nil) }\n");
        Commands.Ended with = run("test --faults none --time-limit 1s", "src/raft1");

        assertThat(without.status()).as("%s", without).isZero();
        assertThat(with.out() + with.err()).contains("was asked");
    }

    @Test
    void aWrongDeliveryIsANamedRuleWithAPointerIntoTheUsersFile() throws IOException {
        change(
                "for ; applied < len(commands); applied++ {",
                "for applied = 0; applied < len(commands); applied++ {");

        JsonNode results = violation();

        assertThat(results.path("brokenRules").findValuesAsString("rule"))
                .containsExactly("delivery in order");
        JsonNode pointer = results.at("/diagnosis/pointers/0");
        assertThat(pointer.path("file").asString()).isEqualTo("src/raft1/raft.go");
        assertThat(pointer.path("line").asInt()).isEqualTo(lineOf("CommandValid: true"));
        assertThat(results.at("/diagnosis/situation").asString())
                .contains("during the start, without any fault");
    }

    @Test
    void nodesThatDeliverDifferentCommandsBreakStateMachineSafety() throws IOException {
        change(
                "rf.saved.Commands = args.Commands\n",
                "rf.saved.Commands = append([]interface{}{nil}, args.Commands[1:]...)\n");

        assertThat(violation().path("brokenRules").findValuesAsString("rule"))
                .containsExactly("state machine safety (§5.4.3)");
    }

    @Test
    void aCompilerErrorIsShownAsItIs() throws IOException {
        change("reply.Count =", "reply.Sum =");

        Commands.Ended search = run("search", "src/raft1");

        assertThat(search.status()).isEqualTo(255);
        assertThat(search.err())
                .contains("raft1/raft.go:" + lineOf("reply.Sum") + ":8: reply.Sum undefined")
                .doesNotContain("raft-mit");
    }

    @Test
    void aSkeletonIsToldWhatItLacks() throws IOException {
        change("go rf.deliver(", "// go rf.deliver(");
        change("rf.persister.Save(", "// rf.persister.Save(");
        change("SnapshotValid: true", "SnapshotValid: false");

        Commands.Ended search = run("search --startup 3s", "src/raft1");

        assertThat(search.status()).isEqualTo(255);
        assertThat(search.err().replaceAll("\\s+", " "))
                .contains(
                        "no persistence yet",
                        "no snapshots yet",
                        "no node has sent a message, so there are no elections yet")
                .doesNotContain("--timeout");
    }

    @Test
    void theOldLayoutWorksWithoutAModuleAndWithoutPersistence() throws IOException {
        Files.delete(project.resolve("src/go.mod"));
        write("src/raft/config.go", HARNESS);
        write(
                "src/raft/persister.go",
                "package raft\n"
                        + PERSISTER.replace("raftstate", "raftState").replace("snapshot", "snap"));
        write(
                "src/raft/raft.go",
                node.replaceAll(
                                        "(?m)^.*(\"course/(raftapi|tester1)\"|tester.Annotate|\\.Save\\().*\n",
                                        "")
                                .replace("course/labrpc", "../labrpc")
                                .replace("raftapi.Raft", "*Raft")
                                .replace("= index, snapshot", "= index, clone(snapshot)")
                                .replaceAll("raftapi\\.|tester\\.", "")
                        + API.substring(API.indexOf("type ApplyMsg")));

        Commands.Ended test = run("test --faults none --time-limit 2s --output json", "src/raft");

        assertThat(test.status()).as("%s", test).isZero();
        assertThat(JsonMapper.shared().readTree(test.out()).at("/waived/0").asString())
                .isEqualTo("durability");
    }

    @Test
    void mistakesGetOneSentence() throws IOException {
        assertThat(run("test", "src/labrpc").err())
                .contains("names no folder with the function Make");
        assertThat(run("test --redis", "src/raft1").err()).contains("with its own client");

        write(
                "src/tester1/persister.go",
                "package tester\n" + PERSISTER.replace("raftstate", "blob"));
        assertThat(run("test", "src/raft1").err()).contains("lacks the course's field 'raftstate'");
    }

    @Test
    void theAdapterKeepsTheCoursesContract() throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("go", "test", "-vet=off", "./labrpc")
                        .directory(CommandRun.HOME.resolve("kit/mit").toFile())
                        .redirectErrorStream(true);
        builder.environment().put("CGO_ENABLED", "0");
        Process go = builder.start();
        List<String> output = go.inputReader().lines().toList();

        assertThat(go.waitFor()).as("%s", output).isZero();
    }
}
