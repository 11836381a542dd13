package raft.harness.real.host;

import raft.harness.real.launcher.Launcher;

/**
 * What the lab can reach inside a node.
 *
 * @param hasLibrary whether the process runs with harness/native/disk.c, as our own node does
 * @param dataFolder where {@link NodeHost#shell} sees the files of such a node, or of a small
 *     volume
 * @param logFiles a shell pattern for the files of the Raft log, or "" if unknown
 * @param hasSmallVolume whether the folder is small enough to fill it with real data
 */
public record Instruments(
        boolean hasLibrary,
        String dataFolder,
        String logFiles,
        boolean hasSmallVolume,
        Tool<Launcher> launcher,
        Tool<NodeFiles> files,
        Tool<PowerSwitch> power) {}
