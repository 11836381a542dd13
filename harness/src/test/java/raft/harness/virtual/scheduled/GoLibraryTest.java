package raft.harness.virtual.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.Resources;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.host.Tool;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs the tests of Go's standard library. Each that passes on Linux must also pass under the
 * scheduler, except those in go-exceptions.txt. They have a network of their own, with only the
 * loopback interface.
 */
@NeedsPrograms({"go", "gcc", "unshare", "ip"})
@Tag("nightly")
final class GoLibraryTest {
    private static final Pattern PASSED = Pattern.compile("(?m)^--- PASS: (\\w+)");

    /** Some tests read the sources of their package, and some write beside them. */
    private static final String BUILD =
            """
            CGO_ENABLED=0 go test -c -o tests "$1" &&
            cp -rL "$(go env GOROOT)/src/$1" "$(go env GOROOT)/src/testdata" . && chmod -R u+w .
            """;

    private static final String IN_OWN_NETWORK =
            """
            cd "$1" && shift && unshare -rn sh -c 'ip link set lo up && exec "$@" -test.short -test.v' sh "$@"
            """;

    @TempDir private Path folder;

    private record Ran(int status, String output) {
        Set<String> passed() {
            return new TreeSet<>(
                    PASSED.matcher(output).results().map(one -> one.group(1)).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"net", "os"})
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void whatPassesOnLinuxPassesUnderTheScheduler(String library) throws Exception {
        assumeTrue(FaultTools.hasScheduler(), "virtual time needs Linux on x86-64 or arm64");
        Tool<Path> tools = FaultTools.find(_ -> {});
        assumeTrue(tools.value() != null, tools.whyNot());
        Ran probe = run("unshare -rnpf --mount-proc true");
        assumeTrue(probe.status == 0, probe.output);
        Ran built = run(BUILD, library);
        assertThat(built.status).as(built.output).isZero();

        String tests = folder.resolve("tests").toString();
        Ran onLinux = run(IN_OWN_NETWORK, library, tests);
        Set<String> expected = onLinux.passed();
        assertThat(expected).as(onLinux.output).hasSizeGreaterThan(100);
        exceptions(library).forEach(expected::remove);

        String scheduler = tools.get().resolve("scheduler").toString();
        String chosen = "-test.run=^(" + String.join("|", expected) + ")$";
        Ran scheduled = run(IN_OWN_NETWORK, library, scheduler, "1", tests, chosen);
        assertThat(scheduled.passed()).as(scheduled.output).containsAll(expected);
    }

    private static List<String> exceptions(String library) throws IOException {
        var file = Resources.getResource(GoLibraryTest.class, "go-exceptions.txt");
        return Resources.readLines(file, StandardCharsets.UTF_8).stream()
                .map(line -> line.split(" +", 3))
                .filter(words -> words[0].equals(library))
                .map(words -> words[1])
                .toList();
    }

    private Ran run(String script, String... arguments) throws Exception {
        Path output = folder.resolve("output");
        var builder = new ProcessBuilder("sh", "-c", script, "sh");
        builder.command().addAll(List.of(arguments));
        Process process =
                builder.directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            process.getOutputStream().close();
            return new Ran(process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }
}
