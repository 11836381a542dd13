/* Tests the states and queues of TCP between two nodes. This file plays the lab, and the owner of the sockets. */
#include "../../scheduler/network/rules/rules.h"
#include "check.h"

#define SERVER_PORT 80
#define CLOSED_PORT 81

/* What poll would say about a socket. */
struct readiness {
  bool has_input;
  bool is_at_end;
  bool is_full;
  bool is_broken;
};

struct connection {
  struct socket *caller;
  struct socket *callee;
};

static struct host *client;
static struct host *server;
static struct socket *listener;

static struct readiness *readiness_of(const struct socket *socket) {
  return socket->owner_data;
}

static uint32_t renew(struct socket *socket) {
  static uint32_t count;
  *readiness_of(socket) = (struct readiness){0};
  return ++count;
}

static uint32_t adopt(struct socket *socket) {
  socket->owner_data = allocate(sizeof(struct readiness));
  return renew(socket);
}

static void show(struct socket *socket, enum sign sign) {
  struct readiness *readiness = readiness_of(socket);
  if (sign == SIGN_INPUT || sign == SIGN_NO_INPUT) {
    readiness->has_input = sign == SIGN_INPUT;
  }
  if (sign == SIGN_FULL || sign == SIGN_ROOM) {
    readiness->is_full = sign == SIGN_FULL;
  }
  readiness->is_at_end |= sign == SIGN_END;
  readiness->is_broken |= sign == SIGN_BROKEN;
}

static void forget(struct socket *socket) {
  free(socket->owner_data);
}

static void pass_on(const struct packet *packet) {
  size_t size = sizeof *packet + packet->size;
  links_carry(memcpy(allocate(size), packet, size));
}

static void see_port(const struct host *host, uint16_t port, bool is_open) {
  CHECK(host == server && port == SERVER_PORT && is_open);
}

static void deliver_all(void) {
  for (int64_t next; (next = links_deliver()) != NEVER;) {
    now = next;
  }
}

static long dial(struct socket *socket, uint16_t port) {
  return tcp_connect(socket, (struct endpoint){server->address, port});
}

static struct connection establish(void) {
  struct socket *caller = socket_new(client, AF_INET, SOCK_STREAM);
  dial(caller, SERVER_PORT);
  deliver_all();
  struct socket *callee = tcp_next_caller(listener);
  tcp_accept(callee);
  return (struct connection){caller, callee};
}

static void listener_gets_a_caller_only_after_the_handshake(void) {
  struct socket *caller = socket_new(client, AF_INET, SOCK_STREAM);
  CHECK(dial(caller, SERVER_PORT) == -EINPROGRESS);
  CHECK(dial(caller, SERVER_PORT) == -EALREADY);
  /* Only the SYN arrives. */
  now = links_deliver();
  links_deliver();
  CHECK(!tcp_next_caller(listener) && !readiness_of(listener)->has_input && readiness_of(caller)->is_full);
  deliver_all();
  CHECK(tcp_next_caller(listener) && readiness_of(listener)->has_input && !readiness_of(caller)->is_full);
  CHECK(dial(caller, SERVER_PORT) == 0);
  CHECK(dial(caller, SERVER_PORT) == -EISCONN);
  tcp_accept(tcp_next_caller(listener));
  CHECK(!tcp_next_caller(listener));
}

static void refused_socket_can_connect_again(void) {
  struct socket *caller = socket_new(client, AF_INET, SOCK_STREAM);
  dial(caller, CLOSED_PORT);
  deliver_all();
  CHECK(readiness_of(caller)->is_broken);
  CHECK(dial(caller, SERVER_PORT) == -ECONNREFUSED);
  CHECK(dial(caller, SERVER_PORT) == -EINPROGRESS);
  deliver_all();
  CHECK(dial(caller, SERVER_PORT) == 0);
  tcp_accept(tcp_next_caller(listener));
}

static void bytes_arrive_in_order_and_before_the_end(void) {
  struct connection both = establish();
  CHECK(tcp_why_no_input(both.callee, false) == -EAGAIN);
  tcp_send(both.caller, "abc", 3);
  tcp_send(both.caller, "def", 3);
  socket_shut_down(both.caller, SHUT_WR);
  deliver_all();
  tcp_take(both.callee, 4);
  const struct packet *rest = TAILQ_FIRST(&both.callee->inbox);
  CHECK(both.callee->inbox_size == 2 && rest->bytes[rest->read_size] == 'e' && readiness_of(both.callee)->has_input);
  tcp_take(both.callee, 2);
  CHECK(!readiness_of(both.callee)->has_input && readiness_of(both.callee)->is_at_end);
  CHECK(tcp_why_no_input(both.callee, false) == 0);
  CHECK(tcp_room(both.caller, false) == -EPIPE && tcp_room(both.callee, false) > 0);
}

static void writer_waits_until_much_of_a_full_window_is_read(void) {
  static const char bytes[SEGMENT_SIZE_MAX];
  struct connection both = establish();
  for (long room; (room = tcp_room(both.caller, false)) > 0;) {
    tcp_send(both.caller, bytes, room);
  }
  deliver_all();
  CHECK(tcp_room(both.caller, false) == -EAGAIN);
  tcp_take(both.callee, 1);
  CHECK(readiness_of(both.caller)->is_full);
  tcp_take(both.callee, both.callee->inbox_size / 2);
  CHECK(!readiness_of(both.caller)->is_full && tcp_room(both.caller, false) == SEGMENT_SIZE_MAX);
}

static void close_with_unread_data_resets_the_peer_once(void) {
  struct connection both = establish();
  tcp_send(both.caller, "unread", 6);
  deliver_all();
  socket_close(both.callee);
  deliver_all();
  CHECK(tcp_why_no_input(both.caller, false) == -ECONNRESET);
  CHECK(tcp_room(both.caller, false) == -EPIPE);
}

static struct host *add_node(const char *name, uint32_t address) {
  struct host *host = add_host(name);
  host->address = address;
  host->is_node = true;
  return host;
}

int main(void) {
  static const struct socket_owner owner = {.adopt = adopt, .renew = renew, .show = show, .forget = forget};
  socket_begin(&owner);
  addresses_begin(see_port);
  links_begin(pass_on);
  client = add_node("client", 0x0a000001);
  server = add_node("server", 0x0a000002);
  listener = socket_new(server, AF_INET, SOCK_STREAM);
  CHECK(addresses_bind(listener, (struct endpoint){INADDR_ANY, SERVER_PORT}) == 0);
  CHECK(tcp_listen(listener) == 0);

  listener_gets_a_caller_only_after_the_handshake();
  refused_socket_can_connect_again();
  bytes_arrive_in_order_and_before_the_end();
  writer_waits_until_much_of_a_full_window_is_read();
  close_with_unread_data_resets_the_peer_once();
  return 0;
}
