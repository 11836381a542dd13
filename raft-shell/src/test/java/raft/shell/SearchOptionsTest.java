package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;

/** Tests what the search of real nodes refuses before it starts any. */
final class SearchOptionsTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "--waive fresh-reads --workload txn-list-append, needs the workload register",
        "--nodes 10, --nodes must be between 1 and 9"
    })
    void aSearchThatCannotWorkIsRefused(String options, String reason) {
        Commands.Ended search =
                new Commands(folder)
                        .run(("search --run false --port 8000 --client cat " + options).split(" "));

        assertThat(search.err().replaceAll("\\s+", " ")).contains(reason);
        assertThat(folder).isEmptyDirectory();
    }
}
