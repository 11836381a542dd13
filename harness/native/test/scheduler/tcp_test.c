/* Tests the states, queues and timers of TCP between two nodes. This file plays the lab, and the owner of the sockets. */
#include "../../scheduler/network/rules/rules.h"
#include "check.h"

#include <netinet/tcp.h>

#define SERVER_PORT 80
#define CLOSED_PORT 81
#define SERVICE_PORT 4369
/* No packet takes longer. */
#define MOMENT (10 * MILLISECOND)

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
/* The packets of this host wait in the lab. */
static const struct host *cut_host;
static struct packet_queue held = TAILQ_HEAD_INITIALIZER(held);
static int notice_count;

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
  readiness->is_at_end |= sign == SIGN_END || sign == SIGN_HANG_UP;
  readiness->is_broken |= sign == SIGN_BROKEN;
}

static void forget(struct socket *socket) {
  free(socket->owner_data);
}

static void pass_on(const struct packet *packet) {
  size_t size = sizeof *packet + packet->size;
  struct packet *copy = memcpy(allocate(size), packet, size);
  if (packet->from.host == cut_host) {
    TAILQ_INSERT_TAIL(&held, copy, link);
  } else {
    links_carry(copy);
  }
}

static void see_port(const struct host *host, uint16_t port, bool is_open) {
  (void)host, (void)port, (void)is_open;
}

static void count_notice(const struct host *host, const char *text) {
  (void)host, (void)text;
  notice_count++;
}

static void pass_time(int64_t span) {
  int64_t end = now + span;
  for (int64_t next; (next = links_deliver()) <= end;) {
    now = next;
  }
  now = end;
}

static void deliver_all(void) {
  pass_time(MOMENT);
}

static void heal(void) {
  cut_host = NULL;
  FOREACH (packet, packet, &held) {
    TAILQ_REMOVE(&held, packet, link);
    links_carry(packet);
  }
  deliver_all();
}

static void set(struct socket *socket, int level, int name, int value) {
  socket_set_option(socket, &(struct option){.level = level, .name = name, .value.number = value});
  timeouts_plan(socket);
}

static struct socket *listen_at(struct host *host, uint16_t port) {
  struct socket *socket = socket_new(host, AF_INET, SOCK_STREAM);
  set(socket, SOL_SOCKET, SO_REUSEADDR, 1);
  CHECK(ports_bind(socket, (struct endpoint){INADDR_ANY, port}) == 0);
  CHECK(tcp_listen(socket, SOMAXCONN) == 0);
  return socket;
}

static void switch_server_off(void) {
  server->is_off = true;
  while (!TAILQ_EMPTY(sockets_of(server))) {
    socket_close(TAILQ_FIRST(sockets_of(server)));
  }
  deliver_all();
}

