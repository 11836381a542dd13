/* Which socket may have a port of its host, and which gets a packet for it. */
#include "rules.h"

#define TEMPORARY_PORT_COUNT (UINT16_MAX + 1 - TEMPORARY_PORT_MIN)
#define TIME_WAIT_SPAN (60 * SECOND)
/* A host forgets the oldest connections in TIME_WAIT if it has more than this. */
#define REMAINS_MAX 1024

/* What decides whether two sockets can share a port. */
struct claim {
  int type;
  struct endpoint endpoint;
  bool takes_four;
  bool takes_six;
  bool reuses_address;
  bool reuses_port;
};

/* A connection in TIME_WAIT. */
struct remains {
  struct claim claim;
  uint32_t socket;
  int64_t until;
};

static struct {
  struct remains ring[REMAINS_MAX];
  size_t count;
} time_wait[HOSTS_MAX];

static struct claim claim_of(const struct socket *socket, struct endpoint endpoint) {
  return (struct claim){
      .type = socket->type,
      .endpoint = endpoint,
      .takes_four = !socket_option(socket, IPPROTO_IPV6, IPV6_V6ONLY),
      .takes_six = socket->family == AF_INET6,
      .reuses_address = socket_option(socket, SOL_SOCKET, SO_REUSEADDR) && socket->state != LISTENING,
      .reuses_port = socket_option(socket, SOL_SOCKET, SO_REUSEPORT),
  };
}

/* Returns whether a socket with this claim gets the packets for that address. */
static bool covers(struct claim claim, uint32_t address) {
  if (claim.endpoint.address != INADDR_ANY) {
    return claim.endpoint.address == address;
  }
  return address == LOOPBACK6 ? claim.takes_six : claim.takes_four;
}

static bool clash(struct claim one, struct claim other) {
  if ((one.reuses_port && other.reuses_port) || (one.reuses_address && other.reuses_address)) {
    return false;
  }
  uint32_t samples[] = {one.endpoint.address, other.endpoint.address, LOOPBACK6};
  for (size_t index = 0; index < COUNT_OF(samples); index++) {
    if (covers(one, samples[index]) && covers(other, samples[index])) {
      return true;
    }
  }
  return false;
}

static struct remains *remains_of(const struct host *host, size_t *count) {
  *count = MIN(time_wait[host - hosts].count, REMAINS_MAX);
  return time_wait[host - hosts].ring;
}

static bool is_taken(const struct socket *socket, struct endpoint wanted, bool may_share) {
  struct claim own = claim_of(socket, wanted);
  FOREACH (socket, other, sockets_of(socket->host)) {
    bool is_rival = other != socket && other->type == socket->type && other->local.port == wanted.port;
    if (is_rival && (!may_share || clash(own, claim_of(other, other->local)))) {
      return true;
    }
  }
  size_t count;
  const struct remains *all = remains_of(socket->host, &count);
  for (const struct remains *one = all; one < all + count; one++) {
    bool is_rival = one->until > now && one->claim.type == socket->type && one->claim.endpoint.port == wanted.port;
    if (is_rival && (!may_share || clash(own, one->claim))) {
      return true;
    }
  }
  return false;
}

/* One count serves all hosts, so that the answer to a datagram from 127.0.0.1 finds its host. Returns 0 if no port is free. */
static uint16_t choose_port(const struct socket *socket) {
  static unsigned stream_count;
  static unsigned datagram_count;
  unsigned *count = socket->type == SOCK_STREAM ? &stream_count : &datagram_count;
  for (int tries = 0; tries < TEMPORARY_PORT_COUNT; tries++) {
    uint16_t port = TEMPORARY_PORT_MIN + (*count)++ % TEMPORARY_PORT_COUNT;
    if (!is_taken(socket, (struct endpoint){.port = port}, false)) {
      return port;
    }
  }
  return 0;
}

long ports_bind(struct socket *socket, struct endpoint wanted) {
  bool may_be_foreign = socket_option(socket, IPPROTO_IP, IP_FREEBIND) || addresses_is_for_all(socket->host, wanted.address);
  if (wanted.address && !addresses_is_own(socket->host, wanted.address) && !may_be_foreign) {
    return -EADDRNOTAVAIL;
  }
  if (wanted.port && is_taken(socket, wanted, true)) {
    return -EADDRINUSE;
  }
  wanted.port = wanted.port ? wanted.port : choose_port(socket);
  if (!wanted.port) {
    return -EADDRINUSE;
  }
  socket->local = wanted;
  if (socket->type == SOCK_DGRAM) {
    addresses_announce(socket, true);
  }
  return 0;
}

long ports_ensure(struct socket *socket) {
  return socket->local.port ? 0 : ports_bind(socket, socket->local);
}

/* SO_REUSEADDR lets two sockets bind a port, but only one listen. */
long ports_prepare_listening(struct socket *socket) {
  return socket->local.port && is_taken(socket, socket->local, true) ? -EADDRINUSE : ports_ensure(socket);
}

/* Keeps the port of a closed connection for a minute. The temporary ports of callers would only fill the ring. */
void ports_begin_time_wait(const struct socket *socket) {
  if (socket->is_accepted || socket->local.port < TEMPORARY_PORT_MIN) {
    size_t slot = time_wait[socket->host - hosts].count++ % REMAINS_MAX;
    time_wait[socket->host - hosts].ring[slot] = (struct remains){claim_of(socket, socket->local), socket->number, now + TIME_WAIT_SPAN};
  }
}

void ports_end_time_wait(struct side closed) {
  size_t count;
  struct remains *all = remains_of(closed.host, &count);
  for (struct remains *one = all; one < all + count; one++) {
    one->until = one->socket == closed.socket ? 0 : one->until;
  }
}

void ports_lose_power(const struct host *host) {
  time_wait[host - hosts].count = 0;
}

/* Returns how well a socket fits a datagram or a SYN; 0 if not at all. */
int ports_fit(const struct socket *socket, const struct packet *packet) {
  struct endpoint to = packet->to.endpoint;
  if (socket->local.port != to.port || (packet->type == DATAGRAM ? socket->type != SOCK_DGRAM : socket->state != LISTENING)) {
    return 0;
  }
  if (socket->state == CONNECTED) {
    return socket->peer.endpoint.port == packet->from.endpoint.port ? 4 : 0;
  }
  if (covers(claim_of(socket, socket->local), to.address)) {
    return socket->local.address ? 3 : 2;
  }
  /* The host's own address also leads to its loopback ports. */
  return to.address == packet->to.host->address && addresses_is_loopback(socket->local.address);
}

/* Returns the socket that gets a datagram or a SYN, or null. With SO_REUSEPORT, the sender's port chooses among equals. */
struct socket *ports_find_receiver(const struct packet *packet) {
  struct socket *best = NULL;
  int best_fit = 1;
  unsigned equal_count = 0;
  uint64_t hash = packet->from.endpoint.port;
  FOREACH (socket, socket, sockets_of(packet->to.host)) {
    int fit = ports_fit(socket, packet);
    if (fit >= best_fit) {
      equal_count = fit > best_fit ? 1 : equal_count + 1;
      best_fit = fit;
      best = !socket_option(socket, SOL_SOCKET, SO_REUSEPORT) || random_next(&hash) % equal_count == 0 ? socket : best;
    }
  }
  return best;
}
