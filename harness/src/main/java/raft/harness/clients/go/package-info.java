/** Compiles the user's Go code together with files of the lab, and changes none of the user's. */
@NullMarked
package raft.harness.clients.go;

import org.jspecify.annotations.NullMarked;
