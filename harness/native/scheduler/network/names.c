/* Addresses in the form in which programs give and get them. */
#include "network.h"

union name {
  struct sockaddr_in four;
  struct sockaddr_in6 six;
};

long names_load(const struct thread *thread, uint64_t at, uint32_t size, struct endpoint *endpoint) {
  union name name = {.six = {0}};
  if (size < sizeof name.four || !memory_read(thread->process->memory, at, &name, MIN(size, sizeof name))) {
    return -EINVAL;
  }
  const struct in6_addr *six = &name.six.sin6_addr;
  bool is_four = name.four.sin_family == AF_INET;
  *endpoint = (struct endpoint){ntohl(is_four ? name.four.sin_addr.s_addr : six->s6_addr32[3]), ntohs(name.four.sin_port)};
  if (!is_four && name.six.sin6_family != AF_INET6) {
    return -EAFNOSUPPORT;
  }
  return is_four || IN6_IS_ADDR_V4MAPPED(six) || IN6_IS_ADDR_UNSPECIFIED(six) || IN6_IS_ADDR_LOOPBACK(six) ? 0 : -EADDRNOTAVAIL;
}

/* The same for the address of a peer. */
long names_load_peer(const struct thread *thread, const struct socket *socket, uint64_t at, uint32_t size, struct endpoint *endpoint) {
  long error = names_load(thread, at, size, endpoint);
  sa_family_t family = AF_UNSPEC;
  LOAD(thread, at, family);
  if (!error && family == AF_INET6 && socket->family == AF_INET) {
    return -EAFNOSUPPORT;
  }
  struct in6_addr six;
  if (!error && family == AF_INET6 && LOAD(thread, at + offsetof(struct sockaddr_in6, sin6_addr), six) && IN6_IS_ADDR_UNSPECIFIED(&six)) {
    endpoint->address = socket->local.address > LOOPBACK6 ? INADDR_LOOPBACK : LOOPBACK6;
  }
  bool is_barred = !error && endpoint->address != LOOPBACK6 && socket_option(socket, IPPROTO_IPV6, IPV6_V6ONLY);
  return error == -EADDRNOTAVAIL || is_barred ? -ENETUNREACH : error;
}

struct in6_addr names_as_six(uint32_t address) {
  return (struct in6_addr){.s6_addr32 = {0, 0, address > LOOPBACK6 ? htonl(UINT16_MAX) : 0, htonl(address)}};
}

void names_store(const struct thread *thread, const struct socket *socket, struct endpoint endpoint, uint64_t at, uint64_t size_at) {
  union name name = {.six = {.sin6_family = socket->family, .sin6_port = htons(endpoint.port)}};
  socklen_t size = socket->family == AF_INET ? sizeof name.four : sizeof name.six;
  if (socket->family == AF_INET) {
    name.four.sin_addr.s_addr = htonl(endpoint.address);
  } else {
    name.six.sin6_addr = names_as_six(endpoint.address);
  }
  socklen_t room;
  if (at && LOAD(thread, size_at, room)) {
    memory_write(thread->process->memory, at, &name, MIN(room, size));
    STORE(thread, size_at, size);
  }
}
