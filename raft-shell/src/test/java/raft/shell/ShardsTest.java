package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A search for failing seeds gives the same results on one machine and on several. */
final class ShardsTest {
    @TempDir private Path folder;

    private Commands.Ended search(String machine, String... more) {
        List<String> words =
                new ArrayList<>(
                        List.of("search", "--count", "9", "--time-limit", "5s", "--bug", "C6"));
        words.addAll(List.of(more));
        return new Commands(folder.resolve(machine)).run(words.toArray(String[]::new));
    }

    private Commands.Ended merge(String... parts) {
        List<String> words = new ArrayList<>(List.of("search", "--merge"));
        for (String part : parts) {
            words.add(folder.resolve(part).toString());
        }
        return new Commands(folder.resolve("merged")).run(words.toArray(String[]::new));
    }

    /** Returns what was found, without the paths of files. */
    private static List<String> findings(Commands.Ended ended) {
        return ended.out()
                .lines()
                // Only a search that has run here says whether more time helps.
                .takeWhile(line -> !line.startsWith("More time "))
                .filter(line -> !line.startsWith("seed "))
                .filter(line -> !line.contains("/") && !line.endsWith("in the simulator."))
                .filter(line -> !line.matches(" +[0-9.]+ s  .*"))
                .sorted()
                .toList();
    }

    @Test
    @Tag("slow")
    void mergedSearchHasTheSameFailuresAsOneMachine() throws Exception {
        Commands.Ended one = search("one", "--no-shrink");
        assertThat(one.status()).as(one.err()).isEqualTo(1);
        Commands.Ended first = search("first", "--shard", "1/2", "--no-shrink");
        Commands.Ended second =
                search("second", "--shard", "2/2", "--no-shrink", "--print-results");
        assertThat(second.status())
                .as("the shard must exit with 0, or a job scheduler would repeat it")
                .isZero();
        Files.writeString(folder.resolve("second.log"), second.out());
        assertThat(first.out()).doesNotContain("-----BEGIN");

        Commands.Ended merged = merge("first", "second.log");
        assertThat(merged.status()).as(merged.err()).isEqualTo(1);
        assertThat(findings(merged))
                .isEqualTo(findings(one))
                .anyMatch(l -> l.startsWith("Finding: "));

        assertThat(merge("first").out()).contains("Missing or unfinished shards: 2/2.");
        Commands.Ended nothing = merge("nowhere");
        assertThat(nothing.status()).isEqualTo(254);
        assertThat(nothing.err()).contains("nowhere' has no results to merge");
    }
}
