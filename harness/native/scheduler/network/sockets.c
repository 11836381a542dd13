/* The system calls for sockets. Only TCP and UDP are the scheduler's; Unix sockets and netlink stay the kernel's. */
#include "network.h"

#define TYPE_MASK 0xf

/* What a program holds in place of a socket. */
struct socket_token {
  struct token token;
  struct socket *socket;
  /* The thread whose call uses the socket. Some signs need the program's end of the token, which the call has borrowed. */
  struct thread *user;
};

static struct token *token_of(const struct socket *socket) {
  return &((struct socket_token *)socket->owner_data)->token;
}

static struct socket *socket_for(struct thread *user, struct token *token) {
  struct socket_token *held = (struct socket_token *)token;
  held->user = user;
  return held->socket;
}

/* No thread stops at close. But within a host, its effect must show in the next call. */
void sockets_see_closes(void) {
  tokens_reap_closed();
  links_deliver_local();
}

static long read_socket(struct thread *thread, struct token *token, const struct transfer *transfer) {
  struct socket *socket = socket_for(thread, token);
  if ((transfer->flags & MSG_ERRQUEUE) && udp_wants_errors(socket)) {
    notice(socket->host, "reads a socket's queue of errors (MSG_ERRQUEUE), which is always empty in virtual time");
  }
  if (transfer->flags & (MSG_OOB | MSG_ERRQUEUE)) {
    return transfer->flags & MSG_OOB ? -EINVAL : -EAGAIN;
  }
  if (socket->peer.host == socket->host && socket->inbox_size == 0) {
    sockets_see_closes();
  }
  return socket->type == SOCK_STREAM ? streams_read(thread, socket, transfer) : datagrams_read(thread, socket, transfer);
}

static long write_socket(struct thread *thread, struct token *token, const struct transfer *transfer) {
  struct socket *socket = socket_for(thread, token);
  if (transfer->flags & (MSG_OOB | MSG_FASTOPEN)) {
    threads_refuse(thread, "urgent data or TCP Fast Open");
  }
  if (socket->peer.host == socket->host || socket->type == SOCK_DGRAM) {
    sockets_see_closes();
  }
  return socket->type == SOCK_STREAM ? streams_write(thread, socket, transfer) : datagrams_write(thread, socket, transfer);
}

static void close_socket(struct token *token) {
  socket_close(((struct socket_token *)token)->socket);
}

static const struct token_kind socket_kind = {.read = read_socket, .write = write_socket, .close = close_socket};

/* A token cannot show that a stream has not begun, or an error of a socket that still works. */
static void show_state(const struct socket *socket) {
  bool is_unconnected = socket->type == SOCK_STREAM && socket->state == UNCONNECTED && !socket->is_input_over;
  bool has_error = socket->type == SOCK_DGRAM && socket->error;
  tokens_correct(token_of(socket), is_unconnected ? POLLHUP : has_error ? POLLERR : 0);
}

static uint32_t adopt(struct socket *socket) {
  struct socket_token *held = socket->owner_data = allocate(sizeof *held);
  held->socket = socket;
  tokens_init(&held->token, &socket_kind, socket->host);
  return held->token.number;
}

static uint32_t renew(struct socket *socket) {
  struct socket_token *held = socket->owner_data;
  tokens_renew(held->user, &held->token);
  return held->token.number;
}

static void show(struct socket *socket, enum sign sign) {
  struct socket_token *held = socket->owner_data;
  switch (sign) {
  case SIGN_INPUT:
    tokens_show_input(&held->token);
    break;
  case SIGN_NO_INPUT:
    tokens_take_input(held->user, &held->token, false);
    break;
  case SIGN_END:
    tokens_show_end(&held->token);
    break;
  case SIGN_HANG_UP:
    tokens_hang_up(&held->token);
    break;
  case SIGN_FULL:
    tokens_choke(held->user, &held->token);
    break;
  case SIGN_ROOM:
    tokens_unchoke(&held->token);
    break;
  case SIGN_BROKEN:
    tokens_break(&held->token);
    break;
  case SIGN_STATE:
    show_state(socket);
    break;
  }
}

