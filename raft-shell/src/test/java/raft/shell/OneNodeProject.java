package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A project with a store on one node for {@code --bin}, and a saved run in which it loses writes.
 */
abstract class OneNodeProject {
    static final Path STORES = CommandRun.HOME.resolve("raft-shell/src/test/resources/one-node");

    /** Which seeds show the store's bug. The lab sees no change of the program in this. */
    enum FailingSeeds {
        ALL,
        /** All but that of the saved run. */
        NEW,
        NONE
    }

    @TempDir Path project;
    @TempDir Path outside;
    Commands lab;
    Path run;

    @BeforeEach
    void saveFailure() throws IOException {
        lab = new Commands(outside.resolve("runs"));
        Files.writeString(
                project.resolve("steps.py"),
                Files.readString(STORES.resolve("steps.py"))
                        .replace("FILE OF THE TEST", outside.resolve("failing-seeds").toString()));
        choose(FailingSeeds.ALL);
        Commands.Ended found = test("--nodes 1 --seed 1 --faults none --time-limit 1s --rate 60");
        assertThat(found.status()).as("%s", found).isOne();
        run = lab.root().resolve("latest").toRealPath();
    }

    String bin() {
        return "python3 " + ShellWords.quoted(project.resolve("steps.py").toString());
    }

    Commands.Ended test(String options) {
        return lab.run(
                ShellWords.split("test --bin " + ShellWords.quoted(bin()) + " " + options)
                        .toArray(String[]::new));
    }

    void choose(FailingSeeds seeds) throws IOException {
        Files.writeString(outside.resolve("failing-seeds"), seeds.name());
    }

    void fix() throws IOException {
        replace(project.resolve("steps.py"), "HAS_BUG = True", "HAS_BUG = False");
    }

    static void replace(Path file, String old, String fresh) throws IOException {
        assertThat(file).content().contains(old);
        Files.writeString(file, Files.readString(file).replace(old, fresh));
    }
}
