/** The client kit for Java. Start with {@link raftlab.RaftLab}; docs/clients.md is the manual. */
@NullMarked
package raftlab;

import org.jspecify.annotations.NullMarked;
