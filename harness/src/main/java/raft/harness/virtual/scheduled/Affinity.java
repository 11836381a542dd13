package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Keeps the lab's threads on the processor of their scheduler. They only take turns with it, and to
 * wake a thread on another processor costs more than most turns.
 */
final class Affinity {
    private static final int MASK_BYTES = 128;
    private static final MethodHandle GET = function("sched_getaffinity");
    private static final MethodHandle SET = function("sched_setaffinity");

    /** The processors that a bound thread had before. */
    private static final ThreadLocal<@Nullable MemorySegment> EARLIER = new ThreadLocal<>();

    private Affinity() {}

    @SuppressWarnings("restricted") // The lab starts Java with native access enabled.
    private static MethodHandle function(String name) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT,
                        ValueLayout.JAVA_INT,
                        ValueLayout.JAVA_LONG,
                        ValueLayout.ADDRESS));
    }

    /** Binds the current thread, unless it is bound already. */
    static void bind(int processor) {
        if (EARLIER.get() != null || processor < 0 || processor >= MASK_BYTES * Byte.SIZE) {
            return;
        }
        MemorySegment earlier = Arena.ofAuto().allocate(MASK_BYTES);
        EARLIER.set(earlier);
        if (call(GET, earlier)) {
            MemorySegment only = Arena.ofAuto().allocate(MASK_BYTES);
            only.set(
                    ValueLayout.JAVA_BYTE,
                    processor / Byte.SIZE,
                    (byte) (1 << (processor % Byte.SIZE)));
            var _ = call(SET, only);
        }
    }

    /** The next scheduler that this thread starts would inherit its processor. */
    static void release() {
        MemorySegment earlier = EARLIER.get();
        if (earlier != null) {
            var _ = call(SET, earlier);
            EARLIER.remove();
        }
    }

    /** A refusal only costs speed. */
    private static boolean call(MethodHandle function, MemorySegment mask) {
        try {
            return (int) function.invokeExact(0, mask.byteSize(), mask) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("the C library cannot be called", e);
        }
    }
}
