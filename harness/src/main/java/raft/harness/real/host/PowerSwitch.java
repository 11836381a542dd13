package raft.harness.real.host;

import java.io.IOException;

/** The power of the filesystems that hold one node's files. */
public interface PowerSwitch {
    /**
     * For ext4: a long time between commits, and no flush for a rename, so that only the node's own
     * syncs save data.
     */
    String MOUNT_OPTIONS = "noatime,commit=3600,noauto_da_alloc,noinit_itable";

    /** Writes all their data to the disk. */
    void flush() throws IOException;

    /** May wait a moment, until the running node has much to lose. */
    default void awaitWeakMoment() {}

    /** Shuts them down without a flush. The node must be paused. */
    void cut() throws IOException;

    /**
     * Mounts them again after the node has ended. Returns whether a file that was written just
     * before the cut is lost.
     */
    boolean restore() throws IOException;

    /** Says what the last {@link #restore} has shown, after the name of the node. */
    default String evidence() {
        return "has lost a file that was written without a sync just before";
    }
}
