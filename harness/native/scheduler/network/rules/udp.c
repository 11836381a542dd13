/* Datagrams. */
#include "rules.h"

/* Later datagrams are lost, as when a paused node's buffer is full. SO_RCVBUF sets another size. */
#define INBOX_SIZE_MAX (1 << 20)

/* Stores where datagrams for an address go. Those for all hosts have no host yet. */
static long route(struct socket *socket, struct endpoint to, struct side *side) {
  *side = addresses_route(socket, to);
  if (!addresses_is_for_all(socket->host, to.address)) {
    return side->host ? ports_ensure(socket) : -ENETUNREACH;
  }
  return IN_MULTICAST(to.address) || socket_option(socket, SOL_SOCKET, SO_BROADCAST) ? ports_ensure(socket) : -EACCES;
}

long udp_connect(struct socket *socket, struct endpoint to) {
  struct side peer;
  long error = route(socket, to, &peer);
  if (!error) {
    socket->peer = peer;
    socket->state = CONNECTED;
  }
  return error;
}

/* Begins the socket's draft. The source is 0 for the usual address. */
long udp_begin(struct socket *socket, struct endpoint to, uint32_t source) {
  struct side side;
  long error = source && !addresses_is_own(socket->host, source) ? -ENETUNREACH : route(socket, to, &side);
  if (!error) {
    socket->draft = links_new_packet(DATAGRAM, socket_own_side(socket), side, 0);
    socket->draft->from.endpoint.address = source ? source : addresses_source(socket, side.endpoint.address);
  }
  return error;
}

void udp_discard(struct socket *socket) {
  free(socket->draft);
  socket->draft = NULL;
}

long udp_add(struct socket *socket, const char *bytes, size_t size) {
  size_t before = socket->draft->size;
  if (before + size > DATAGRAM_SIZE_MAX) {
    return -EMSGSIZE;
  }
  socket->draft = reallocate(socket->draft, sizeof *socket->draft + before + size);
  memcpy(socket->draft->bytes + before, bytes, size);
  socket->draft->size += size;
  return 0;
}

static struct packet *copy_of(const struct packet *packet) {
  size_t size = sizeof *packet + packet->size;
  return memcpy(reallocate(NULL, size), packet, size);
}

/* Returns whether an option is on that is on by default. */
static bool is_still_on(const struct socket *socket, int name) {
  return !socket_find_option(socket, IPPROTO_IP, name) || socket_option(socket, IPPROTO_IP, name);
}

/* Sends the draft. */
void udp_send(struct socket *socket) {
  struct packet *packet = socket->draft;
  socket->draft = NULL;
  if (packet->to.host) {
    links_send(packet);
    return;
  }
  bool comes_back = !IN_MULTICAST(packet->to.endpoint.address) || is_still_on(socket, IP_MULTICAST_LOOP);
  for (struct host *host = hosts; host < hosts + host_count; host++) {
    packet->to.host = host;
    if (host != socket->host || comes_back) {
      links_send(copy_of(packet));
    }
  }
  free(packet);
}

/* Removes the first datagram from the inbox. */
void udp_take(struct socket *socket) {
  struct packet *packet = TAILQ_FIRST(&socket->inbox);
  TAILQ_REMOVE(&socket->inbox, packet, link);
  socket->inbox_size -= packet->size;
  free(packet);
  socket_show_rest(socket, !TAILQ_EMPTY(&socket->inbox));
}

bool udp_wants_errors(const struct socket *socket) {
  return socket_option(socket, IPPROTO_IP, IP_RECVERR) || socket_option(socket, IPPROTO_IPV6, IPV6_RECVERR);
}

/* Between nodes, the refusal counts as lost, because it must not cross a partition. */
static void refuse(const struct packet *packet) {
  struct socket *sender = links_pass_lab(packet) ? NULL : socket_find(packet->from);
  if (sender && (sender->state == CONNECTED || udp_wants_errors(sender))) {
    sender->error = ECONNREFUSED;
    socket_show(sender, SIGN_STATE);
    socket_show(sender, SIGN_INPUT);
  }
}

static void offer(struct socket *socket, struct packet *packet) {
  int set_size = socket_option(socket, SOL_SOCKET, SO_RCVBUF);
  if (socket->inbox_size < (set_size ? (size_t)set_size : INBOX_SIZE_MAX)) {
    socket_receive(socket, packet);
  } else {
    free(packet);
  }
}

static bool has_member(const struct host *host, uint32_t group) {
  FOREACH (socket, socket, sockets_of(host)) {
    if (socket_option(socket, GROUP_LEVEL, group)) {
      return true;
    }
  }
  return false;
}

static bool hears(const struct socket *socket, uint32_t address) {
  if (!IN_MULTICAST(address) || socket_option(socket, GROUP_LEVEL, address)) {
    return true;
  }
  return is_still_on(socket, IP_MULTICAST_ALL) && has_member(socket->host, address);
}

static void offer_to_all(const struct packet *packet) {
  FOREACH (socket, socket, sockets_of(packet->to.host)) {
    if (ports_fit(socket, packet) && hears(socket, packet->to.endpoint.address)) {
      offer(socket, copy_of(packet));
    }
  }
}

static void offer_to_one(struct packet *packet) {
  struct socket *socket = ports_find_receiver(packet);
  if (socket) {
    offer(socket, packet);
  } else {
    refuse(packet);
    free(packet);
  }
}

void udp_arrive(struct packet *packet) {
  if (links_is_dead(packet->to.host, packet->from.host)) {
    free(packet);
  } else if (addresses_is_for_all(packet->to.host, packet->to.endpoint.address)) {
    offer_to_all(packet);
    free(packet);
  } else {
    offer_to_one(packet);
  }
}
