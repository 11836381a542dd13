/* Datagrams. */
#include "network.h"

/* Later datagrams are lost, as when a paused node's buffer is full. */
#define INBOX_SIZE_MAX (1 << 20)

long udp_connect(struct socket *socket, struct endpoint to) {
  struct side peer = addresses_route(socket, to);
  long error = peer.host || addresses_is_for_all(socket->token.host, to.address) ? addresses_ensure_port(socket) : -ENETUNREACH;
  if (!error) {
    socket->peer = peer;
    socket->state = CONNECTED;
  }
  return error;
}

static long send_to(struct thread *thread, const struct socket *socket, const struct transfer *transfer, struct side to) {
  if (!to.host) {
    return -ENETUNREACH;
  }
  if (breakpoints_catch(thread, to.host)) {
    return BLOCKED;
  }
  struct packet *packet = links_new_packet(DATAGRAM, sockets_own_side(socket), to, transfer->size);
  packet->from.endpoint.address = addresses_source(socket, to.endpoint.address);
  if (!transfers_load(thread, transfer, 0, packet->bytes, packet->size)) {
    free(packet);
    return -EFAULT;
  }
  links_send(packet);
  return transfer->size;
}

long udp_write(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  struct endpoint to = socket->peer.endpoint;
  long result = socket->state == CONNECTED ? 0 : -EDESTADDRREQ;
  if (transfer->name && transfer->name_size) {
    result = addresses_load(thread, transfer->name, transfer->name_size, &to);
  }
  result = result ? result : transfer->size > DATAGRAM_SIZE_MAX ? -EMSGSIZE : addresses_ensure_port(socket);
  if (result || socket->error) {
    return result ? result : sockets_take_error(thread, socket);
  }
  if (!addresses_is_for_all(socket->token.host, to.address)) {
    return send_to(thread, socket, transfer, addresses_route(socket, to));
  }
  for (struct host *host = hosts; host < hosts + host_count && result != BLOCKED; host++) {
    result = send_to(thread, socket, transfer, (struct side){.host = host, .endpoint = to});
  }
  return result;
}

long udp_read(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  struct packet *packet = TAILQ_FIRST(&socket->inbox);
  if (socket->error) {
    return sockets_take_error(thread, socket);
  }
  if (!packet) {
    return socket->is_input_over ? 0 : sockets_await(thread, socket, POLLIN, transfer->flags);
  }
  size_t size = packet->size;
  if (!transfers_store(thread, transfer, 0, packet->bytes, MIN(size, transfer->size))) {
    return -EFAULT;
  }
  addresses_store(thread, socket, packet->from.endpoint, transfer->name, transfer->name_size_at);
  sockets_tell_flags(thread, transfer, size > transfer->size ? MSG_TRUNC : 0);
  if (!(transfer->flags & MSG_PEEK)) {
    TAILQ_REMOVE(&socket->inbox, packet, link);
    free(packet);
    socket->inbox_size -= size;
    tokens_take_input(thread, &socket->token, !TAILQ_EMPTY(&socket->inbox));
  }
  return transfer->flags & MSG_TRUNC ? size : MIN(size, transfer->size);
}

/* Between nodes, the refusal counts as lost, because it must not cross a partition. */
static void refuse(const struct packet *packet) {
  FOREACH (socket, sender, &packet->from.host->sockets) {
    if (sender->token.number == packet->from.socket && sender->state == CONNECTED && !links_pass_lab(packet)) {
      sender->error = ECONNREFUSED;
      tokens_show_input(&sender->token);
    }
  }
}

void udp_arrive(struct packet *packet) {
  struct socket *socket = addresses_find_receiver(packet);
  if (socket && socket->inbox_size < INBOX_SIZE_MAX) {
    sockets_receive(socket, packet);
    return;
  }
  if (!socket && !addresses_is_for_all(packet->to.host, packet->to.endpoint.address)) {
    refuse(packet);
  }
  free(packet);
}