static void switch_server_on(void) {
  server->is_off = false;
  listener = listen_at(server, SERVER_PORT);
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

static void check_times_out_after(const struct socket *socket, int64_t span) {
  pass_time(span - 5 * MOMENT);
  CHECK(!socket->error);
  pass_time(10 * MOMENT);
  CHECK(socket->error == ETIMEDOUT && readiness_of(socket)->is_broken);
}

static void keep_alive(struct socket *socket) {
  set(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
  set(socket, IPPROTO_TCP, TCP_KEEPIDLE, 5);
  set(socket, IPPROTO_TCP, TCP_KEEPINTVL, 2);
  set(socket, IPPROTO_TCP, TCP_KEEPCNT, 3);
}

static void keepalive_spares_a_peer_that_answers(void) {
  struct connection both = establish();
  keep_alive(both.caller);
  pass_time(100 * SECOND);
  CHECK(both.caller->state == CONNECTED && !readiness_of(both.callee)->has_input);
  socket_close(both.caller);
}

static void keepalive_notices_a_cut_of_either_direction(void) {
  for (const struct host *host = client; host <= server; host++) {
    struct connection both = establish();
    keep_alive(both.caller);
    cut_host = host;
    check_times_out_after(both.caller, (5 + 3 * 2) * SECOND);
    heal();
  }
}

static void user_timeout_replaces_the_count_of_probes(void) {
  struct connection both = establish();
  keep_alive(both.caller);
  set(both.caller, IPPROTO_TCP, TCP_USER_TIMEOUT, 6000);
  cut_host = client;
  check_times_out_after(both.caller, (5 + 2) * SECOND);
  heal();
}

static void unacknowledged_data_ends_a_connection(void) {
  struct connection patient = establish();
  struct connection hasty = establish();
  set(hasty.caller, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
  cut_host = client;
  tcp_send(patient.caller, "x", 1);
  tcp_send(hasty.caller, "x", 1);
  int64_t began = now;
  check_times_out_after(hasty.caller, 1200 * MILLISECOND);
  check_times_out_after(patient.caller, began + 924600 * MILLISECOND - now);
  heal();
}

static void short_cut_ends_no_connection(void) {
  struct connection both = establish();
  set(both.caller, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
  cut_host = server;
  tcp_send(both.callee, "x", 1);
  pass_time(500 * MILLISECOND);
  tcp_send(both.caller, "x", 1);
  pass_time(500 * MILLISECOND);
  heal();
  pass_time(1000 * SECOND);
  CHECK(both.caller->state == CONNECTED && both.callee->state == CONNECTED);
}

static void acknowledgements_wait_behind_stuck_data(void) {
  struct connection both = establish();
  set(both.caller, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
  cut_host = server;
  tcp_send(both.callee, "x", 1);
  pass_time(SECOND);
  tcp_send(both.caller, "x", 1);
  check_times_out_after(both.caller, 1200 * MILLISECOND);
  heal();
}

static void unanswered_handshake_times_out(void) {
  struct socket *caller = socket_new(client, AF_INET, SOCK_STREAM);
  cut_host = client;
  dial(caller, SERVER_PORT);
  check_times_out_after(caller, 127 * SECOND);
  heal();
}

static void node_without_power_is_silent_until_its_peers_send(void) {
  struct connection idle = establish();
  struct connection busy = establish();
  struct socket *caller = socket_new(client, AF_INET, SOCK_STREAM);
  switch_server_off();
  tcp_send(busy.caller, "x", 1);
  dial(caller, SERVER_PORT);
  pass_time(5 * SECOND);
  CHECK(tcp_why_no_input(idle.caller, false) == -EAGAIN && tcp_why_no_input(busy.caller, false) == -EAGAIN);
  CHECK(caller->state == CONNECTING);
  switch_server_on();
  pass_time(5 * SECOND);
  CHECK(tcp_why_no_input(idle.caller, false) == -EAGAIN && tcp_why_no_input(busy.caller, false) == -ECONNRESET);
  CHECK(caller->state == CONNECTED);
  tcp_accept(tcp_next_caller(listener));
  tcp_send(idle.caller, "x", 1);
  deliver_all();
  CHECK(tcp_why_no_input(idle.caller, false) == -ECONNRESET);
}

static void clients_of_the_lab_see_a_power_loss_at_once(void) {
  client->is_node = false;
  struct connection both = establish();
  switch_server_off();
  CHECK(tcp_why_no_input(both.caller, false) == 0);
  struct socket *caller = socket_new(client, AF_INET, SOCK_STREAM);
  dial(caller, SERVER_PORT);
  tcp_send(both.caller, "x", 1);
  deliver_all();
  CHECK(caller->error == ECONNREFUSED && both.caller->error == EPIPE);
  switch_server_on();
  client->is_node = true;
}

static void blocked_writer_learns_of_a_power_loss(void) {
  static const char bytes[SEGMENT_SIZE_MAX];
  struct connection both = establish();
  for (long room; (room = tcp_room(both.caller, false)) > 0;) {
    tcp_send(both.caller, bytes, room);
  }
  deliver_all();
  switch_server_off();
  switch_server_on();
  pass_time(SECOND);
  CHECK(tcp_room(both.caller, false) == -ECONNRESET);
}

static bool is_server_port_free(void) {
  struct socket *socket = socket_new(server, AF_INET, SOCK_STREAM);
  long error = ports_bind(socket, (struct endpoint){INADDR_ANY, SERVER_PORT});
  socket_close(socket);
  return !error;
}

/* Returns the caller of the only connection of a server that has ended. */
static struct socket *outlive_server(void) {
  switch_server_off();
  switch_server_on();
  struct connection both = establish();
  socket_close(both.callee);
  socket_close(listener);
  deliver_all();
  CHECK(!is_server_port_free());
  return both.caller;
}

static void time_wait_ends_after_a_minute_or_a_reset_or_a_power_loss(void) {
  socket_close(outlive_server());
  pass_time(59 * SECOND);
  CHECK(!is_server_port_free());
  pass_time(SECOND);
  CHECK(is_server_port_free());
  tcp_send(outlive_server(), "x", 1);
  deliver_all();
  CHECK(is_server_port_free());
  outlive_server();
  switch_server_off();
  CHECK(is_server_port_free());
  switch_server_on();
}

static struct socket *dial_loopback(struct host *host, uint16_t port) {
  struct socket *socket = socket_new(host, AF_INET, SOCK_STREAM);
  tcp_connect(socket, (struct endpoint){INADDR_LOOPBACK, port});
  deliver_all();
  return socket;
}

static struct host *add_node(const char *name, uint32_t address) {
  struct host *host = add_host(name);
  host->address = address;
  host->is_node = true;
  host->forwards = true;
  return host;
}

static void slow_node_reaches_its_own_service(void) {
  struct host *fast = add_node("fast", 0x0a000003);
  struct host *slow = add_node("slow", 0x0a000004);
  listen_at(fast, SERVICE_PORT);
  struct socket *caller = dial_loopback(slow, SERVICE_PORT);
  CHECK(caller->state == CONNECTING);
  listen_at(slow, SERVICE_PORT);
  pass_time(SECOND);
  CHECK(caller->state == CONNECTED && caller->peer.host == slow && notice_count == 0);
}

static void loopback_leads_to_the_port_of_a_peer(void) {
  struct host *first = add_node("first", 0x0a000005);
  struct host *second = add_node("second", 0x0a000006);
  struct host *late = add_node("late", 0x0a000007);
  first->port = 7000;
  listen_at(first, 9000);
  listen_at(first, 7000);
  CHECK(dial_loopback(late, 7000)->state == CONNECTED);
  listen_at(second, 9001);
  CHECK(dial_loopback(second, 9000)->state == CONNECTED);
  struct socket *caller = dial_loopback(late, 9000);
  pass_time(3 * SECOND);
  CHECK(caller->state == CONNECTED && caller->peer.host == first);
  listen_at(late, 9000);
  CHECK(notice_count == 1);
}

static void declared_port_of_a_node_is_always_its_own(void) {
  struct host *twin = add_node("twin", 0x0a000008);
  twin->port = SERVER_PORT;
  CHECK(dial_loopback(twin, SERVER_PORT)->error == ECONNREFUSED);
}

int main(void) {
  static const struct socket_owner owner = {.adopt = adopt, .renew = renew, .show = show, .forget = forget};
  socket_begin(&owner);
  addresses_begin(see_port);
  links_begin(pass_on);
  notices_begin(count_notice);
  client = add_node("client", 0x0a000001);
  server = add_node("server", 0x0a000002);
  switch_server_on();

  listener_gets_a_caller_only_after_the_handshake();
  refused_socket_can_connect_again();
  bytes_arrive_in_order_and_before_the_end();
  writer_waits_until_much_of_a_full_window_is_read();
  close_with_unread_data_resets_the_peer_once();
  keepalive_spares_a_peer_that_answers();
  keepalive_notices_a_cut_of_either_direction();
  user_timeout_replaces_the_count_of_probes();
  unacknowledged_data_ends_a_connection();
  short_cut_ends_no_connection();
  acknowledgements_wait_behind_stuck_data();
  unanswered_handshake_times_out();
  node_without_power_is_silent_until_its_peers_send();
  clients_of_the_lab_see_a_power_loss_at_once();
  blocked_writer_learns_of_a_power_loss();
  time_wait_ends_after_a_minute_or_a_reset_or_a_power_loss();
  slow_node_reaches_its_own_service();
  loopback_leads_to_the_port_of_a_peer();
  declared_port_of_a_node_is_always_its_own();
  return 0;
}
