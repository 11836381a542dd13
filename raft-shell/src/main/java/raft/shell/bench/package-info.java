/**
 * Benchmarks of our node (compared with etcd), the checker, the simulation and the commands that
 * read recorded runs.
 *
 * <p>Must not depend on Docker or on Raft's internals. Start reading at {@link
 * raft.shell.bench.NodeBench}. Only {@link raft.shell.bench.EtcdTarget} uses gRPC. gRPC is not on
 * the launcher's class path, so the load generator runs in its own process.
 */
@NullMarked
package raft.shell.bench;

import org.jspecify.annotations.NullMarked;
