package raft.harness.workload;

import raft.checker.history.Value;

/** An operation that the workload chose for a client. {@code f} is its name, such as "read". */
public record Operation(String f, Value key, Value value) {}
