/* The options of sockets, and their ioctl calls. settings.c lists the options. */
#include "network.h"

#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>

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

static socklen_t size_of(const struct setting *setting) {
  enum setting_kind kind = setting ? setting->kind : NUMBER;
  return kind == TIME ? sizeof(struct timeval) : kind == LINGER ? sizeof(struct linger) : sizeof(int);
}

static long change_group(struct thread *thread, struct socket *socket, int name) {
  bool is_plain = name == IP_ADD_MEMBERSHIP || name == IP_DROP_MEMBERSHIP;
  size_t offset = is_plain ? 0 : offsetof(struct group_req, gr_group) + offsetof(struct sockaddr_in, sin_addr);
  uint32_t group = 0;
  if (!LOAD(thread, argument(thread, 3) + offset, group) || !IN_MULTICAST(ntohl(group))) {
    return -EINVAL;
  }
  int joins = name == IP_ADD_MEMBERSHIP || name == MCAST_JOIN_GROUP;
  if (socket_option(socket, GROUP_LEVEL, ntohl(group)) == joins) {
    return joins ? 0 : -EADDRNOTAVAIL;
  }
  socket_set_option(socket, &(struct option){.level = GROUP_LEVEL, .name = ntohl(group), .value.number = joins});
  return 0;
}

/* Checks a value, and gives it the form in which Linux keeps it. */
static long normalize(const struct setting *setting, struct option *option) {
  int *number = &option->value.number;
  /* The numbers of IPv4 may also be single bytes. */
  if (option->size < size_of(setting) && !(option->level == IPPROTO_IP && option->size > 0)) {
    return -EINVAL;
  }
  option->size = size_of(setting);
  switch (setting->kind) {
  case FLAG:
    *number = *number != 0;
    return 0;
  case NUMBER:
    if (*number < setting->least || *number > setting->most) {
      return -EINVAL;
    }
    *number = *number == -1 ? setting->usual : *number;
    return 0;
  case BUFFER_SIZE:
    option->name = option->name == SO_SNDBUF || option->name == SO_SNDBUFFORCE ? SO_SNDBUF : SO_RCVBUF;
    *number = MAX(2 * (int)MIN((unsigned)*number, (unsigned)setting->most), setting->least);
    return 0;
  case TIME:
    return (unsigned long)option->value.time.tv_usec < SECOND / MICROSECOND ? 0 : -EDOM;
  default:
    return 0;
  }
}

static void name_if_lacking(const struct socket *socket, const struct setting *setting, const struct option *option) {
  if (!setting) {
    notice(socket->host, "sets socket option %d of level %d, which has no effect in virtual time", option->name, option->level);
  } else if (setting->lacking && (setting->kind == BYTES || option->value.number != setting->usual)) {
    notice(socket->host, "sets the socket option %s, which has no effect in virtual time", setting->lacking);
  }
}

static bool asks_for_timestamps(const struct option *option) {
  return option->level == SOL_SOCKET && (option->name == SO_TIMESTAMP || option->name == SO_TIMESTAMPNS);
}

long options_set(struct thread *thread) {
  struct socket *socket = sockets_find(thread);
  struct option wanted = {.level = argument(thread, 1), .name = argument(thread, 2), .value.time = {0}};
  if (!socket && asks_for_timestamps(&wanted)) {
    notice(host_of(thread), "asks for timestamps on a socket that is neither TCP nor UDP; they show the true time");
  }
  if (!socket || is_missing(socket, &wanted)) {
    return socket ? -ENOPROTOOPT : PASS;
  }
  const struct setting *setting = settings_find(wanted.level, wanted.name);
  if (setting && setting->kind == GROUP) {
    return change_group(thread, socket, wanted.name);
  }
  wanted.size = MIN((socklen_t)argument(thread, 4), sizeof wanted.value);
  if (wanted.size > 0 && !memory_read(thread->process->memory, argument(thread, 3), &wanted.value, wanted.size)) {
    return -EFAULT;
  }
  long error = setting && setting->kind != BYTES ? normalize(setting, &wanted) : 0;
  if (error) {
    return error;
  }
  name_if_lacking(socket, setting, &wanted);
  socket_set_option(socket, &wanted);
  if (socket->type == SOCK_STREAM && socket->state == CONNECTED) {
    windows_advertise(socket);
  }
  timeouts_plan(socket);
  return 0;
}

static int fact_of_socket(struct socket *socket, int name, int otherwise) {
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
  default:
    return otherwise;
  }
}

static long answer(struct thread *thread, const void *value, socklen_t size) {
  socklen_t room = 0;
  LOAD(thread, argument(thread, 4), room);
  size = MIN(size, room);
  return memory_write(thread->process->memory, argument(thread, 3), value, size) && STORE(thread, argument(thread, 4), size) ? 0 : -EFAULT;
}

static long answer_tcp_info(struct thread *thread, const struct socket *socket) {
  struct tcp_info info = {.tcpi_state = tables_state_of(socket)};
  return answer(thread, &info, sizeof info);
}

long options_get(struct thread *thread) {
  struct socket *socket = sockets_find(thread);
  struct option usual = {.level = argument(thread, 1), .name = argument(thread, 2), .value.time = {0}};
  if (!socket || is_missing(socket, &usual)) {
    return socket ? -ENOPROTOOPT : PASS;
  }
  if (usual.level == IPPROTO_TCP && usual.name == TCP_INFO) {
    return answer_tcp_info(thread, socket);
  }
  const struct setting *setting = settings_find(usual.level, usual.name);
  usual.size = size_of(setting);
  usual.value.number = setting ? setting->usual : 0;
  if (usual.level == SOL_SOCKET) {
    usual.value.number = fact_of_socket(socket, usual.name, usual.value.number);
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
  int count = request == SIOCINQ && first ? first->size : 0;
  if (socket->type == SOCK_STREAM) {
    count = request == SIOCINQ ? socket->inbox_size : windows_unacked_size(socket);
  }
  return STORE(thread, argument(thread, 2), count) ? 0 : -EFAULT;
}
