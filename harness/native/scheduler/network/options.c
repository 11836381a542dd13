/* The options of sockets, and their ioctl calls. A socket keeps each option, but most change nothing here. */
#include "network.h"

#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>

#define USUAL_BUFFER_SIZE 212992

int64_t options_timeout(const struct socket *socket, short events) {
  const struct option *option = socket_find_option(socket, SOL_SOCKET, events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO);
  return option && timerisset(&option->value.time) ? from_timeval(option->value.time) : NEVER;
}

/* Programs test for these, and do without them on an older kernel. */
static bool is_missing(const struct socket *socket, const struct option *option) {
  switch (option->level) {
  case SOL_SOCKET:
    return option->name == SO_ZEROCOPY;
  case IPPROTO_TCP:
    return socket->type != SOCK_STREAM || option->name == TCP_INQ || option->name == TCP_ULP;
  case IPPROTO_IPV6:
    return socket->family != AF_INET6;
  default:
    return option->level != IPPROTO_IP;
  }
}

long options_set(struct thread *thread) {
  struct socket *socket = sockets_find(thread);
  struct option wanted = {.level = argument(thread, 1), .name = argument(thread, 2)};
  if (!socket || is_missing(socket, &wanted)) {
    return socket ? -ENOPROTOOPT : PASS;
  }
  wanted.size = MIN((socklen_t)argument(thread, 4), sizeof wanted.value);
  if (!memory_read(thread->process->memory, argument(thread, 3), &wanted.value, wanted.size)) {
    return -EFAULT;
  }
  socket_set_option(socket, &wanted);
  return 0;
}

static int fact_of_socket(struct socket *socket, int name) {
  switch (name) {
  case SO_ERROR:
    return -socket_take_error(socket);
  case SO_TYPE:
    return socket->type;
  case SO_DOMAIN:
    return socket->family;
  case SO_PROTOCOL:
    return socket->type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  case SO_ACCEPTCONN:
    return socket->state == LISTENING;
  case SO_SNDBUF:
  case SO_RCVBUF:
    return USUAL_BUFFER_SIZE;
  default:
    return 0;
  }
}

static long answer(struct thread *thread, const void *value, socklen_t size) {
  socklen_t room = 0;
  LOAD(thread, argument(thread, 4), room);
  size = MIN(size, room);
  return memory_write(thread->process->memory, argument(thread, 3), value, size) && STORE(thread, argument(thread, 4), size) ? 0 : -EFAULT;
}

static long answer_tcp_info(struct thread *thread, const struct socket *socket) {
  static const uint8_t states[] = {
      [UNCONNECTED] = TCP_CLOSE, [LISTENING] = TCP_LISTEN, [CONNECTING] = TCP_SYN_SENT, [CONNECTED] = TCP_ESTABLISHED, [BROKEN] = TCP_CLOSE,
  };
  struct tcp_info info = {.tcpi_state = socket->state == CONNECTED && socket->is_input_over ? TCP_CLOSE_WAIT : states[socket->state]};
  return answer(thread, &info, sizeof info);
}

long options_get(struct thread *thread) {
  struct socket *socket = sockets_find(thread);
  struct option usual = {.level = argument(thread, 1), .name = argument(thread, 2), .size = sizeof(int), .value.time = {0}};
  if (!socket || is_missing(socket, &usual)) {
    return socket ? -ENOPROTOOPT : PASS;
  }
  if (usual.level == IPPROTO_TCP && usual.name == TCP_INFO) {
    return answer_tcp_info(thread, socket);
  }
  if (usual.level == SOL_SOCKET) {
    usual.value.number = fact_of_socket(socket, usual.name);
    usual.size = usual.name == SO_LINGER ? sizeof usual.value.linger : usual.size;
    usual.size = usual.name == SO_RCVTIMEO || usual.name == SO_SNDTIMEO ? sizeof usual.value.time : usual.size;
  } else if (usual.level == IPPROTO_TCP && usual.name == TCP_MAXSEG) {
    usual.value.number = SEGMENT_SIZE_MAX;
  }
  const struct option *set = socket_find_option(socket, usual.level, usual.name);
  return set ? answer(thread, &set->value, set->size) : answer(thread, &usual.value, usual.size);
}

/* Questions about the interfaces need a socket of the kernel. */
static long ask_kernel(struct thread *thread) {
  long real = INJECT(thread, SYS_socket, AF_INET, SOCK_DGRAM);
  long result = injection_change(thread, 0, real);
  INJECT(thread, SYS_close, real);
  return result;
}

long options_control(struct thread *thread) {
  const struct socket *socket = sockets_find(thread);
  unsigned request = argument(thread, 1);
  if (!socket || (request != SIOCINQ && request != SIOCOUTQ)) {
    return socket ? ask_kernel(thread) : PASS;
  }
  const struct packet *first = TAILQ_FIRST(&socket->inbox);
  int count = request == SIOCOUTQ || !first ? 0 : socket->type == SOCK_STREAM ? socket->inbox_size : first->size;
  return STORE(thread, argument(thread, 2), count) ? 0 : -EFAULT;
}
