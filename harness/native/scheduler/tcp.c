/* Connections. Acknowledgements carry nothing that a program can read, so they are no packets: they take effect at once. */
#include "network.h"

/* A writer blocks when its peer has not read this much. The buffers of Linux hold about the same on 127.0.0.1. */
#define WINDOW_SIZE (2500 << 10)

static struct socket *find(struct side side) {
  FOREACH (socket, socket, &side.host->sockets) {
    if (socket->token.number == side.socket) {
      return socket;
    }
  }
  return NULL;
}

static struct packet *new_segment(const struct socket *socket, enum packet_type type, size_t size) {
  struct packet *packet = links_new_packet(type, sockets_own_side(socket), socket->peer, size);
  packet->position = socket->sent_size;
  return packet;
}

static void tell_peer(const struct socket *socket, enum packet_type type) {
  links_send(new_segment(socket, type, 0));
}

/* A broken socket leaves its host's list. But one that has made its listener readable stays until it is accepted. */
static void break_connection(struct socket *socket) {
  bool is_half_open = socket->state == HALF_OPEN;
  socket->error = socket->state == CONNECTING ? ECONNREFUSED : socket->is_input_over ? EPIPE : ECONNRESET;
  socket->state = BROKEN;
  if (is_half_open) {
    sockets_close(&socket->token);
  } else if (!socket->listener) {
    tcp_show_state(socket);
  }
}

/* Tells a token what has happened to its socket. */
void tcp_show_state(struct socket *socket) {
  if (socket->inbox_size > 0) {
    tokens_show_input(&socket->token);
  }
  if (socket->is_input_over) {
    tokens_show_end(&socket->token);
  }
  if (socket->state == BROKEN) {
    TAILQ_REMOVE(&socket->token.host->sockets, socket, link);
    tokens_break(&socket->token);
  }
}

static long begin_connection(struct thread *thread, struct socket *socket, struct endpoint to) {
  socket->peer = addresses_route(socket, to);
  if (!socket->peer.host || addresses_ensure_port(socket)) {
    return socket->peer.host ? -EADDRNOTAVAIL : -ENETUNREACH;
  }
  if (socket->state == BROKEN) {
    tokens_renew(thread, &socket->token);
    TAILQ_INSERT_TAIL(&socket->token.host->sockets, socket, link);
  }
  socket->local.address = addresses_source(socket, socket->peer.endpoint.address);
  socket->state = CONNECTING;
  tokens_choke(thread, &socket->token);
  tell_peer(socket, SYN);
  return 0;
}

long tcp_connect(struct thread *thread, struct socket *socket, struct endpoint to) {
  if (socket->was_connected || socket->state == LISTENING) {
    /* The first call after the handshake reports the success. */
    bool is_news = !socket->is_connection_told && !socket->is_accepted && socket->was_connected;
    socket->is_connection_told = true;
    return is_news ? 0 : -EISCONN;
  }
  if (socket->error) {
    return sockets_take_error(thread, socket);
  }
  bool has_begun = socket->state == CONNECTING;
  long result = has_begun ? 0 : begin_connection(thread, socket, to);
  result = result ? result : sockets_await(thread, socket, POLLOUT, 0);
  return result != -EAGAIN ? result : has_begun && !thread->wait.is_repeat ? -EALREADY : -EINPROGRESS;
}

struct socket *tcp_next_caller(const struct socket *listener) {
  FOREACH (socket, socket, &listener->token.host->sockets) {
    if (socket->listener == listener && socket->state != HALF_OPEN) {
      return socket;
    }
  }
  return NULL;
}

/* Returns false if nobody listens. */
static bool answer_call(const struct packet *packet) {
  struct socket *listener = addresses_find_receiver(packet);
  if (!listener) {
    return false;
  }
  struct socket *socket = sockets_new(packet->to.host, listener->family, SOCK_STREAM);
  socket->state = HALF_OPEN;
  socket->is_accepted = true;
  socket->listener = listener;
  socket->local = listener->local.address ? listener->local : packet->to.endpoint;
  socket->peer = packet->from;
  if (packet->to.host->hides_callers && packet->from.host != packet->to.host) {
    socket->peer.endpoint.address = INADDR_LOOPBACK;
  }
  options_copy(socket, listener);
  tell_peer(socket, SYN_ACK);
  return true;
}

static void complete_handshake(struct socket *caller, struct side answerer) {
  caller->peer.socket = answerer.socket;
  caller->state = CONNECTED;
  caller->was_connected = true;
  tokens_unchoke(&caller->token);
  struct socket *callee = find(answerer);
  if (callee) {
    callee->state = CONNECTED;
    callee->was_connected = true;
    tokens_show_input(&callee->listener->token);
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
    tokens_show_end(&socket->token);
  } else {
    socket->received_size += packet->size;
    sockets_receive(socket, packet);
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
      tokens_unchoke(&sender->token);
    }
  }
}

