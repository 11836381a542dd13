package raft.harness.sim;

import org.jspecify.annotations.Nullable;

import raft.harness.files.ShellWords;

/**
 * The options that select the nodes of a simulated run. If both are null, the nodes are ours.
 *
 * @param bin the value of {@code --bin}
 * @param bug the value of {@code --bug}
 */
public record NodeChoice(@Nullable String bin, @Nullable String bug) {
    /** Returns the options for a command line, each after a space. */
    public String words() {
        return (bug == null ? "" : " --bug " + ShellWords.quoted(bug))
                + (bin == null ? "" : " --bin " + ShellWords.quoted(bin));
    }
}
