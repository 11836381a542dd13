/** The findings that a project keeps in Git, and which violations their acceptances cover. */
@NullMarked
package raft.harness.search.kept;

import org.jspecify.annotations.NullMarked;
