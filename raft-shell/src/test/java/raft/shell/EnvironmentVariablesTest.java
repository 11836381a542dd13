package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@link EnvironmentPage} declares the environment variables that the sources use, and no others.
 */
final class EnvironmentVariablesTest {
    private static final Path HOME = Path.of("..");

    /** The lab's own node is missing, because raft-node/OPERATING.md has its settings. */
    private static final List<String> SOURCES =
            List.of(
                    "raft",
                    ".ci/system",
                    ".ci/find-jdk",
                    ".ci/get",
                    "docker/engine",
                    "kit",
                    "harness/src/main",
                    "harness/checker/src/main",
                    "harness/checker-junit/src/main",
                    "harness/client-kit/src/main",
                    "raft-shell/src/main");

    /** Variables between the lab and its own helpers or tests, which users never meet. */
    private static final Set<String> INTERNAL =
            Set.of(
                    "BASH_ENV",
                    "CGO_ENABLED",
                    "DOCKER_BUILDKIT",
                    "LC_ALL",
                    "PWD",
                    "RAFT_FOLDERS",
                    "RAFT_HOSTS",
                    "RAFT_LAB_MARK",
                    "RAFT_NOT_PACKAGED",
                    "RAFT_PACKETS",
                    "RAFT_PROCESS",
                    "RAFT_SCRATCH",
                    "RAFT_SCRIPTS",
                    "RAFT_THREAD",
                    "RAFT_TOOLS",
                    "REQUEST",
                    "SCHEDULER_START");

    /** The ways in which the sources name a variable. The first group is the name. */
    private static final List<Pattern> USES =
            Stream.of(
                            // A lookup, or a change of a child's environment
                            "(?:getenv|Getenv|environ|environment|variable)(?:\\(\\))?(?:\\s*\\.\\w+)?[(\\[]\\s*\"NAME\"",
                            // A constant
                            "String \\w+ =\\s+\"(?=\\w+_)NAME\"",
                            "VARIABLE =\\s+\"NAME\"",
                            // Any string with the lab's prefix
                            "\"(?=RAFT_)NAME[\"=]",
                            // A script's variable that has a default
                            "\\$\\{NAME:-")
                    .map(use -> Pattern.compile(use.replace("NAME", "(_?[A-Z][A-Z0-9_]*[A-Z0-9])")))
                    .toList();

    @Test
    void everyVariableInTheSourcesIsDeclared() throws IOException {
        Set<String> found = new TreeSet<>();
        sources().forEach(source -> found.addAll(variables(source)));
        found.removeAll(EnvironmentPage.declared());
        assertThat(found)
                .as("declare a variable in EnvironmentPage, or in INTERNAL if users never meet it")
                .containsExactlyInAnyOrderElementsOf(INTERNAL);
    }

    @Test
    void everyDeclaredVariableIsInTheSources() throws IOException {
        Set<String> unused = new TreeSet<>(EnvironmentPage.declared());
        for (String source : sources()) {
            unused.removeIf(source::contains);
        }
        assertThat(unused).as("remove these from EnvironmentPage").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "System.getenv(\"EDITOR\")",
                "System.getenv()\n.getOrDefault(\"EDITOR\", \"\")",
                "environment.get(\"EDITOR\")",
                "String VARIABLE = \"EDITOR\";",
                "os.environ.get(\"EDITOR\", \"\")",
                "editor=${EDITOR:-vi}",
                "String NAME = \"MY_EDITOR\"; System.getenv(NAME);"
            })
    void aNewVariableIsNoticed(String source) {
        assertThat(variables(source)).singleElement().asString().endsWith("EDITOR");
    }

    private static Set<String> variables(String source) {
        return USES.stream()
                .flatMap(use -> use.matcher(source).results())
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }

    private static List<String> sources() throws IOException {
        List<String> texts = new ArrayList<>();
        for (String name : SOURCES) {
            try (Stream<Path> files = Files.walk(HOME.resolve(name))) {
                for (Path file : files.filter(EnvironmentVariablesTest::isSource).toList()) {
                    texts.add(Files.readString(file));
                }
            }
        }
        return texts;
    }

    private static boolean isSource(Path file) {
        return Files.isRegularFile(file)
                && file.getFileName().toString().matches("[\\w-]+(\\.(java|py|go|yml))?");
    }
}
