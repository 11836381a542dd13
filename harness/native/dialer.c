/*
 * dialer
 *
 * Holds TCP connections for the lab. It runs under the scheduler, so the lab's own clients reach the nodes in virtual time.
 *
 * Requests come on standard input, and events go to standard output. Each is a header of three numbers with 4 bytes in network order
 * (kind, connection, size), and then its bytes. The lab chooses the number of a connection, and uses it only once.
 *
 *   kind   as a request                            as an event
 *   OPEN   connect to an IPv4 address and a port   the connection is established
 *   DATA   send these bytes, only after OPEN       these bytes have arrived
 *   CLOSE  close it, and drop what is unsent       it has ended; the bytes name the error, if there was one
 *
 * Each system call is slow under the scheduler, so one read takes all requests, and one write reports all events of a round.
 * The program ends with its standard input.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/queue.h>
#include <sys/socket.h>
#include <unistd.h>

#define READ_BYTES (1 << 16)
#define EVENTS_MAX 256

enum kind {
  OPEN,
  DATA,
  CLOSE
};

struct header {
  uint32_t kind;
  uint32_t connection;
  uint32_t size;
};

struct buffer {
  char *bytes;
  size_t size;
  size_t room;
};

struct connection {
  LIST_ENTRY(connection) link;
  uint32_t number;
  int socket;
  bool is_established;
  bool awaits_room;
  struct buffer unsent;
};

LIST_HEAD(connection_list, connection);
static struct connection_list connections;
static struct buffer requests;
static struct buffer events;
static char received[READ_BYTES];
static int poller;

static void need(bool is_ok, const char *what) {
  if (!is_ok) {
    perror(what);
    exit(1);
  }
}

static void append(struct buffer *buffer, const void *bytes, size_t size) {
  if (size == 0) {
    return;
  }
  if (buffer->size + size > buffer->room) {
    buffer->room = 2 * (buffer->size + size);
    char *larger = realloc(buffer->bytes, buffer->room);
    need(larger, "realloc");
    buffer->bytes = larger;
  }
  memcpy(buffer->bytes + buffer->size, bytes, size);
  buffer->size += size;
}

static void consume(struct buffer *buffer, size_t size) {
  if (size > 0) {
    buffer->size -= size;
    memmove(buffer->bytes, buffer->bytes + size, buffer->size);
  }
}

static void tell(enum kind kind, const struct connection *connection, const char *bytes, size_t size) {
  struct header header = {htonl(kind), htonl(connection->number), htonl(size)};
  append(&events, &header, sizeof header);
  append(&events, bytes, size);
}

static void drop(struct connection *connection) {
  close(connection->socket);
  LIST_REMOVE(connection, link);
  free(connection->unsent.bytes);
  free(connection);
}

static void end(struct connection *connection, int error) {
  const char *reason = error ? strerror(error) : "";
  tell(CLOSE, connection, reason, strlen(reason));
  drop(connection);
}

static void watch(struct connection *connection, int operation, bool awaits_room) {
  struct epoll_event wanted = {.events = EPOLLIN | (awaits_room ? EPOLLOUT : 0), .data.ptr = connection};
  need(epoll_ctl(poller, operation, connection->socket, &wanted) == 0, "epoll_ctl");
  connection->awaits_room = awaits_room;
}

static void dial(uint32_t number, const char *bytes) {
  struct sockaddr_in to = {.sin_family = AF_INET};
  memcpy(&to.sin_addr, bytes, sizeof to.sin_addr);
  memcpy(&to.sin_port, bytes + sizeof to.sin_addr, sizeof to.sin_port);
  struct connection *connection = calloc(1, sizeof *connection);
  need(connection, "calloc");
  connection->number = number;
  connection->socket = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  /* A lack of sockets must not look like a node's refusal. */
  need(connection->socket >= 0, "socket");
  LIST_INSERT_HEAD(&connections, connection, link);
  setsockopt(connection->socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  if (connect(connection->socket, (struct sockaddr *)&to, sizeof to) == 0 || errno == EINPROGRESS) {
    watch(connection, EPOLL_CTL_ADD, true);
  } else {
    end(connection, errno);
  }
}

static void send_rest(struct connection *connection) {
  struct buffer *unsent = &connection->unsent;
  ssize_t count = unsent->size ? send(connection->socket, unsent->bytes, unsent->size, MSG_NOSIGNAL) : 0;
  if (count < 0 && errno != EAGAIN) {
    end(connection, errno);
    return;
  }
  consume(unsent, count < 0 ? 0 : count);
  if (connection->awaits_room != (unsent->size > 0)) {
    watch(connection, EPOLL_CTL_MOD, unsent->size > 0);
  }
}

static void serve(enum kind kind, uint32_t number, const char *bytes, size_t size) {
  if (kind == OPEN) {
    dial(number, bytes);
    return;
  }
  struct connection *connection = LIST_FIRST(&connections);
  while (connection && connection->number != number) {
    connection = LIST_NEXT(connection, link);
  }
  /* The lab may not have heard yet that the connection has ended. */
  if (connection && kind == DATA) {
    append(&connection->unsent, bytes, size);
    send_rest(connection);
  } else if (connection) {
    drop(connection);
  }
}

/* Returns false at the end of the input. */
static bool serve_requests(void) {
  ssize_t count = read(STDIN_FILENO, received, sizeof received);
  if (count <= 0) {
    return false;
  }
  append(&requests, received, count);
  size_t done = 0;
  for (struct header header; requests.size - done >= sizeof header;) {
    memcpy(&header, requests.bytes + done, sizeof header);
    size_t size = ntohl(header.size);
    if (requests.size - done - sizeof header < size) {
      break;
    }
    serve(ntohl(header.kind), ntohl(header.connection), requests.bytes + done + sizeof header, size);
    done += sizeof header + size;
  }
  consume(&requests, done);
  return true;
}

static void establish(struct connection *connection) {
  if (!connection->is_established) {
    connection->is_established = true;
    tell(OPEN, connection, NULL, 0);
  }
}

static void serve_socket(struct connection *connection, uint32_t ready) {
  if (ready & ~EPOLLOUT) {
    ssize_t count = read(connection->socket, received, sizeof received);
    if (count == 0 || (count < 0 && errno != EAGAIN)) {
      end(connection, count < 0 ? errno : 0);
      return;
    }
    if (count > 0) {
      establish(connection);
      tell(DATA, connection, received, count);
    }
  }
  if (ready & EPOLLOUT) {
    establish(connection);
    send_rest(connection);
  }
}

static void report_events(void) {
  while (events.size > 0) {
    ssize_t count = write(STDOUT_FILENO, events.bytes, events.size);
    need(count > 0, "write");
    consume(&events, count);
  }
}

int main(void) {
  poller = epoll_create1(0);
  need(epoll_ctl(poller, EPOLL_CTL_ADD, STDIN_FILENO, &(struct epoll_event){.events = EPOLLIN}) == 0, "epoll_ctl");
  for (;;) {
    struct epoll_event ready[EVENTS_MAX];
    int count = epoll_wait(poller, ready, EVENTS_MAX, -1);
    need(count >= 0 || errno == EINTR, "epoll_wait");
    bool has_requests = false;
    for (int index = 0; index < count; index++) {
      if (ready[index].data.ptr) {
        serve_socket(ready[index].data.ptr, ready[index].events);
      } else {
        has_requests = true;
      }
    }
    /* The requests come last, because they may free a connection that is ready. */
    if (has_requests && !serve_requests()) {
      return 0;
    }
    report_events();
  }
}
