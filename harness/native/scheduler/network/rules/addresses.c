/* Ports and routes. As with --run in real time, 127.0.0.1 also leads to the ports of other hosts, unless several have the same port. */
#include "rules.h"

#define TEMPORARY_PORT_MIN 61000
#define TEMPORARY_PORT_COUNT (UINT16_MAX + 1 - TEMPORARY_PORT_MIN)
#define SUBNET_BROADCAST 0xff

/* A port that a host has served. A dead node keeps it, so that the refusal comes over its link. */
struct service {
  TAILQ_ENTRY(service) link;
  struct host *host;
  int type;
  struct endpoint endpoint;
};

static TAILQ_HEAD(service_list, service) services = TAILQ_HEAD_INITIALIZER(services);
static port_observer *tell_port;

void addresses_begin(port_observer *observer) {
  tell_port = observer;
}

static bool is_loopback(uint32_t address) {
  return address >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET || address == LOOPBACK6;
}

static bool is_temporary(uint16_t port) {
  return port >= TEMPORARY_PORT_MIN;
}

/* Returns whether a socket that is bound to this address gets the packets for that one. */
static bool covers(const struct socket *socket, uint32_t bound, uint32_t address) {
  if (bound != INADDR_ANY) {
    return bound == address;
  }
  return address == LOOPBACK6 ? socket->family == AF_INET6 : !socket_option(socket, IPPROTO_IPV6, IPV6_V6ONLY);
}

static bool both_have(const struct socket *one, const struct socket *other, int option) {
  return socket_option(one, SOL_SOCKET, option) && socket_option(other, SOL_SOCKET, option);
}

static bool clashes(const struct socket *socket, uint32_t address, const struct socket *other) {
  if (other->is_accepted || both_have(socket, other, SO_REUSEPORT) ||
      (other->state != LISTENING && both_have(socket, other, SO_REUSEADDR))) {
    return false;
  }
  uint32_t samples[] = {address, other->local.address, LOOPBACK6};
  for (size_t index = 0; index < COUNT_OF(samples); index++) {
    if (covers(socket, address, samples[index]) && covers(other, other->local.address, samples[index])) {
      return true;
    }
  }
  return false;
}

static bool is_taken(const struct socket *socket, struct endpoint wanted, bool may_share) {
  FOREACH (socket, other, sockets_of(socket->host)) {
    if (other->type == socket->type && other->local.port == wanted.port && (!may_share || clashes(socket, wanted.address, other))) {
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

bool addresses_is_for_all(const struct host *host, uint32_t address) {
  return IN_MULTICAST(address) || address == INADDR_BROADCAST || address == (host->address | SUBNET_BROADCAST);
}

long addresses_bind(struct socket *socket, struct endpoint wanted) {
  const struct host *host = socket->host;
  if (wanted.address && !is_loopback(wanted.address) && wanted.address != host->address && !addresses_is_for_all(host, wanted.address)) {
    return -EADDRNOTAVAIL;
  }
  wanted.port = wanted.port ? wanted.port : choose_port(socket);
  if (!wanted.port || is_taken(socket, wanted, true)) {
    return -EADDRINUSE;
  }
  socket->local = wanted;
  if (socket->type == SOCK_DGRAM) {
    addresses_announce(socket, true);
  }
  return 0;
}

long addresses_ensure_port(struct socket *socket) {
  return socket->local.port ? 0 : addresses_bind(socket, socket->local);
}

/* Notes that a socket begins or ends to take packets from anybody. */
void addresses_announce(const struct socket *socket, bool is_open) {
  struct host *host = socket->host;
  struct endpoint own = socket->local;
  tell_port(host, own.port, is_open);
  FOREACH (service, old, &services) {
    if (old->host == host && old->type == socket->type && old->endpoint.port == own.port && old->endpoint.address == own.address) {
      TAILQ_REMOVE(&services, old, link);
      free(old);
    }
  }
  if (is_open || !is_temporary(own.port)) {
    struct service *service = allocate(sizeof *service);
    *service = (struct service){.host = host, .type = socket->type, .endpoint = own};
    TAILQ_INSERT_TAIL(&services, service, link);
  }
}

static struct host *host_behind_loopback(const struct socket *socket, struct endpoint to) {
  struct host *found = NULL;
  FOREACH (service, service, &services) {
    struct endpoint served = service->endpoint;
    if (service->type == socket->type && served.port == to.port && (served.address == INADDR_ANY || served.address == to.address)) {
      if (found && found != service->host) {
        return socket->host;
      }
      found = service->host;
    }
  }
  return found ? found : socket->host;
}

/* The result has no host if the address is out of reach. */
struct side addresses_route(const struct socket *socket, struct endpoint to) {
  to.address = to.address ? to.address : INADDR_LOOPBACK;
  struct side side = {.endpoint = to, .host = is_loopback(to.address) ? host_behind_loopback(socket, to) : NULL};
  for (struct host *host = hosts; host < hosts + host_count; host++) {
    side.host = host->address == to.address ? host : side.host;
  }
  return side;
}

uint32_t addresses_source(const struct socket *socket, uint32_t to) {
  if (!is_loopback(to)) {
    return socket->host->address;
  }
  return socket->local.address ? socket->local.address : to == LOOPBACK6 ? LOOPBACK6 : INADDR_LOOPBACK;
}

/* Returns how well a socket fits a packet; 0 if not at all. */
static int fit(const struct socket *socket, const struct packet *packet) {
  struct endpoint to = packet->to.endpoint;
  if (socket->local.port != to.port || (packet->type == DATAGRAM ? socket->type != SOCK_DGRAM : socket->state != LISTENING)) {
    return 0;
  }
  if (socket->state == CONNECTED) {
    return socket->peer.endpoint.port == packet->from.endpoint.port ? 4 : 0;
  }
  if (covers(socket, socket->local.address, to.address)) {
    return socket->local.address ? 3 : 2;
  }
  /* The host's own address also leads to its loopback ports. */
  return to.address == packet->to.host->address && is_loopback(socket->local.address);
}

/* Returns the socket that gets a datagram or a SYN, or null. */
struct socket *addresses_find_receiver(const struct packet *packet) {
  struct socket *best = NULL;
  int best_fit = 0;
  FOREACH (socket, socket, sockets_of(packet->to.host)) {
    int own_fit = fit(socket, packet);
    if (own_fit > best_fit) {
      best = socket;
      best_fit = own_fit;
    }
  }
  return best;
}
