package raft.harness.clients.program;

import raft.harness.support.os.OperatingSystem;
import raft.harness.support.os.Signal;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Sends signals to processes. Java itself can neither freeze a process nor reach a process group.
 */
public final class Signals {
    @SuppressWarnings("restricted") // The lab starts Java with native access enabled.
    private static final MethodHandle C_KILL =
            Linker.nativeLinker()
                    .downcallHandle(
                            Linker.nativeLinker().defaultLookup().findOrThrow("kill"),
                            FunctionDescriptor.of(
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT));

    private Signals() {}

    /** Sends a signal to a process and its group. Returns false if the process is gone. */
    static boolean sendToGroup(long leader, Signal signal) {
        // A process that has just started may not have a group of its own yet.
        return send(-leader, signal) || send(leader, signal);
    }

    /**
     * Sends a signal to a process, or to a group if {@code pid} is negative. Returns false if there
     * is no such process or group.
     */
    public static boolean send(long pid, Signal signal) {
        if (pid == 0 || pid == -1 || pid == 1) {
            throw new IllegalArgumentException("no process of the lab has the number " + pid);
        }
        try {
            return (int) C_KILL.invokeExact((int) pid, OperatingSystem.current().number(signal))
                    == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("kill(2) cannot be called", e);
        }
    }
}
