package raft.shell.command;

import java.util.Locale;

/** Format of a command's output: tables for people, JSON for programs. */
public enum OutputForm {
    TEXT,
    JSON;

    /** Returns the name as it is written on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
