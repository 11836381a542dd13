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

void names_store(const struct thread *thread, const struct socket *socket, struct endpoint endpoint, uint64_t at, uint64_t size_at) {
  union name name = {.six = {.sin6_family = socket->family, .sin6_port = htons(endpoint.port)}};
  socklen_t size = socket->family == AF_INET ? sizeof name.four : sizeof name.six;
  if (socket->family == AF_INET) {
    name.four.sin_addr.s_addr = htonl(endpoint.address);
  } else {
    name.six.sin6_addr.s6_addr32[2] = endpoint.address > LOOPBACK6 ? htonl(UINT16_MAX) : 0;
    name.six.sin6_addr.s6_addr32[3] = htonl(endpoint.address);
  }
  socklen_t room;
  if (at && LOAD(thread, size_at, room)) {
    memory_write(thread->process->memory, at, &name, MIN(room, size));
    STORE(thread, size_at, size);
  }
}
