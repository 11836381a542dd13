package raft.harness.real.netns;

import java.nio.file.Path;

/**
 * A folder in which each node sees the user's files, and keeps its own changes.
 *
 * @param folder a path without links
 */
record Layer(Path folder, Use use) {
    /** What nodes keep in a folder. */
    enum Use {
        /** Their state. Disk faults damage it, and the run's folder keeps a copy. */
        STATE,
        /** Perhaps their state. Disk faults damage it. */
        TEMPORARY,
        /** The caches and settings of their tools. */
        OTHER
    }
}
