package raft.shell.command;

import raft.harness.judge.CommandRecord;

/**
 * A command whose exit status is a verdict. If it fails, a violation that it has seen still stands.
 */
public interface HasVerdict {

    CommandRecord record();
}
