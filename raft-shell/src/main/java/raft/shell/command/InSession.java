package raft.shell.command;

import raft.shell.live.Session;

/** A command that receives the shell's {@link Session} before it runs. */
public interface InSession {
    void enter(Session session);
}
