package raft.harness.plan;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.ShellWords;

import java.nio.file.Path;
import java.util.Objects;

/**
 * The implementation that the nodes of a simulated run use: the user's program, or our node with a
 * planted bug. If both options are null, it is our correct node.
 *
 * @param bin the value of {@code --bin}
 * @param bug the value of {@code --bug}
 */
public record NodeImplementation(@Nullable String bin, @Nullable String bug) {
    /** Returns whether both select the same nodes, as "./my-raft" and "my-raft" do. */
    public boolean isSame(NodeImplementation other) {
        return Objects.equals(bug, other.bug) && Objects.equals(whole(bin), whole(other.bin));
    }

    private static @Nullable Path whole(@Nullable String bin) {
        return bin == null ? null : Path.of(bin).toAbsolutePath().normalize();
    }

    /** Returns the options for a command line, each after a space. */
    public String words() {
        return (bug == null ? "" : " --bug " + ShellWords.quoted(bug))
                + (bin == null ? "" : " --bin " + ShellWords.quoted(bin));
    }
}
