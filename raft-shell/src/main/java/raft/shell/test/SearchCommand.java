package raft.shell.test;

import picocli.CommandLine.Command;

import raft.shell.subject.ProjectFile;

/** {@code ./raft search}, which is {@code sim run} with all options of the project's file. */
@Command(
        name = "search",
        preprocessor = ProjectFile.class,
        mixinStandardHelpOptions = true,
        description = "Search many runs for bugs, and shrink those that fail",
        footer = {
            "Examples:",
            "  ./raft search --budget 10m",
            "  ./raft search --bin ./my-node",
            "  ./raft search --run './my-node {index}' --port '800{index}' --client c.py",
            "  ./raft search --compose compose.yml --client client.py",
            "  ./raft search --system etcd",
            "  ./raft search --count 1000000 --on swarm     all machines of a Docker Swarm"
        })
public final class SearchCommand extends SimRunCommand {
    @Override
    public boolean takes(String option) {
        return true;
    }

    @Override
    public boolean knows(String option) {
        return true;
    }
}
