package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.VirtualTimeException;
import raft.harness.support.files.OutputTimes;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file that receives what a program under the scheduler logs. */
final class ProgramLog {
    private final @Nullable OutputTimes times;
    private OutputStream out = OutputStream.nullOutputStream();
    private long bytes;

    /**
     * @param file null to drop the text
     * @param times null if nobody asks when a line was printed
     */
    ProgramLog(@Nullable Path file, @Nullable OutputTimes times) {
        this.times = times;
        if (file != null) {
            try {
                out = new FileOutputStream(file.toFile(), true);
                bytes = Files.size(file);
            } catch (IOException e) {
                throw new VirtualTimeException("cannot write " + e.getMessage(), e);
            }
        }
    }

    void append(byte[] text, long utcNanos) {
        try {
            out.write(text);
        } catch (IOException e) {
            return; // A full disk must not stop the run; the writer of the history reports it.
        }
        bytes += text.length;
        if (times != null) {
            times.note(bytes, utcNanos);
        }
    }

    void close() {
        try {
            out.close();
        } catch (IOException e) {
            // Nothing is buffered, so nothing is lost.
        }
    }
}
