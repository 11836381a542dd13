package raft.harness.support.os;

/** The signals that the lab sends. Their numbers depend on the {@link OperatingSystem}. */
public enum Signal {
    KILL,
    TERM,
    QUIT,
    STOP,
    CONT
}
