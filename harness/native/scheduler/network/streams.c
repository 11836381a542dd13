/* The calls that connect, read and write with TCP. A call that blocks keeps its count of bytes in 'wait.progress'. */
#include "network.h"

long streams_connect(struct thread *thread, struct socket *socket, struct endpoint to) {
  long result = tcp_connect(socket, to);
  if (result != -EINPROGRESS && result != -EALREADY) {
    return result;
  }
  long waited = sockets_await(thread, socket, POLLOUT, 0);
  if (waited != -EAGAIN) {
    return waited;
  }
  /* A repeated call has begun the handshake itself. */
  return thread->wait.is_repeat ? -EINPROGRESS : result;
}

/* Returns the number of bytes, or an error. */
static long read_inbox(struct thread *thread, struct socket *socket, const struct transfer *transfer, size_t offset) {
  size_t done = 0;
  FOREACH (packet, packet, &socket->inbox) {
    size_t count = MIN(packet->size - packet->read_size, transfer->size - offset - done);
    bool discards = transfer->flags & MSG_TRUNC;
    if (count == 0 || !(discards || transfers_store(thread, transfer, offset + done, packet->bytes + packet->read_size, count))) {
      break;
    }
    breakpoints_see_read(thread, packet->from.host, packet->carried, false);
    done += count;
  }
  if (!(transfer->flags & MSG_PEEK)) {
    tcp_take(socket, done);
  }
  return done ? (long)done : -EFAULT;
}

static long await_input(struct thread *thread, struct socket *socket, int flags) {
  long result = tcp_why_no_input(socket, thread->wait.progress);
  return result == -EAGAIN ? sockets_await(thread, socket, POLLIN, flags) : result;
}

/* A peek with MSG_WAITALL leaves the data in the inbox. So the socket must not seem readable while the call waits for more. */
static bool waits_to_peek(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  int flags = transfer->flags;
  if (!(flags & MSG_PEEK) || !(flags & MSG_WAITALL) || socket->inbox_size == 0) {
    return false;
  }
  bool may_grow = socket->inbox_size < transfer->size && socket->state == CONNECTED && !socket->is_input_over;
  bool waits = may_grow && sockets_await(thread, socket, POLLIN, flags) == BLOCKED;
  socket_show_rest(socket, !waits);
  return waits;
}

long streams_read(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  if (waits_to_peek(thread, socket, transfer)) {
    return BLOCKED;
  }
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
  controls_store(thread, socket, transfer, NULL);
  return *done;
}

/* Returns how many bytes the next segment may have, or why there can be none now. */
static long await_room(struct thread *thread, struct socket *socket, int flags) {
  bool has_sent = thread->wait.progress;
  long room = tcp_room(socket, has_sent);
  /* A write that has sent something reports only that. */
  if (room == -EPIPE && !has_sent && !(flags & MSG_NOSIGNAL)) {
    syscall(SYS_tgkill, thread->process->id, thread->id, SIGPIPE);
  }
  return room == -EAGAIN ? sockets_await(thread, socket, POLLOUT, flags) : room;
}

long streams_write(struct thread *thread, struct socket *socket, const struct transfer *transfer) {
  static char bytes[SEGMENT_SIZE_MAX];
  long *done = &thread->wait.progress;
  if (socket->peer.host && breakpoints_catch_send(thread, socket->peer.host)) {
    return BLOCKED;
  }
  do {
    long room = await_room(thread, socket, transfer->flags);
    if (room < 0) {
      return room == BLOCKED || *done == 0 ? room : *done;
    }
    size_t size = MIN((size_t)room, transfer->size - *done);
    if (!transfers_load(thread, transfer, *done, bytes, size)) {
      return -EFAULT;
    }
    if (size > 0) {
      tcp_send(socket, bytes, size);
    }
    *done += size;
  } while ((size_t)*done < transfer->size);
  return *done;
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

long streams_sendfile(struct thread *thread) {
  static char bytes[SEGMENT_SIZE_MAX];
  struct socket *socket = sockets_find(thread);
  if (!socket || socket->type != SOCK_STREAM) {
    /* Callers fall back to read and write. */
    return -EINVAL;
  }
  long *done = &thread->wait.progress;
  for (;;) {
    size_t left = argument(thread, 3) - *done;
    long count = left ? await_room(thread, socket, 0) : 0;
    count = count > 0 ? read_for_sendfile(thread, bytes, MIN(left, (size_t)count)) : count;
    if (count <= 0) {
      return count == BLOCKED || *done == 0 ? count : *done;
    }
    tcp_send(socket, bytes, count);
    *done += count;
  }
}
