package raft.shell.command;

import raft.shell.live.Session;

/** A command that receives its session before it runs. */
public interface InSession {
    void enter(Session session);
}
