/* The states of connections. windows.c has their buffers, and timeouts.c their timers. */
#include "rules.h"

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
  socket_show_end(socket);
  if (socket->state == BROKEN) {
    TAILQ_REMOVE(sockets_of(socket->host), socket, link);
    socket_show(socket, SIGN_BROKEN);
  }
}

/* A broken socket leaves its host's list. But one that has made its listener readable stays until it is accepted. */
static void break_connection(struct socket *socket, int error) {
  bool is_half_open = socket->state == HALF_OPEN;
  socket->error = error;
  socket->state = BROKEN;
  if (is_half_open) {
    socket_close(socket);
  } else if (!socket->listener) {
    show_state(socket);
  }
}

/* The socket ends without a word. A peer with a closed window learns that from its next probe. */
static void vanish(const struct socket *socket) {
  struct socket *peer = socket_find(socket->peer);
  if (peer && peer->state == CONNECTED && windows_is_closed(peer)) {
    timeouts_see_send(peer);
    timeouts_see_loss(peer);
  }
}

void tcp_time_out(struct socket *socket) {
  vanish(socket);
  break_connection(socket, ETIMEDOUT);
}

/* Sends a keepalive probe, or repeats a lost segment. Data is only lost with its receiver, so a probe gets the same answer. */
void tcp_probe(struct socket *socket) {
  if (socket->state == CONNECTING) {
    socket->peer = addresses_route(socket, socket->peer.endpoint);
  }
  tell_peer(socket, socket->state == CONNECTING ? SYN : PROBE);
}

static long begin_connection(struct socket *socket, struct endpoint to) {
  socket->peer = addresses_route(socket, to);
  if (!socket->peer.host || ports_ensure(socket)) {
    return socket->peer.host ? -EADDRNOTAVAIL : -ENETUNREACH;
  }
  if (socket->state == BROKEN) {
    socket_renew(socket);
  }
  socket->local.address = addresses_source(socket, socket->peer.endpoint.address);
  socket->state = CONNECTING;
  socket->timers = (struct tcp_timers){0};
  socket_show(socket, SIGN_STATE);
  socket_show(socket, SIGN_FULL);
  timeouts_see_send(socket);
  tell_peer(socket, SYN);
  return -EINPROGRESS;
}

