package raft.harness.real.netns;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/**
 * Where the nodes of a cluster work.
 *
 * @param folder the folder in which they start
 * @param data a further folder in which they keep files, or null
 * @param limitBytes how much each node may write, or null for a share of the machine's memory
 * @param ids the user and group that the nodes see themselves as, or "" for the true ones
 */
public record Workplace(Path folder, @Nullable Path data, @Nullable Long limitBytes, String ids) {}
