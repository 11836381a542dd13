package raft.shell.test;

import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A search that a scheduler runs in shards.
 *
 * @param command for example "sim run"
 * @param options each is one word, such as "--budget=4h"; secret variables lose their values
 */
record ShardJob(String command, List<String> options, int shardCount) {
    ShardJob {
        options = SecretVariables.withoutValues(options);
    }

    /** Returns a name for the job. */
    String name() {
        return command.replace(' ', '-');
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

    /**
     * Returns the manifest of a Kubernetes job.
     *
     * @param inPod the arguments of {@code ./raft} in each pod
     */
    String forKubernetes(String image, List<String> inPod) throws IOException {
        List<String> shown = SecretVariables.withoutValues(inPod);
        return new JobTemplate("kubernetes.yml")
                .with("COMMAND", command)
                .with("OPTIONS", arguments())
                .with("NAME", name())
                .with("SHARDS", Integer.toString(shardCount))
                .with("IMAGE", image)
                .with("ARGUMENTS", JsonMapper.shared().writeValueAsString(shown))
                .text();
    }
}
