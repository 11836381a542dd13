/** What differs between the operating systems on which the lab itself runs. */
@NullMarked
package raft.harness.support.os;

import org.jspecify.annotations.NullMarked;
