package raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import raft.client.Request.Admin;
import raft.client.Result;

import java.nio.file.Path;

/**
 * Checks that the event loop leaves the syncing of files to the storage thread. Flight Recorder
 * records the whole process, so no other test may run at the same time.
 */
@Tag("cluster")
@Timeout(120)
@Isolated
@Tag("slow")
final class EventLoopFilesTest {
    @TempDir private Path folder;

    @Test
    void theEventLoopSyncsNoFileWhenAMemberIsRemoved() throws Exception {
        Path events = folder.resolve("events.jfr");
        try (TestCluster cluster = TestCluster.start(folder, 3);
                Recording recording = new Recording()) {
            String leaving = cluster.anyBut(cluster.awaitLeader());
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            assertThat(cluster.call(new Admin.Remove(leaving))).isEqualTo(new Result.Done());
            cluster.await(
                    "state REMOVED on " + leaving,
                    () -> cluster.status(leaving).standing() == Status.Standing.REMOVED);
            recording.stop();
            recording.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events))
                .extracting(event -> event.getThread().getJavaName())
                .contains("storage")
                .doesNotContain("loop");
    }
}
