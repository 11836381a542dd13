package raft.harness.search.engine;

import raft.harness.run.Interruptible;
import raft.harness.search.Deadline;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The build of a search's images, which only an interrupt can end at the deadline. */
@FunctionalInterface
interface ImageBuild {

    void run() throws IOException;

    static void run(ImageBuild build, Deadline deadline) throws IOException {
        var building = new Interruptible();
        var alarm =
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(
                                true, (long) (1e3 * deadline.secondsLeft()), TimeUnit.MILLISECONDS);
        try (var _ = building.enter()) {
            var _ = alarm.thenRun(building::interrupt);
            build.run();
        } catch (IOException e) {
            throw deadline.hasPassed()
                    ? new IOException(
                            "the images were not ready by the deadline; raise --deadline", e)
                    : e;
        } finally {
            alarm.cancel(false);
        }
    }
}