static void forget(struct socket *socket) {
  tokens_correct(token_of(socket), 0);
  free(socket->owner_data);
}

void sockets_begin(const struct network_observer *observer) {
  static const struct socket_owner owner = {.adopt = adopt, .renew = renew, .show = show, .forget = forget};
  socket_begin(&owner);
  addresses_begin(observer->port_changed);
  links_begin(observer->sent);
}

/* Returns the socket behind the call's first argument, or null if that is not one of the scheduler's. */
struct socket *sockets_find(struct thread *thread) {
  struct token *token = tokens_find(thread);
  return token && token->kind == &socket_kind ? socket_for(thread, token) : NULL;
}

long sockets_await(struct thread *thread, const struct socket *socket, short events, int flags) {
  waits_limit(thread, options_timeout(socket, events));
  return waits_for_descriptor(thread, events, flags);
}

long sockets_create(struct thread *thread) {
  int type = argument(thread, 1) & TYPE_MASK;
  int protocol = argument(thread, 2);
  if (type == SOCK_RAW) {
    notice(host_of(thread), "asks for a raw socket, which fails in virtual time");
  }
  if ((type != SOCK_STREAM && type != SOCK_DGRAM) || (protocol && protocol != (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP))) {
    return -EPROTONOSUPPORT;
  }
  struct socket *socket = socket_new(host_of(thread), argument(thread, 0), type);
  show_state(socket);
  return tokens_open(thread, token_of(socket), argument(thread, 1));
}

long sockets_bind(struct thread *thread) {
  sockets_see_closes();
  struct socket *socket = sockets_find(thread);
  if (!socket) {
    return PASS;
  }
  struct endpoint wanted;
  long error = socket->local.port ? -EINVAL : names_load(thread, argument(thread, 1), argument(thread, 2), &wanted);
  return error ? error : ports_bind(socket, wanted);
}

long sockets_listen(struct thread *thread) {
  sockets_see_closes();
  struct socket *socket = sockets_find(thread);
  if (!socket) {
    /* With a full backlog, a connect would block in the kernel. */
    return injection_change(thread, 1, SOMAXCONN);
  }
  return socket->type == SOCK_STREAM ? tcp_listen(socket, argument(thread, 1)) : -EOPNOTSUPP;
}

long sockets_accept(struct thread *thread) {
  struct socket *listener = sockets_find(thread);
  if (!listener) {
    return thread->wait.descriptor ? transfers_await_kernel(thread, POLLIN, 0) : PASS;
  }
  if (listener->state != LISTENING) {
    return listener->type == SOCK_STREAM ? -EINVAL : -EOPNOTSUPP;
  }
  struct socket *socket = tcp_next_caller(listener);
  if (!socket) {
    return sockets_await(thread, listener, POLLIN, 0);
  }
  long descriptor = tokens_open(thread, token_of(socket), call_of(thread) == SYS_accept4 ? argument(thread, 3) : 0);
  if (descriptor >= 0) {
    names_store(thread, socket, socket->peer.endpoint, argument(thread, 1), argument(thread, 2));
    tcp_accept(socket);
  }
  socket_show_rest(listener, tcp_next_caller(listener));
  return descriptor;
}

long sockets_connect(struct thread *thread) {
  sockets_see_closes();
  struct socket *socket = sockets_find(thread);
  if (!socket) {
    return PASS;
  }
  struct endpoint to;
  long error = names_load_peer(thread, socket, argument(thread, 1), argument(thread, 2), &to);
  if (socket->type == SOCK_STREAM) {
    return error ? error : streams_connect(thread, socket, to);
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
  return socket_shut_down(socket, how);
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
  names_store(thread, socket, name, argument(thread, 1), argument(thread, 2));
  return 0;
}
