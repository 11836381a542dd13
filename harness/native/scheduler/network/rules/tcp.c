/* Connections. Acknowledgements carry nothing that a program can read, so they are no packets: they take effect at once. */
#include "rules.h"

/* A writer blocks when its peer has not read this much. The buffers of Linux hold about the same on 127.0.0.1. */
#define WINDOW_SIZE (2500 << 10)

static struct socket *find(struct side side) {
  FOREACH (socket, socket, sockets_of(side.host)) {
    if (socket->number == side.socket) {
      return socket;
    }
  }
  return NULL;
}

static struct packet *new_segment(const struct socket *socket, enum packet_type type, size_t size) {
  struct packet *packet = links_new_packet(type, socket_own_side(socket), socket->peer, size);
  packet->position = socket->sent_size;
  return packet;
}

static void tell_peer(const struct socket *socket, enum packet_type type) {
  links_send(new_segment(socket, type, 0));
}

/* Tells the owner all that has happened to the socket. */
static void show_state(struct socket *socket) {
  if (socket->inbox_size > 0) {
    socket_show(socket, SIGN_INPUT);
  }
  if (socket->is_input_over) {
    socket_show(socket, SIGN_END);
  }
  if (socket->state == BROKEN) {
    TAILQ_REMOVE(sockets_of(socket->host), socket, link);
    socket_show(socket, SIGN_BROKEN);
  }
}

/* A broken socket leaves its host's list. But one that has made its listener readable stays until it is accepted. */
static void break_connection(struct socket *socket) {
  bool is_half_open = socket->state == HALF_OPEN;
  socket->error = socket->state == CONNECTING ? ECONNREFUSED : socket->is_input_over ? EPIPE : ECONNRESET;
  socket->state = BROKEN;
  if (is_half_open) {
    socket_close(socket);
  } else if (!socket->listener) {
    show_state(socket);
  }
}

static long begin_connection(struct socket *socket, struct endpoint to) {
  socket->peer = addresses_route(socket, to);
  if (!socket->peer.host || addresses_ensure_port(socket)) {
    return socket->peer.host ? -EADDRNOTAVAIL : -ENETUNREACH;
  }
  if (socket->state == BROKEN) {
    socket_renew(socket);
  }
  socket->local.address = addresses_source(socket, socket->peer.endpoint.address);
  socket->state = CONNECTING;
  socket_show(socket, SIGN_FULL);
  tell_peer(socket, SYN);
  return -EINPROGRESS;
}

long tcp_listen(struct socket *socket) {
  if (socket->state != UNCONNECTED) {
    return socket->state == LISTENING ? 0 : -EINVAL;
  }
  long error = addresses_ensure_port(socket);
  if (!error) {
    socket->state = LISTENING;
    socket_show(socket, SIGN_FULL);
    addresses_announce(socket, true);
  }
  return error;
}

/* Returns what connect returns for a socket that does not block. */
long tcp_connect(struct socket *socket, struct endpoint to) {
  if (socket->was_connected || socket->state == LISTENING) {
    /* The first call after the handshake reports the success. */
    bool is_news = !socket->is_connection_told && !socket->is_accepted && socket->was_connected;
    socket->is_connection_told = true;
    return is_news ? 0 : -EISCONN;
  }
  if (socket->error) {
    return socket_take_error(socket);
  }
  return socket->state == CONNECTING ? -EALREADY : begin_connection(socket, to);
}

struct socket *tcp_next_caller(const struct socket *listener) {
  FOREACH (socket, socket, sockets_of(listener->host)) {
    if (socket->listener == listener && socket->state != HALF_OPEN) {
      return socket;
    }
  }
  return NULL;
}

/* Takes the result of tcp_next_caller. */
void tcp_accept(struct socket *socket) {
  socket->listener = NULL;
  show_state(socket);
}

/* Returns false if nobody listens. */
static bool answer_call(const struct packet *packet) {
  struct socket *listener = addresses_find_receiver(packet);
  if (!listener) {
    return false;
  }
  struct socket *socket = socket_new(packet->to.host, listener->family, SOCK_STREAM);
  socket->state = HALF_OPEN;
  socket->is_accepted = true;
  socket->listener = listener;
  socket->local = listener->local.address ? listener->local : packet->to.endpoint;
  socket->peer = packet->from;
  if (packet->to.host->hides_callers && packet->from.host != packet->to.host) {
    socket->peer.endpoint.address = INADDR_LOOPBACK;
  }
  for (const struct option *option = listener->options; option; option = option->next) {
    socket_set_option(socket, option);
  }
  tell_peer(socket, SYN_ACK);
  return true;
}

