/* The calls that read and write with UDP. */
#include "network.h"

static long begin(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  struct endpoint to = socket->peer.endpoint;
  long error = socket->state == CONNECTED ? 0 : -EDESTADDRREQ;
  if (transfer->name && transfer->name_size) {
    error = names_load_peer(thread, socket, transfer->name, transfer->name_size, &to);
    error = error || to.port ? error : -EINVAL;
  }
  return error ? error : udp_begin(socket, to, controls_load_source(thread, transfer));
}

static bool meets_breakpoint(struct thread *thread, const struct packet *packet) {
  for (const struct host *host = hosts; host < hosts + host_count; host++) {
    if ((!packet->to.host || packet->to.host == host) && breakpoints_catch_send(thread, host)) {
      return true;
    }
  }
  return false;
}

static long add(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  static char bytes[DATAGRAM_SIZE_MAX];
  if (transfer->size > sizeof bytes) {
    return -EMSGSIZE;
  }
  if (socket->error || socket->is_output_over) {
    return socket->error ? socket_take_error(socket) : -EPIPE;
  }
  return transfers_load(thread, transfer, 0, bytes, transfer->size) ? udp_add(socket, bytes, transfer->size) : -EFAULT;
}

long datagrams_write(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  long error = socket->draft ? 0 : begin(thread, socket, transfer);
  if (!error && meets_breakpoint(thread, socket->draft)) {
    return BLOCKED;
  }
  error = error ? error : add(thread, socket, transfer);
  if (error) {
    udp_discard(socket);
    return error;
  }
  if (!(transfer->flags & MSG_MORE)) {
    udp_send(socket);
  }
  return transfer->size;
}

long datagrams_read(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  struct packet *packet = TAILQ_FIRST(&socket->inbox);
  if (socket->error) {
    return socket_take_error(socket);
  }
  if (!packet) {
    return socket->is_input_over && waits_may_block(thread, transfer->flags) ? 0 : sockets_await(thread, socket, POLLIN, transfer->flags);
  }
  size_t size = packet->size;
  if (!transfers_store(thread, transfer, 0, packet->bytes, MIN(size, transfer->size))) {
    return -EFAULT;
  }
  names_store(thread, socket, packet->from.endpoint, transfer->name, transfer->name_size_at);
  controls_store(thread, socket, transfer, packet);
  if (!(transfer->flags & MSG_PEEK)) {
    breakpoints_see_read(thread, packet->from.host, packet->carried, true);
    udp_take(socket);
  }
  return transfer->flags & MSG_TRUNC ? size : MIN(size, transfer->size);
}
