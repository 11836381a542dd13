/*
 * The scheduler's own TCP and UDP. The links lose no segment, and the lab decides how long each takes.
 *
 * These rules know no thread, and never wait. A function returns -EAGAIN if its caller must wait, and the owner of the socket gets a sign
 * when that may have changed.
 */
#ifndef NETWORK_RULES_H
#define NETWORK_RULES_H

#include "../../base/base.h"

#include <netinet/in.h>

/* What TCP or UDP can put into one packet of IPv4. */
#define SEGMENT_SIZE_MAX 65000
#define DATAGRAM_SIZE_MAX 65507

/* Addresses are those of IPv4, in the machine's byte order. This one stands for ::1, the only address of IPv6 that a host has. */
#define LOOPBACK6 1

/* The kernel chooses ports from here on. */
#define TEMPORARY_PORT_MIN 61000

/* The defaults of Linux. Times are in seconds. */
#define USUAL_KEEPALIVE_IDLE 7200
#define USUAL_KEEPALIVE_INTERVAL 75
#define USUAL_KEEPALIVE_COUNT 9
#define USUAL_SYN_COUNT 6

/* A socket keeps each multicast group that it has joined as an option of this level, whose name is the address. */
#define GROUP_LEVEL (-1)

struct endpoint {
  uint32_t address;
  uint16_t port;
};

enum packet_type {
  DATAGRAM,
  SYN,
  SYN_ACK,
  DATA,
  FIN,
  RST,
  /* It asks whether the connection still exists. */
  PROBE,
  PROBE_ACK
};

/* Where a packet comes from, or goes to. */
struct side {
  struct host *host;
  struct endpoint endpoint;
  /* The number of its socket, for TCP. */
  uint32_t socket;
};

struct packet {
  TAILQ_ENTRY(packet) link;
  /* When its link took it, and when it arrives. */
  int64_t carried;
  int64_t due;
  enum packet_type type;
  struct side from;
  struct side to;
  /* How many bytes the connection has carried before it. */
  uint32_t position;
  size_t size;
  size_t read_size;
  char bytes[];
};

TAILQ_HEAD(packet_queue, packet);

struct option {
  struct option *next;
  int level;
  int name;
  socklen_t size;
  union {
    int number;
    struct timeval time;
    struct linger linger;
  } value;
};

enum socket_state {
  UNCONNECTED,
  LISTENING,
  CONNECTING,
  /* It has answered a SYN. */
  HALF_OPEN,
  CONNECTED,
  BROKEN
};

struct tcp_timers {
  /* Segments without an acknowledgement, and since when none has come. */
  int unacked_count;
  int64_t unacked_since;
  /* Those of them that have arrived. Their acknowledgements come with the peer's next segment. */
  int stuck_ack_count;
  int64_t heard_at;
  /* Keepalive probes without an answer. */
  int probe_count;
  int64_t probed_at;
  /* When it repeats a lost segment, or 0. */
  int64_t repeat_at;
  int64_t repeat_pause;
};

struct socket {
  TAILQ_ENTRY(socket) link;
  struct host *host;
  uint32_t number;
  /* Only the owner uses this. */
  void *owner_data;
  int family;
  int type;
  enum socket_state state;
  struct endpoint local;
  struct side peer;
  bool is_accepted;
  bool was_connected;
  bool is_connection_told;
  /* Until a program accepts it. */
  struct socket *listener;
  unsigned backlog;
  int error;
  bool is_input_over;
  bool is_output_over;
  /* Whether it has sent its FIN before it got one. */
  bool closes_first;
  struct packet_queue inbox;
  size_t inbox_size;
  uint32_t sent_size;
  uint32_t arrived_size;
  uint32_t received_size;
  /* What it has sent, and its peer has not read. */
  size_t unread_size;
  size_t peer_buffer_size;
  struct tcp_timers timers;
  /* The datagram to which the next write adds (MSG_MORE), or null. */
  struct packet *draft;
  struct option *options;
};

TAILQ_HEAD(socket_list, socket);

/* A change of what a socket is ready for. Only a call on the socket itself gives SIGN_NO_INPUT or SIGN_FULL. */
enum sign {
  /* Data, a caller or an error has come. */
  SIGN_INPUT,
  SIGN_NO_INPUT,
  SIGN_END,
  /* Both directions have ended. */
  SIGN_HANG_UP,
  SIGN_FULL,
  SIGN_ROOM,
  SIGN_BROKEN,
  /* It has left the state UNCONNECTED, or its error has changed. */
  SIGN_STATE
};

