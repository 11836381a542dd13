package raft.client;

import raft.base.Bytes;

/**
 * A request together with its id.
 *
 * @param id chosen by the client, 64 bits; unique among its unanswered requests on this connection.
 *     0 is not allowed: it stands for the connection itself
 * @param command the request's bytes as they arrived, see {@link ClientCodec#encodeCommand}. For a
 *     write, the leader appends them to its log
 */
public record Call(long id, Request request, Bytes command) {}
