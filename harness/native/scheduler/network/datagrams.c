/* The calls that read and write with UDP. */
#include "network.h"

static long send_to(struct thread *thread, const struct socket *socket, const struct transfer *transfer, struct side to) {
  static char bytes[DATAGRAM_SIZE_MAX];
  if (!to.host) {
    return -ENETUNREACH;
  }
  if (breakpoints_catch_send(thread, to.host)) {
    return BLOCKED;
  }
  if (!transfers_load(thread, transfer, 0, bytes, transfer->size)) {
    return -EFAULT;
  }
  udp_send(socket, to, bytes, transfer->size);
  return transfer->size;
}

long datagrams_write(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  struct endpoint to = socket->peer.endpoint;
  long result = socket->state == CONNECTED ? 0 : -EDESTADDRREQ;
  if (transfer->name && transfer->name_size) {
    result = names_load(thread, transfer->name, transfer->name_size, &to);
  }
  result = result ? result : transfer->size > DATAGRAM_SIZE_MAX ? -EMSGSIZE : addresses_ensure_port(socket);
  if (result || socket->error) {
    return result ? result : socket_take_error(socket);
  }
  if (!addresses_is_for_all(socket->host, to.address)) {
    return send_to(thread, socket, transfer, addresses_route(socket, to));
  }
  for (struct host *host = hosts; host < hosts + host_count && result != BLOCKED; host++) {
    result = send_to(thread, socket, transfer, (struct side){.host = host, .endpoint = to});
  }
  return result;
}

long datagrams_read(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  struct packet *packet = TAILQ_FIRST(&socket->inbox);
  if (socket->error) {
    return socket_take_error(socket);
  }
  if (!packet) {
    return socket->is_input_over ? 0 : sockets_await(thread, socket, POLLIN, transfer->flags);
  }
  size_t size = packet->size;
  if (!transfers_store(thread, transfer, 0, packet->bytes, MIN(size, transfer->size))) {
    return -EFAULT;
  }
  names_store(thread, socket, packet->from.endpoint, transfer->name, transfer->name_size_at);
  sockets_tell_flags(thread, transfer, size > transfer->size ? MSG_TRUNC : 0);
  if (!(transfer->flags & MSG_PEEK)) {
    udp_take(socket);
  }
  return transfer->flags & MSG_TRUNC ? size : MIN(size, transfer->size);
}
