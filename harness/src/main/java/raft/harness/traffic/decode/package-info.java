/**
 * Turns the bytes that nodes send to each other into messages, whatever their encoding. It knows
 * nothing about Raft, and never runs code from the data. Start reading at {@link
 * raft.harness.traffic.decode.Decoders}.
 */
@NullMarked
package raft.harness.traffic.decode;

import org.jspecify.annotations.NullMarked;
