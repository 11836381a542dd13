package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.ProjectFolder;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class ThreadDumpParserTest {
    @TempDir private Path folder;

    private List<Diagnosis.Stack> stacks(String file, String source, String dump)
            throws IOException {
        Files.writeString(folder.resolve(file), source);
        return ThreadDumpParser.of(
                dump, new SourceLocator(SourceProject.of(folder, "./node", ""), Map.of()));
    }

    @Test
    void aGoroutineThatSendsUnderTheLockBlocksTheOthers() throws IOException {
        String source =
"""
func (rf *Raft) apply() {
\trf.mu.Lock()
\tif rf.done {
\t\trf.mu.Unlock()
\t}
\trf.applyCh <- message
}
func (rf *Raft) Vote() {
\trf.mu.Lock()
}
func (rf *Raft) idle() {
\trf.mu.Lock()
\trf.cond.Wait()
}
""";
        String waiter =
"""
goroutine 9 [sync.Mutex.Lock]:
sync.(*Mutex).Lock(...)
\t/usr/lib/go/src/sync/mutex.go:90
main.(*Raft).Vote(0x1)
\traft.go:9 +0x1
created by main.apply
\traft.go:6 +0x1

""";
        String others =
"""
goroutine 2 [sync.Cond.Wait]:
\traft.go:13

goroutine 3 [chan send]:
\traft.go:6
""";

        List<Diagnosis.Stack> stacks =
                stacks("raft.go", source, "SIGQUIT: quit\n" + waiter + waiter + others);

        assertThat(stacks)
                .extracting(Diagnosis.Stack::words)
                .containsExactly(
                        "1 at raft.go:6 apply()",
                        "2 waiting for a lock at raft.go:9 Vote()",
                        "1 at raft.go:13 idle()");
        assertThat(ThreadDumpParser.blockers(stacks))
                .extracting(Diagnosis.Pointer::line)
                .containsExactly(6);
    }

    @Test
    void aDeadlockOfJavaCountsOnce() throws IOException {
        String source =
"""
class Node {
  synchronized void vote() {
    synchronized (log) {
    }
  }
}
""";
        String stack =
                "\tat Node.vote(Node.java:3)\n\t- waiting to lock <0x1>\n\t- locked <0x2>\n\n";

        List<Diagnosis.Stack> stacks =
                stacks(
                        "Node.java",
                        source,
                        "\"rpc\" #21 prio=5\n"
                                + stack
                                + "Found one Java-level deadlock:\n\"rpc\":\n"
                                + stack);

        assertThat(stacks)
                .extracting(Diagnosis.Stack::words)
                .containsExactly("1 waiting for a lock at Node.java:3 vote()");
        assertThat(ThreadDumpParser.blockers(stacks)).hasSize(1);
        String waiter = "\"rpc\" #22\n" + stack.replace("- locked", "");
        assertThat(ThreadDumpParser.blockers(stacks("Node.java", source, waiter))).isEmpty();
    }

    @Test
    @NeedsPrograms("python3")
    void aPythonNodePrintsItsStackAndKeepsItsOwnSitecustomize() throws Exception {
        String source =
"""
import os, signal, sitecustomize
def vote():
    signal.raise_signal(signal.SIGQUIT)
print(sitecustomize.OWNER, flush=True)
vote()
""";
        Path node = Files.writeString(folder.resolve("node.py"), source);
        Files.writeString(folder.resolve("sitecustomize.py"), "OWNER = 'user'");
        ProcessBuilder python =
                new ProcessBuilder("python3", "-B", node.toString()).redirectErrorStream(true);
        python.environment()
                .put(
                        "PYTHONPATH",
                        ProjectFolder.find().resolve("harness/native/python") + ":" + folder);

        String output =
                new String(python.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(output).startsWith("user");
        assertThat(stacks("node.py", source, output))
                .extracting(Diagnosis.Stack::words)
                .containsExactly("1 at node.py:3 vote()");
    }
}
