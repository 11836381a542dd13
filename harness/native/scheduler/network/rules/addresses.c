/*
 * Routes. As with --run in real time (Forwarding.java), 127.0.0.1 may also lead to the ports of other hosts, unless several have one port.
 *
 * A port that only one node has may still be a local service, which the other nodes are about to start too. So a node that is behind in its
 * start waits for a while, before its 127.0.0.1 leads there.
 */
#include "rules.h"

#define SUBNET_BROADCAST 0xff
#define HEAD_START_MAX (3 * SECOND)

/* A port that a host has served. A dead node keeps it, so that the refusal comes over its link. */
struct service {
  TAILQ_ENTRY(service) link;
  struct host *host;
  int type;
  struct endpoint endpoint;
  int64_t since;
  /* How many fixed ports the host had opened before. */
  int rank;
  /* One bit for each node whose 127.0.0.1 has led here. */
  uint64_t visitors;
};

/* How far a host has come in its first start. */
struct progress {
  int port_count;
  bool has_declared_port;
};

static TAILQ_HEAD(service_list, service) services = TAILQ_HEAD_INITIALIZER(services);
static struct progress progress[HOSTS_MAX];
static port_observer *tell_port;

void addresses_begin(port_observer *observer) {
  tell_port = observer;
}

bool addresses_is_loopback(uint32_t address) {
  return address >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET || address == LOOPBACK6;
}

bool addresses_is_own(const struct host *host, uint32_t address) {
  return addresses_is_loopback(address) || address == host->address;
}

bool addresses_is_for_all(const struct host *host, uint32_t address) {
  return IN_MULTICAST(address) || address == INADDR_BROADCAST || address == (host->address | SUBNET_BROADCAST);
}

static uint64_t bit_of(const struct host *host) {
  return 1ULL << (host - hosts);
}

static bool serves(const struct service *service, int type, struct endpoint to) {
  struct endpoint served = service->endpoint;
  return service->type == type && served.port == to.port && (served.address == INADDR_ANY || served.address == to.address);
}

static void warn_if_visited(const struct socket *socket) {
  struct endpoint own = {socket->local.address ? socket->local.address : INADDR_LOOPBACK, socket->local.port};
  FOREACH (service, other, &services) {
    if (serves(other, socket->type, own) && (other->visitors & bit_of(socket->host))) {
      notice(socket->host, "opened port %d late, and until then its 127.0.0.1:%d led to another node; start that service earlier", own.port,
             own.port);
    }
  }
}

static void add_service(const struct socket *socket) {
  struct progress *own = &progress[socket->host - hosts];
  struct service *service = allocate(sizeof *service);
  *service = (struct service){.host = socket->host, .type = socket->type, .endpoint = socket->local, .since = now, .rank = own->port_count};
  TAILQ_INSERT_TAIL(&services, service, link);
  if (socket->local.port < TEMPORARY_PORT_MIN) {
    own->port_count++;
    warn_if_visited(socket);
  }
  own->has_declared_port |= socket->local.port == socket->host->port;
}

/* Notes that a socket begins or ends to take packets from anybody. */
void addresses_announce(const struct socket *socket, bool is_open) {
  struct endpoint own = socket->local;
  tell_port(socket->host, own.port, is_open);
  FOREACH (service, old, &services) {
    if (old->host == socket->host && old->type == socket->type && old->endpoint.port == own.port && old->endpoint.address == own.address) {
      if (!is_open && own.port >= TEMPORARY_PORT_MIN) {
        TAILQ_REMOVE(&services, old, link);
        free(old);
      }
      return;
    }
  }
  if (is_open) {
    add_service(socket);
  }
}

/* Returns the service of another host to which a host's loopback address leads, or null. */
static struct service *find_foreign(const struct host *host, int type, struct endpoint to) {
  struct service *found = NULL;
  FOREACH (service, service, &services) {
    if (serves(service, type, to)) {
      if (service->host == host || (found && found->host != service->host)) {
        return NULL;
      }
      found = service;
    }
  }
  return host->forwards && addresses_is_loopback(to.address) && to.port != host->port ? found : NULL;
}

static bool may_become_own(const struct host *host, const struct service *service) {
  const struct progress *own = &progress[host - hosts];
  uint16_t port = service->endpoint.port;
  bool is_behind = host->is_node && !own->has_declared_port && own->port_count <= service->rank;
  return is_behind && port != service->host->port && port < TEMPORARY_PORT_MIN && now < service->since + HEAD_START_MAX;
}

/* Returns whether it is still open which host a connection to this address will reach. */
bool addresses_is_undecided(const struct host *host, struct endpoint to) {
  const struct service *service = find_foreign(host, SOCK_STREAM, to);
  return service && may_become_own(host, service);
}

static struct host *host_behind_loopback(const struct socket *socket, struct endpoint to) {
  struct service *service = find_foreign(socket->host, socket->type, to);
  if (!service || may_become_own(socket->host, service)) {
    return socket->host;
  }
  service->visitors |= bit_of(socket->host);
  return service->host;
}

/* The result has no host if the address is out of reach. */
struct side addresses_route(const struct socket *socket, struct endpoint to) {
  to.address = to.address ? to.address : INADDR_LOOPBACK;
  struct side side = {.endpoint = to, .host = addresses_is_loopback(to.address) ? host_behind_loopback(socket, to) : NULL};
  for (struct host *host = hosts; host < hosts + host_count; host++) {
    side.host = host->address == to.address ? host : side.host;
  }
  return side;
}

uint32_t addresses_source(const struct socket *socket, uint32_t to) {
  if (!addresses_is_loopback(to)) {
    return socket->host->address;
  }
  return socket->local.address ? socket->local.address : to == LOOPBACK6 ? LOOPBACK6 : INADDR_LOOPBACK;
}