/* The code that gives programs a descriptor for each socket. */
struct socket_owner {
  /* Both return a number that no socket has had. The second takes a broken socket that connects again. */
  uint32_t (*adopt)(struct socket *);
  uint32_t (*renew)(struct socket *);
  void (*show)(struct socket *, enum sign);
  void (*forget)(struct socket *);
};

/* addresses.c */
typedef void port_observer(const struct host *host, uint16_t port, bool is_open);
void addresses_begin(port_observer *observer);
bool addresses_is_loopback(uint32_t address);
bool addresses_is_own(const struct host *host, uint32_t address);
bool addresses_is_for_all(const struct host *host, uint32_t address);
void addresses_announce(const struct socket *socket, bool is_open);
bool addresses_is_undecided(const struct host *host, struct endpoint to);
struct side addresses_route(const struct socket *socket, struct endpoint to);
uint32_t addresses_source(const struct socket *socket, uint32_t to);

/* links.c */
typedef void packet_observer(const struct packet *packet);
void links_begin(packet_observer *observer);
struct packet *links_new_packet(enum packet_type type, struct side from, struct side to, size_t size);
bool links_pass_lab(const struct packet *packet);
bool links_is_dead(const struct host *host, const struct host *other);
void links_send(struct packet *packet);
void links_carry(struct packet *packet);
void links_deliver_local(void);
int64_t links_deliver(void);

/* ports.c */
long ports_bind(struct socket *socket, struct endpoint wanted);
long ports_ensure(struct socket *socket);
long ports_prepare_listening(struct socket *socket);
void ports_begin_time_wait(const struct socket *socket);
void ports_end_time_wait(struct side closed);
void ports_lose_power(const struct host *host);
int ports_fit(const struct socket *socket, const struct packet *packet);
struct socket *ports_find_receiver(const struct packet *packet);

/* socket.c */
void socket_begin(const struct socket_owner *owner);
struct socket_list *sockets_of(const struct host *host);
struct socket *socket_find(struct side side);
struct socket *socket_new(struct host *host, int family, int type);
void socket_renew(struct socket *socket);
void socket_show(struct socket *socket, enum sign sign);
void socket_show_rest(struct socket *socket, bool is_input_left);
void socket_show_end(struct socket *socket);
struct side socket_own_side(const struct socket *socket);
long socket_take_error(struct socket *socket);
void socket_receive(struct socket *socket, struct packet *packet);
long socket_shut_down(struct socket *socket, int how);
void socket_close(struct socket *socket);
struct option *socket_find_option(const struct socket *socket, int level, int name);
void socket_set_option(struct socket *socket, const struct option *wanted);
int socket_option(const struct socket *socket, int level, int name);

/* tcp.c */
long tcp_listen(struct socket *socket, unsigned backlog);
long tcp_connect(struct socket *socket, struct endpoint to);
struct socket *tcp_next_caller(const struct socket *listener);
void tcp_accept(struct socket *socket);
void tcp_take(struct socket *socket, size_t size);
long tcp_why_no_input(struct socket *socket, bool has_read);
long tcp_room(struct socket *socket, bool has_sent);
void tcp_send(struct socket *socket, const char *bytes, size_t size);
void tcp_end_output(struct socket *socket);
void tcp_stop_listening(struct socket *listener);
void tcp_close(struct socket *socket);
void tcp_arrive(struct packet *packet);
void tcp_probe(struct socket *socket);
void tcp_time_out(struct socket *socket);

/* timeouts.c */
void timeouts_plan(const struct socket *socket);
void timeouts_see_send(struct socket *socket);
void timeouts_hear(struct socket *socket, int acked_count);
bool timeouts_is_stuck(const struct socket *socket);
void timeouts_see_arrival(struct socket *receiver, struct socket *sender);
void timeouts_see_loss(struct socket *socket);
void timeouts_fire(void);
int64_t timeouts_next(void);

/* udp.c */
long udp_connect(struct socket *socket, struct endpoint to);
long udp_begin(struct socket *socket, struct endpoint to, uint32_t source);
long udp_add(struct socket *socket, const char *bytes, size_t size);
void udp_discard(struct socket *socket);
void udp_send(struct socket *socket);
void udp_take(struct socket *socket);
bool udp_wants_errors(const struct socket *socket);
void udp_arrive(struct packet *packet);

/* windows.c */
void windows_advertise(struct socket *socket);
size_t windows_room(struct socket *socket);
void windows_open(const struct socket *reader, size_t size);
bool windows_is_closed(const struct socket *socket);
size_t windows_unacked_size(const struct socket *socket);

#endif