long tcp_listen(struct socket *socket, unsigned backlog) {
  socket->backlog = MIN(backlog, SOMAXCONN);
  if (socket->state != UNCONNECTED) {
    return socket->state == LISTENING ? 0 : -EINVAL;
  }
  long error = ports_prepare_listening(socket);
  if (!error) {
    socket->state = LISTENING;
    socket_show(socket, SIGN_STATE);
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

static bool is_backlog_full(const struct socket *listener) {
  unsigned count = 0;
  FOREACH (socket, socket, sockets_of(listener->host)) {
    count += socket->listener == listener && socket->state != HALF_OPEN;
  }
  return count > listener->backlog;
}

static void answer_call(struct socket *listener, const struct packet *packet) {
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
}

static void establish(struct socket *socket) {
  socket->state = CONNECTED;
  socket->was_connected = true;
  socket->timers = (struct tcp_timers){0};
  timeouts_hear(socket, 0);
  windows_advertise(socket);
}

static void complete_handshake(struct socket *caller, struct side answerer) {
  caller->peer.socket = answerer.socket;
  establish(caller);
  struct socket *callee = socket_find(answerer);
  if (callee) {
    establish(callee);
    socket_show(callee->listener, SIGN_INPUT);
  }
}

static void drop(const struct packet *packet) {
  struct socket *sender = socket_find(packet->from);
  if (sender) {
    timeouts_see_loss(sender);
  }
}

static void reset(const struct packet *packet) {
  links_send(links_new_packet(RST, packet->to, packet->from, 0));
}

static void take_call(const struct packet *packet) {
  struct socket *listener = ports_find_receiver(packet);
  if (listener ? is_backlog_full(listener) : addresses_is_undecided(packet->to.host, packet->to.endpoint)) {
    drop(packet);
  } else if (listener) {
    answer_call(listener, packet);
  } else {
    reset(packet);
  }
}

/* Handles a segment whose connection does not exist here. The last FIN of an orderly end needs no answer. */
static void take_stray(const struct packet *packet) {
  struct socket *sender = socket_find(packet->from);
  bool is_last_fin = packet->type == FIN && (!sender || sender->is_input_over);
  if (packet->type == DATA || packet->type == RST) {
    ports_end_time_wait(packet->to);
  }
  if (is_last_fin && sender) {
    timeouts_hear(sender, 1);
  } else if (!is_last_fin && packet->type != RST && packet->type != PROBE_ACK) {
    reset(packet);
  }
}

static void take_reset(struct socket *socket) {
  /* The FINs have crossed, and the connection has ended in order. */
  if (socket->is_input_over && socket->is_output_over && socket->arrived_size == socket->sent_size) {
    socket->timers = (struct tcp_timers){0};
  } else {
    break_connection(socket, socket->state == CONNECTING ? ECONNREFUSED : socket->is_input_over ? EPIPE : ECONNRESET);
  }
}

/* Takes over a packet with data or a FIN. */
static void take_in_order(struct socket *socket, struct packet *packet) {
  if (packet->position != socket->received_size) {
    fail("the lab has lost a segment from %s to %s", packet->from.host->name, packet->to.host->name);
  }
  struct socket *sender = socket_find(packet->from);
  socket->received_size += packet->size;
  if (sender) {
    sender->arrived_size = socket->received_size;
  }
  timeouts_see_arrival(socket, sender);
  if (packet->type == DATA) {
    socket_receive(socket, packet);
    return;
  }
  socket->is_input_over = true;
  socket_show_end(socket);
  free(packet);
}

void tcp_arrive(struct packet *packet) {
  struct socket *socket = packet->type == SYN ? NULL : socket_find(packet->to);
  if (links_is_dead(packet->to.host, packet->from.host)) {
    drop(packet);
  } else if (packet->type == SYN) {
    take_call(packet);
  } else if (!socket || socket->state == BROKEN) {
    take_stray(packet);
  } else if (packet->type == RST) {
    take_reset(socket);
  } else if (packet->type == SYN_ACK) {
    complete_handshake(socket, packet->from);
  } else if (packet->type == DATA || packet->type == FIN) {
    take_in_order(socket, packet);
    return;
  } else {
    timeouts_hear(socket, 0);
    if (packet->type == PROBE) {
      tell_peer(socket, PROBE_ACK);
    }
  }
  free(packet);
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
  socket->inbox_size -= size;
  windows_open(socket, size);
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
    size_t room = socket->state == CONNECTED ? windows_room(socket) : 0;
    return room ? (long)MIN(SEGMENT_SIZE_MAX, room) : -EAGAIN;
  }
  return socket->error && !has_sent ? socket_take_error(socket) : -EPIPE;
}

void tcp_send(struct socket *socket, const char *bytes, size_t size) {
  struct packet *packet = new_segment(socket, DATA, size);
  memcpy(packet->bytes, bytes, size);
  links_send(packet);
  socket->sent_size += size;
  socket->unread_size += size;
  timeouts_see_send(socket);
  /* This shows a full buffer. */
  windows_room(socket);
}

void tcp_end_output(struct socket *socket) {
  if (!socket->is_output_over) {
    socket->is_output_over = true;
    socket->closes_first = !socket->is_input_over;
    socket_show(socket, SIGN_ROOM);
    timeouts_see_send(socket);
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

/* Returns the seconds of SO_LINGER, or -1 if it is off. */
static int linger_seconds(const struct socket *socket) {
  const struct option *option = socket_find_option(socket, SOL_SOCKET, SO_LINGER);
  return option && option->value.linger.l_onoff ? option->value.linger.l_linger : -1;
}

static void close_in_order(struct socket *socket) {
  if (linger_seconds(socket) > 0 && (timeouts_is_stuck(socket) || windows_is_closed(socket))) {
    notice(socket->host, "closes a socket with SO_LINGER and unsent data; in virtual time, close does not wait");
  }
  tcp_end_output(socket);
  if (socket->closes_first) {
    ports_begin_time_wait(socket);
  }
}

void tcp_close(struct socket *socket) {
  if (socket->state == LISTENING) {
    tcp_stop_listening(socket);
  } else if (socket->state != CONNECTED && socket->state != HALF_OPEN) {
    return;
  } else if (links_is_dead(socket->host, socket->peer.host)) {
    vanish(socket);
  } else if (socket->listener || socket->inbox_size > 0 || linger_seconds(socket) == 0) {
    tell_peer(socket, RST);
  } else {
    close_in_order(socket);
  }
}