static void complete_handshake(struct socket *caller, struct side answerer) {
  caller->peer.socket = answerer.socket;
  caller->state = CONNECTED;
  caller->was_connected = true;
  socket_show(caller, SIGN_ROOM);
  struct socket *callee = find(answerer);
  if (callee) {
    callee->state = CONNECTED;
    callee->was_connected = true;
    socket_show(callee->listener, SIGN_INPUT);
  }
}

void tcp_arrive(struct packet *packet) {
  struct socket *socket = packet->type == SYN ? NULL : find(packet->to);
  if (!socket || socket->state == BROKEN) {
    bool is_harmless = packet->type == RST || packet->type == FIN || (packet->type == SYN && answer_call(packet));
    if (!is_harmless) {
      links_send(links_new_packet(RST, packet->to, packet->from, 0));
    }
  } else if (packet->type == RST) {
    break_connection(socket);
  } else if (packet->type == SYN_ACK) {
    complete_handshake(socket, packet->from);
  } else if (packet->position != socket->received_size) {
    fail("the lab has lost a segment from %s to %s", packet->from.host->name, packet->to.host->name);
  } else if (packet->type == FIN) {
    socket->is_input_over = true;
    socket_show(socket, SIGN_END);
  } else {
    socket->received_size += packet->size;
    socket_receive(socket, packet);
    return;
  }
  free(packet);
}

static void acknowledge(struct socket *socket, size_t size) {
  socket->inbox_size -= size;
  struct socket *sender = find(socket->peer);
  if (sender) {
    sender->unread_size -= size;
    if (sender->unread_size <= WINDOW_SIZE / 3 * 2) {
      socket_show(sender, SIGN_ROOM);
    }
  }
}

/* Removes the bytes that a program has read from the start of the inbox. */
void tcp_take(struct socket *socket, size_t size) {
  for (size_t left = size; left > 0;) {
    struct packet *packet = TAILQ_FIRST(&socket->inbox);
    size_t count = MIN(left, packet->size - packet->read_size);
    packet->read_size += count;
    left -= count;
    if (packet->read_size == packet->size) {
      TAILQ_REMOVE(&socket->inbox, packet, link);
      free(packet);
    }
  }
  acknowledge(socket, size);
  socket_show_rest(socket, socket->inbox_size > 0);
}

/* Returns the result of a read from an empty inbox. A call that has read something leaves an error to the next call. */
long tcp_why_no_input(struct socket *socket, bool has_read) {
  if (socket->is_input_over) {
    return 0;
  }
  if (socket->state == BROKEN) {
    return has_read ? 0 : socket_take_error(socket);
  }
  return socket->state == UNCONNECTED || socket->state == LISTENING ? -ENOTCONN : -EAGAIN;
}

/* Returns how many bytes the next segment may have, or why there can be none. A call that has sent something leaves the error pending. */
long tcp_room(struct socket *socket, bool has_sent) {
  if (socket->state == CONNECTING || (socket->state == CONNECTED && !socket->is_output_over)) {
    bool has_room = socket->state == CONNECTED && socket->unread_size < WINDOW_SIZE;
    return has_room ? (long)MIN(SEGMENT_SIZE_MAX, WINDOW_SIZE - socket->unread_size) : -EAGAIN;
  }
  return socket->error && !has_sent ? socket_take_error(socket) : -EPIPE;
}

void tcp_send(struct socket *socket, const char *bytes, size_t size) {
  struct packet *packet = new_segment(socket, DATA, size);
  memcpy(packet->bytes, bytes, size);
  links_send(packet);
  socket->sent_size += size;
  socket->unread_size += size;
  if (socket->unread_size >= WINDOW_SIZE) {
    socket_show(socket, SIGN_FULL);
  }
}

void tcp_end_output(struct socket *socket) {
  if (!socket->is_output_over) {
    socket->is_output_over = true;
    socket_show(socket, SIGN_ROOM);
    tell_peer(socket, FIN);
  }
}

void tcp_stop_listening(struct socket *listener) {
  addresses_announce(listener, false);
  listener->state = UNCONNECTED;
  FOREACH (socket, socket, sockets_of(listener->host)) {
    if (socket->listener == listener) {
      socket_close(socket);
    }
  }
}

static bool aborts_at_close(const struct socket *socket) {
  const struct option *option = socket_find_option(socket, SOL_SOCKET, SO_LINGER);
  return option && option->value.linger.l_onoff && option->value.linger.l_linger == 0;
}

void tcp_close(struct socket *socket) {
  if (socket->state == LISTENING) {
    tcp_stop_listening(socket);
  } else if (socket->state != CONNECTED && socket->state != HALF_OPEN) {
    return;
  } else if (socket->listener || socket->inbox_size > 0 || aborts_at_close(socket)) {
    tell_peer(socket, RST);
  } else {
    tcp_end_output(socket);
  }
}