/* Returns the number of bytes, or an error. */
static long read_inbox(struct thread *thread, struct socket *socket, const struct transfer *transfer, size_t offset) {
  bool takes = !(transfer->flags & MSG_PEEK);
  size_t done = 0;
  FOREACH (packet, packet, &socket->inbox) {
    size_t count = MIN(packet->size - packet->read_size, transfer->size - offset - done);
    if (count == 0 || !transfers_store(thread, transfer, offset + done, packet->bytes + packet->read_size, count)) {
      break;
    }
    done += count;
    packet->read_size += takes ? count : 0;
    if (packet->read_size == packet->size) {
      TAILQ_REMOVE(&socket->inbox, packet, link);
      free(packet);
    }
  }
  if (takes) {
    acknowledge(socket, done);
    tokens_take_input(thread, &socket->token, socket->inbox_size > 0);
  }
  return done ? (long)done : -EFAULT;
}

static long await_input(struct thread *thread, struct socket *socket, int flags) {
  if (socket->is_input_over) {
    return 0;
  }
  if (socket->state == BROKEN) {
    return thread->wait.progress ? 0 : sockets_take_error(thread, socket);
  }
  return socket->state == UNCONNECTED || socket->state == LISTENING ? -ENOTCONN : sockets_await(thread, socket, POLLIN, flags);
}

long tcp_read(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  long *done = &thread->wait.progress;
  long result = socket->inbox_size > 0 && transfer->size > 0 ? read_inbox(thread, socket, transfer, *done) : 0;
  *done += MAX(result, 0);
  bool wants_all = (transfer->flags & MSG_WAITALL) && !(transfer->flags & MSG_PEEK);
  if (result >= 0 && (size_t)*done < transfer->size && (*done == 0 || wants_all)) {
    result = await_input(thread, socket, transfer->flags);
  }
  if (result == BLOCKED || (result < 0 && *done == 0)) {
    return result;
  }
  socklen_t no_name = 0;
  if (transfer->name) {
    STORE(thread, transfer->name_size_at, no_name);
  }
  sockets_tell_flags(thread, transfer, 0);
  return *done;
}

/* Returns how many bytes the next segment may have, or why there can be none now. */
long tcp_await_room(struct thread *thread, struct socket *socket, int flags) {
  if (socket->state == CONNECTING || (socket->state == CONNECTED && !socket->is_output_over)) {
    bool has_room = socket->state == CONNECTED && socket->unread_size < WINDOW_SIZE;
    return has_room ? (long)MIN(SEGMENT_SIZE_MAX, WINDOW_SIZE - socket->unread_size) : sockets_await(thread, socket, POLLOUT, flags);
  }
  /* A write that has sent something reports only that. */
  if (thread->wait.progress) {
    return -EPIPE;
  }
  long error = socket->error ? sockets_take_error(thread, socket) : -EPIPE;
  if (error == -EPIPE && !(flags & MSG_NOSIGNAL)) {
    syscall(SYS_tgkill, thread->process->id, thread->id, SIGPIPE);
  }
  return error;
}

void tcp_send(struct thread *thread, struct socket *socket, const char *bytes, size_t size) {
  struct packet *packet = new_segment(socket, DATA, size);
  memcpy(packet->bytes, bytes, size);
  links_send(packet);
  socket->sent_size += size;
  socket->unread_size += size;
  if (socket->unread_size >= WINDOW_SIZE) {
    tokens_choke(thread, &socket->token);
  }
}

long tcp_write(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  static char bytes[SEGMENT_SIZE_MAX];
  long *done = &thread->wait.progress;
  if (socket->peer.host && breakpoints_catch(thread, socket->peer.host)) {
    return BLOCKED;
  }
  do {
    long room = tcp_await_room(thread, socket, transfer->flags);
    if (room < 0) {
      return room == BLOCKED || *done == 0 ? room : *done;
    }
    size_t size = MIN((size_t)room, transfer->size - *done);
    if (!transfers_load(thread, transfer, *done, bytes, size)) {
      return -EFAULT;
    }
    if (size > 0) {
      tcp_send(thread, socket, bytes, size);
    }
    *done += size;
  } while ((size_t)*done < transfer->size);
  return *done;
}

void tcp_end_output(struct socket *socket) {
  if (!socket->is_output_over) {
    socket->is_output_over = true;
    tokens_unchoke(&socket->token);
    tell_peer(socket, FIN);
  }
}

void tcp_stop_listening(struct socket *listener) {
  addresses_announce(listener, false);
  listener->state = UNCONNECTED;
  FOREACH (socket, socket, &listener->token.host->sockets) {
    if (socket->listener == listener) {
      sockets_close(&socket->token);
    }
  }
}

void tcp_close(struct socket *socket) {
  if (socket->state == LISTENING) {
    tcp_stop_listening(socket);
  } else if (socket->state != CONNECTED && socket->state != HALF_OPEN) {
    return;
  } else if (socket->listener || socket->inbox_size > 0 || options_abort_at_close(socket)) {
    tell_peer(socket, RST);
  } else {
    tcp_end_output(socket);
  }
}
