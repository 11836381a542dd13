package raft.client;

import raft.base.Bytes;

/**
 * A request together with its id.
 *
 * @param id chosen by the client, 64 bits; unique among its unanswered requests on this connection.
 *     0 is reserved for replies that are about the whole connection
 * @param command the request's bytes as they arrived, see {@link ClientCodec#encodeCommand}. For a
 *     write, the leader appends them to its log
 */
public record Call(long id, Request request, Bytes command) {}
