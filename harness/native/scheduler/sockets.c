/* The system calls for sockets. Only TCP and UDP are the scheduler's; Unix sockets and netlink stay the kernel's. */
#include "network.h"

#define TYPE_MASK 0xf

static long read_socket(struct thread *thread, struct token *token, const struct transfer *transfer) {
  struct socket *socket = (struct socket *)token;
  if (transfer->flags & (MSG_OOB | MSG_ERRQUEUE)) {
    return transfer->flags & MSG_OOB ? -EINVAL : -EAGAIN;
  }
  return socket->type == SOCK_STREAM ? tcp_read(thread, socket, transfer) : udp_read(thread, socket, transfer);
}

static long write_socket(struct thread *thread, struct token *token, const struct transfer *transfer) {
  struct socket *socket = (struct socket *)token;
  if (transfer->flags & (MSG_OOB | MSG_FASTOPEN)) {
    calls_refuse(thread, "urgent data or TCP Fast Open");
  }
  return socket->type == SOCK_STREAM ? tcp_write(thread, socket, transfer) : udp_write(thread, socket, transfer);
}

void sockets_close(struct token *token) {
  struct socket *socket = (struct socket *)token;
  if (socket->type == SOCK_STREAM) {
    tcp_close(socket);
  } else if (socket->local.port) {
    addresses_announce(socket, false);
  }
  if (socket->state != BROKEN || socket->listener) {
    TAILQ_REMOVE(&token->host->sockets, socket, link);
  }
  FOREACH (packet, packet, &socket->inbox) {
    free(packet);
  }
  options_forget(socket);
  free(socket);
}

static const struct token_kind socket_kind = {.read = read_socket, .write = write_socket, .close = sockets_close};

struct socket *sockets_new(struct host *host, int family, int type) {
  struct socket *socket = allocate(sizeof *socket);
  tokens_init(&socket->token, &socket_kind, host);
  socket->family = family;
  socket->type = type;
  TAILQ_INIT(&socket->inbox);
  TAILQ_INSERT_TAIL(&host->sockets, socket, link);
  return socket;
}

/* Returns the socket behind the call's first argument, or null if that is not one of the scheduler's. */
struct socket *sockets_find(struct thread *thread) {
  struct token *token = tokens_find(thread);
  return token && token->kind == &socket_kind ? (struct socket *)token : NULL;
}

struct side sockets_own_side(const struct socket *socket) {
  return (struct side){socket->token.host, socket->local, socket->token.number};
}

/* Returns the pending error as a result, or 0. Each error is reported once. */
long sockets_take_error(struct thread *thread, struct socket *socket) {
  int error = socket->error;
  if (error) {
    socket->error = 0;
    tokens_take_input(thread, &socket->token, !TAILQ_EMPTY(&socket->inbox));
  }
  return -error;
}

long sockets_await(struct thread *thread, const struct socket *socket, short events, int flags) {
  waits_limit(thread, options_timeout(socket, events));
  return waits_for_descriptor(thread, events, flags);
}

void sockets_receive(struct socket *socket, struct packet *packet) {
  TAILQ_INSERT_TAIL(&socket->inbox, packet, link);
  socket->inbox_size += packet->size;
  tokens_show_input(&socket->token);
}

/* Completes the header of a received message. It never has control data. */
void sockets_tell_flags(const struct thread *thread, const struct transfer *transfer, int flags) {
  size_t no_control = 0;
  if (transfer->header) {
    STORE(thread, transfer->header + offsetof(struct msghdr, msg_flags), flags);
    STORE(thread, transfer->header + offsetof(struct msghdr, msg_controllen), no_control);
  }
}

long sockets_create(struct thread *thread) {
  int type = argument(thread, 1) & TYPE_MASK;
  int protocol = argument(thread, 2);
  if ((type != SOCK_STREAM && type != SOCK_DGRAM) || (protocol && protocol != (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP))) {
    return -EPROTONOSUPPORT;
  }
  return tokens_open(thread, &sockets_new(host_of(thread), argument(thread, 0), type)->token, argument(thread, 1));
}

long sockets_bind(struct thread *thread) {
  /* The port may have been closed in this turn. */
  tokens_reap_closed();
  struct socket *socket = sockets_find(thread);
  if (!socket) {
    return PASS;
  }
  struct endpoint wanted;
  long error = socket->local.port ? -EINVAL : addresses_load(thread, argument(thread, 1), argument(thread, 2), &wanted);
  return error ? error : addresses_bind(socket, wanted);
}

long sockets_listen(struct thread *thread) {
  struct socket *socket = sockets_find(thread);
  if (!socket) {
    /* With a full backlog, a connect would block in the kernel. */
    return injection_change(thread, 1, SOMAXCONN);
  }
  if (socket->type != SOCK_STREAM || socket->state != UNCONNECTED) {
    return socket->type != SOCK_STREAM ? -EOPNOTSUPP : socket->state == LISTENING ? 0 : -EINVAL;
  }
  long error = addresses_ensure_port(socket);
  if (!error) {
    socket->state = LISTENING;
    tokens_choke(thread, &socket->token);
    addresses_announce(socket, true);
  }
  return error;
}

