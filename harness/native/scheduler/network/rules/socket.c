/* What TCP and UDP share: the life of a socket, its inbox, its error and its options. */
#include "rules.h"

static struct socket_list sockets[HOSTS_MAX];
static const struct socket_owner *owner;

void socket_begin(const struct socket_owner *own_owner) {
  owner = own_owner;
  for (int index = 0; index < HOSTS_MAX; index++) {
    TAILQ_INIT(&sockets[index]);
  }
}

struct socket_list *sockets_of(const struct host *host) {
  return &sockets[host - hosts];
}

/* Returns null if the socket is closed, or has left its host's list. */
struct socket *socket_find(struct side side) {
  FOREACH (socket, socket, sockets_of(side.host)) {
    if (socket->number == side.socket) {
      return socket;
    }
  }
  return NULL;
}

struct socket *socket_new(struct host *host, int family, int type) {
  struct socket *socket = allocate(sizeof *socket);
  *socket = (struct socket){.host = host, .family = family, .type = type};
  TAILQ_INIT(&socket->inbox);
  socket->number = owner->adopt(socket);
  TAILQ_INSERT_TAIL(sockets_of(host), socket, link);
  return socket;
}

/* Takes a broken socket back into its host's list. With its new number, it gets no packet of its old connection. */
void socket_renew(struct socket *socket) {
  socket->number = owner->renew(socket);
  TAILQ_INSERT_TAIL(sockets_of(socket->host), socket, link);
}

void socket_show(struct socket *socket, enum sign sign) {
  owner->show(socket, sign);
}

/* Call it after a program has taken some input. */
void socket_show_rest(struct socket *socket, bool is_input_left) {
  socket_show(socket, SIGN_NO_INPUT);
  if (is_input_left) {
    socket_show(socket, SIGN_INPUT);
  }
}

/* Call it after a direction has ended. */
void socket_show_end(struct socket *socket) {
  if (socket->is_input_over) {
    socket_show(socket, socket->is_output_over ? SIGN_HANG_UP : SIGN_END);
  }
}

struct side socket_own_side(const struct socket *socket) {
  return (struct side){socket->host, socket->local, socket->number};
}

/* Returns the pending error as a result, or 0. Each error is reported once. */
long socket_take_error(struct socket *socket) {
  int error = socket->error;
  if (error) {
    socket->error = 0;
    socket_show(socket, SIGN_STATE);
    socket_show_rest(socket, !TAILQ_EMPTY(&socket->inbox));
  }
  return -error;
}

void socket_receive(struct socket *socket, struct packet *packet) {
  TAILQ_INSERT_TAIL(&socket->inbox, packet, link);
  socket->inbox_size += packet->size;
  socket_show(socket, SIGN_INPUT);
}

long socket_shut_down(struct socket *socket, int how) {
  bool is_open = socket->state == CONNECTED || socket->state == LISTENING;
  if (how != SHUT_RD && socket->state == CONNECTED && socket->type == SOCK_STREAM) {
    tcp_end_output(socket);
  }
  if (how != SHUT_WR && socket->state == LISTENING) {
    tcp_stop_listening(socket);
    socket->is_output_over = true;
  }
  /* Programs also wake a reader of datagrams like this. */
  socket->is_input_over |= how != SHUT_WR && (is_open || socket->type == SOCK_DGRAM);
  socket->is_output_over |= how != SHUT_RD && socket->type == SOCK_DGRAM;
  socket_show_end(socket);
  return is_open ? 0 : -ENOTCONN;
}

/* Frees the socket. */
void socket_close(struct socket *socket) {
  if (socket->type == SOCK_STREAM) {
    tcp_close(socket);
  } else if (socket->local.port) {
    addresses_announce(socket, false);
  }
  if (socket->state != BROKEN || socket->listener) {
    TAILQ_REMOVE(sockets_of(socket->host), socket, link);
  }
  FOREACH (packet, packet, &socket->inbox) {
    free(packet);
  }
  while (socket->options) {
    struct option *option = socket->options;
    socket->options = option->next;
    free(option);
  }
  free(socket->draft);
  owner->forget(socket);
  free(socket);
}

struct option *socket_find_option(const struct socket *socket, int level, int name) {
  struct option *option = socket->options;
  while (option && (option->level != level || option->name != name)) {
    option = option->next;
  }
  return option;
}

void socket_set_option(struct socket *socket, const struct option *wanted) {
  struct option *option = socket_find_option(socket, wanted->level, wanted->name);
  if (!option) {
    option = allocate(sizeof *option);
    *option = (struct option){.next = socket->options, .level = wanted->level, .name = wanted->name};
    socket->options = option;
  }
  option->size = wanted->size;
  option->value = wanted->value;
}

/* Returns 0 for an option that is not set. */
int socket_option(const struct socket *socket, int level, int name) {
  const struct option *option = socket_find_option(socket, level, name);
  return option ? option->value.number : 0;
}
