package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/**
 * How the scheduler starts a program on a host.
 *
 * @param log receives its standard error, or null
 */
record Launch(
        List<String> words,
        SortedMap<String, String> variables,
        String folder,
        @Nullable Path log) {}
