package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.VirtualTimeException;
import raft.harness.support.files.OutputFile;

import java.io.IOException;
import java.nio.file.Path;

/** The file that receives what a program under the scheduler logs. */
final class ProgramLog {
    private final @Nullable OutputFile output;
    private final boolean isTimed;

    /**
     * @param file null to drop the text
     * @param isTimed whether to record when each line was printed
     */
    ProgramLog(@Nullable Path file, boolean isTimed) {
        this.output = file == null ? null : OutputFile.of(file);
        this.isTimed = isTimed;
        try {
            if (output != null) {
                output.create();
            }
        } catch (IOException e) {
            throw new VirtualTimeException("cannot write " + e.getMessage(), e);
        }
    }

    void append(byte[] text, long utcNanos) {
        if (output != null) {
            output.append(text);
            if (isTimed) {
                output.stamp(utcNanos);
            }
        }
    }

    void close() {
        if (output != null) {
            output.close();
        }
    }
}
