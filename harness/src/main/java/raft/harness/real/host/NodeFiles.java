package raft.harness.real.host;

import java.io.IOException;
import java.util.List;

/** The files of one node. */
public interface NodeFiles {
    /** Runs harness/native/damage on them, with these first four arguments. */
    Shell.Answer change(List<String> arguments) throws IOException;
}
