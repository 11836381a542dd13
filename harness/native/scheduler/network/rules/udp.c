/* Datagrams. */
#include "rules.h"

/* Later datagrams are lost, as when a paused node's buffer is full. */
#define INBOX_SIZE_MAX (1 << 20)

long udp_connect(struct socket *socket, struct endpoint to) {
  struct side peer = addresses_route(socket, to);
  long error = peer.host || addresses_is_for_all(socket->host, to.address) ? addresses_ensure_port(socket) : -ENETUNREACH;
  if (!error) {
    socket->peer = peer;
    socket->state = CONNECTED;
  }
  return error;
}

void udp_send(const struct socket *socket, struct side to, const char *bytes, size_t size) {
  struct packet *packet = links_new_packet(DATAGRAM, socket_own_side(socket), to, size);
  packet->from.endpoint.address = addresses_source(socket, to.endpoint.address);
  memcpy(packet->bytes, bytes, size);
  links_send(packet);
}

/* Removes the first datagram from the inbox. */
void udp_take(struct socket *socket) {
  struct packet *packet = TAILQ_FIRST(&socket->inbox);
  TAILQ_REMOVE(&socket->inbox, packet, link);
  socket->inbox_size -= packet->size;
  free(packet);
  socket_show_rest(socket, !TAILQ_EMPTY(&socket->inbox));
}

/* Between nodes, the refusal counts as lost, because it must not cross a partition. */
static void refuse(const struct packet *packet) {
  FOREACH (socket, sender, sockets_of(packet->from.host)) {
    if (sender->number == packet->from.socket && sender->state == CONNECTED && !links_pass_lab(packet)) {
      sender->error = ECONNREFUSED;
      socket_show(sender, SIGN_INPUT);
    }
  }
}

void udp_arrive(struct packet *packet) {
  struct socket *socket = addresses_find_receiver(packet);
  if (socket && socket->inbox_size < INBOX_SIZE_MAX) {
    socket_receive(socket, packet);
    return;
  }
  if (!socket && !addresses_is_for_all(packet->to.host, packet->to.endpoint.address)) {
    refuse(packet);
  }
  free(packet);
}