long sockets_accept(struct thread *thread) {
  struct socket *listener = sockets_find(thread);
  if (!listener) {
    return thread->wait.descriptor ? transfers_await_kernel(thread, POLLIN, 0) : PASS;
  }
  if (listener->state != LISTENING) {
    return -EINVAL;
  }
  struct socket *socket = tcp_next_caller(listener);
  if (!socket) {
    return sockets_await(thread, listener, POLLIN, 0);
  }
  long descriptor = tokens_open(thread, &socket->token, call_of(thread) == SYS_accept4 ? argument(thread, 3) : 0);
  if (descriptor >= 0) {
    socket->listener = NULL;
    addresses_store(thread, socket, socket->peer.endpoint, argument(thread, 1), argument(thread, 2));
    tcp_show_state(socket);
  }
  tokens_take_input(thread, &listener->token, tcp_next_caller(listener));
  return descriptor;
}

long sockets_connect(struct thread *thread) {
  tokens_reap_closed();
  struct socket *socket = sockets_find(thread);
  if (!socket) {
    return PASS;
  }
  struct endpoint to;
  long error = addresses_load(thread, argument(thread, 1), argument(thread, 2), &to);
  if (socket->type == SOCK_STREAM) {
    return error ? error : tcp_connect(thread, socket, to);
  }
  /* AF_UNSPEC takes the peer away. */
  if (error == -EAFNOSUPPORT) {
    socket->state = UNCONNECTED;
    return 0;
  }
  return error ? error : udp_connect(socket, to);
}

long sockets_shutdown(struct thread *thread) {
  struct socket *socket = sockets_find(thread);
  unsigned how = argument(thread, 1);
  if (!socket || how > SHUT_RDWR) {
    return PASS;
  }
  bool is_open = socket->state == CONNECTED || socket->state == LISTENING;
  if (how != SHUT_RD && socket->state == CONNECTED && socket->type == SOCK_STREAM) {
    tcp_end_output(socket);
  }
  if (how != SHUT_WR && socket->state == LISTENING) {
    tcp_stop_listening(socket);
  }
  /* Programs also wake a reader of datagrams like this. */
  if (how != SHUT_WR && (is_open || socket->type == SOCK_DGRAM)) {
    socket->is_input_over = true;
    tokens_show_end(&socket->token);
  }
  return is_open ? 0 : -ENOTCONN;
}

/* getsockname and getpeername */
long sockets_name(struct thread *thread) {
  const struct socket *socket = sockets_find(thread);
  bool is_of_peer = call_of(thread) == SYS_getpeername;
  if (!socket || (is_of_peer && socket->state != CONNECTED)) {
    return socket ? -ENOTCONN : PASS;
  }
  struct endpoint name = is_of_peer ? socket->peer.endpoint : socket->local;
  if (name.address == INADDR_ANY && socket->state == CONNECTED) {
    name.address = addresses_source(socket, socket->peer.endpoint.address);
  }
  addresses_store(thread, socket, name, argument(thread, 1), argument(thread, 2));
  return 0;
}

static long read_for_sendfile(struct thread *thread, char *bytes, size_t size) {
  off_t offset = 0;
  bool has_offset = LOAD(thread, argument(thread, 2), offset);
  int file = waits_borrow(thread, argument(thread, 1));
  ssize_t count = pread(file, bytes, size, has_offset ? offset : lseek(file, 0, SEEK_CUR));
  if (count > 0 && has_offset) {
    offset += count;
    STORE(thread, argument(thread, 2), offset);
  } else if (count > 0) {
    lseek(file, count, SEEK_CUR);
  }
  close(file);
  return count < 0 ? -EINVAL : count;
}

long sockets_sendfile(struct thread *thread) {
  static char bytes[SEGMENT_SIZE_MAX];
  struct socket *socket = sockets_find(thread);
  if (!socket || socket->type != SOCK_STREAM) {
    /* Callers fall back to read and write. */
    return S_ISREG(thread->wait.status.st_mode) ? disks_change_file(thread) : -EINVAL;
  }
  long *done = &thread->wait.progress;
  for (;;) {
    size_t left = argument(thread, 3) - *done;
    long count = left ? tcp_await_room(thread, socket, 0) : 0;
    count = count > 0 ? read_for_sendfile(thread, bytes, MIN(left, (size_t)count)) : count;
    if (count <= 0) {
      return count == BLOCKED || *done == 0 ? count : *done;
    }
    tcp_send(thread, socket, bytes, count);
    *done += count;
  }
}
