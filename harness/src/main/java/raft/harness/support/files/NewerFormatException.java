package raft.harness.support.files;

import java.io.Serial;
import java.nio.file.Path;

/** A later version of the lab wrote a file, and this version could misread it. */
public final class NewerFormatException extends RuntimeException {
    @Serial private static final long serialVersionUID = 1L;

    NewerFormatException(Path file, long found, int known) {
        super(
                "%s has format version %d, but this lab reads only versions up to %d; use a newer version of the lab"
                        .formatted(file, found, known));
    }
}
