package raft.shell.test;

import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;

import java.util.List;
import java.util.stream.Stream;

/**
 * A search that a scheduler runs in shards.
 *
 * @param command for example "search"
 * @param options each is one word, such as "--budget=4h"; secret variables lose their values
 */
record ShardJob(String command, List<String> options, int shardCount) {
    ShardJob {
        options = SecretVariables.withoutValues(options);
    }

    /** Returns the arguments of {@code ./raft}, without those that differ between the shards. */
    String arguments() {
        return (command + " " + ShellWords.line(options)).strip();
    }

    /** Returns the values of an option. */
    List<String> values(String option) {
        return options.stream()
                .filter(word -> word.startsWith(option + "="))
                .map(word -> word.substring(option.length() + 1))
                .toList();
    }

    boolean has(String option) {
        return !values(option).isEmpty();
    }

    /** Returns this job with another value of an option. */
    ShardJob with(String option, String value) {
        Stream<String> others = options.stream().filter(word -> !word.startsWith(option + "="));
        List<String> all = Stream.concat(others, Stream.of(option + "=" + value)).toList();
        return new ShardJob(command, all, shardCount);
    }

    /** Returns the variables that the nodes take from a shard's environment. */
    List<String> variables() {
        return values("--env").stream().filter(one -> !one.contains("=")).distinct().toList();
    }

    /** Returns those {@link #variables} that the scheduler must keep secret. */
    List<String> secrets() {
        return variables().stream().filter(ShardJob::isSecret).toList();
    }

    static boolean isSecret(String variable) {
        return SecretVariables.isSecret(variable, "any value");
    }
}
