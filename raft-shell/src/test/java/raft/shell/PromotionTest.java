package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class PromotionTest {
    /** Only n2 has the promotion of n4. The next leader can reach only n4, and then stays down. */
    private static final String SCRIPT =
            """
            up sim --nodes 3 --spare 1 --seed 1
            put x 1
            members add n4
            back 70ms
            partition n2
            wait 50ms
            disk n3 slow 200
            elect n1
            partition n1->n3
            wait n1.role==leader
            wait 50ms
            kill n1
            heal partition
            heal disk
            wait 60s
            wait leader
            """;

    @TempDir private Path folder;

    private Commands.Ended run(String script) throws IOException {
        Path file = Files.writeString(folder.resolve("promotion.raft"), script);
        return new Commands(folder).run("shell", "-f", file.toString());
    }

    @Test
    void threeHealthyNodesOfFourElectALeader() throws IOException {
        Commands.Ended ended = run(SCRIPT);

        assertThat(ended.status()).as("%s", ended).isZero();
        assertThat(ended.out()).contains("n2 is leader in term 3");
    }

    @Test
    @Tag("slow")
    void theyElectNoneIfTheLearnerGetsUncommittedEntries() throws IOException {
        Commands.Ended ended = run(SCRIPT.replace("--seed 1", "--seed 1 --bug M14"));

        assertThat(ended.status()).as("%s", ended).isEqualTo(2);
        assertThat(ended.out()).contains("kill n1").doesNotContain("leader in term 3");
    }
}
