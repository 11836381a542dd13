package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.harness.docker.engine.DockerOptions;
import raft.shell.command.DurationOption;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The options of {@code test} for all systems that run in containers. */
final class ContainerOptions {
    /** The options in the order of the help text. */
    static final List<String> NAMES =
            List.of("--env", "--startup", "--log-failure", "--no-self-test");

    @Option(
            names = "--env",
            paramLabel = "K=V",
            description = "environment variable for all nodes; repeatable")
    Map<String, String> environment = new LinkedHashMap<>();

    @Option(
            names = "--startup",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "how long a node may take to start (default: 60s)")
    @Nullable Duration startup;

    @Option(
            names = "--log-failure",
            paramLabel = "REGEX",
            description = "node output that counts as a violation; repeatable")
    List<Pattern> logFailures = new ArrayList<>();

    @Option(
            names = "--no-self-test",
            description = "start without the short test of another store's client")
    boolean skipsSelfTest;

    boolean isGiven() {
        return skipsSelfTest || !environment.isEmpty() || startup != null || !logFailures.isEmpty();
    }

    /** Returns the patterns of log lines that count as violations. */
    List<String> logFailures() {
        return logFailures.stream().map(Pattern::pattern).toList();
    }

    DockerOptions apply(DockerOptions options) {
        DockerOptions with = options.withEnvironment(environment);
        return startup == null ? with : with.withStartupTimeout(startup.toMillis());
    }

    /** Returns these options as command-line arguments, for the command that repeats the run. */
    List<String> words() {
        List<String> words = new ArrayList<>();
        environment.forEach(
                (name, value) -> ComposeOptions.add(words, "--env", name + "=" + value));
        ComposeOptions.add(words, "--startup", startup == null ? null : startup.toMillis() + "ms");
        logFailures().forEach(pattern -> ComposeOptions.add(words, "--log-failure", pattern));
        if (skipsSelfTest) {
            words.add("--no-self-test");
        }
        return words;
    }
}
