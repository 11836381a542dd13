/**
 * Benchmarks of our node (compared with etcd), the checker, the simulation and the commands that
 * read recorded runs.
 *
 * <p>Must not depend on Docker or on Raft's internals. Start reading at {@link
 * raft.shell.bench.NodeBench}. Only {@link raft.shell.bench.EtcdTarget} uses gRPC. gRPC is not on
 * the class path of {@code ./raft}, so {@link raft.shell.bench.LoadGenerator} sends the requests
 * from a separate process.
 */
@NullMarked
package raft.shell.bench;

import org.jspecify.annotations.NullMarked;
