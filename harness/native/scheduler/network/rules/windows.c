/* How much a connection holds that its reader has not read: the writer's send buffer, and the reader's receive buffer. */
#include "rules.h"

/* Linux lets the buffers grow, unless a program sets their sizes. On 127.0.0.1 they then hold about this. */
#define GROWN_SEND_SIZE (2372 << 10)
#define GROWN_RECEIVE_SIZE (128 << 10)

static size_t buffer_size(const struct socket *socket, int name, size_t grown) {
  int set = socket_option(socket, SOL_SOCKET, name);
  return set ? (size_t)set : grown;
}

/* Linux lets one more segment into a buffer that is nearly full. */
static size_t window_size(const struct socket *socket) {
  return MAX(buffer_size(socket, SO_SNDBUF, GROWN_SEND_SIZE) + socket->peer_buffer_size, SEGMENT_SIZE_MAX);
}

static void show_if_roomy(struct socket *socket) {
  if (socket->state == CONNECTED && socket->unread_size <= window_size(socket) / 3 * 2) {
    socket_show(socket, SIGN_ROOM);
  }
}

/* Call it after the handshake, and when the socket's options have changed. */
void windows_advertise(struct socket *socket) {
  struct socket *peer = socket_find(socket->peer);
  if (peer) {
    peer->peer_buffer_size = buffer_size(socket, SO_RCVBUF, GROWN_RECEIVE_SIZE);
    show_if_roomy(peer);
  }
  show_if_roomy(socket);
}

/* Returns how many bytes the socket may still send. Only a call on the socket may ask. */
size_t windows_room(struct socket *socket) {
  size_t size = window_size(socket);
  if (socket->unread_size < size) {
    return size - socket->unread_size;
  }
  socket_show(socket, SIGN_FULL);
  return 0;
}

/* Notes that a program has read so many bytes. */
void windows_open(const struct socket *reader, size_t size) {
  struct socket *sender = socket_find(reader->peer);
  if (sender) {
    if (windows_is_closed(sender)) {
      timeouts_hear(sender, 0);
    }
    sender->unread_size -= size;
    timeouts_plan(sender);
    show_if_roomy(sender);
  }
}

/* Returns whether some data waits in the send buffer, because the peer's buffer is full. */
bool windows_is_closed(const struct socket *socket) {
  return socket->unread_size > socket->peer_buffer_size;
}

/* Returns how many bytes the peer has not acknowledged. */
size_t windows_unacked_size(const struct socket *socket) {
  if (socket->state != CONNECTED) {
    return 0;
  }
  size_t waiting = windows_is_closed(socket) ? socket->unread_size - socket->peer_buffer_size : 0;
  return MAX(waiting, socket->sent_size - socket->arrived_size);
}
