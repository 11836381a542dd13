package raft.harness.clients.program;

import raft.harness.cluster.Timeline;
import raft.harness.support.files.OutputPipe;
import raft.harness.support.os.Signal;

import java.io.IOException;
import java.nio.file.Path;

/** Where the processes of client programs run: on this machine, or under the scheduler. */
public interface ClientHost {
    ClientHost MACHINE =
            new ClientHost() {
                @Override
                public Timeline timeline() {
                    return Timeline.real();
                }

                @Override
                public Process start(ProcessBuilder command, String node, Path folder)
                        throws IOException {
                    return OutputPipe.start(
                            command, piped -> ProcessGuard.LAB.start(piped, node, folder));
                }

                @Override
                public Process startBriefly(ProcessBuilder command) throws IOException {
                    return command.start();
                }

                @Override
                public boolean signal(Process process, Signal signal) {
                    return Signals.sendToGroup(process.pid(), signal);
                }
            };

    Timeline timeline();

    /** Starts a process that cannot outlive the lab. Its standard error must go to a file. */
    Process start(ProcessBuilder command, String node, Path folder) throws IOException;

    /** Starts a process that ends by itself. */
    Process startBriefly(ProcessBuilder command) throws IOException;

    /** Signals a process of {@link #start} and its children. Returns whether that worked. */
    boolean signal(Process process, Signal signal);
}
