/*
 * The scheduler's own TCP and UDP. They have no timers: the links lose no segment, and the lab decides how long each takes.
 *
 *   sockets.c, options.c   the system calls
 *   tcp.c, udp.c           the protocols
 *   addresses.c            ports, and which host an address means
 *   links.c, frames.c      packets on their way, and their form for the lab
 */
#ifndef NETWORK_H
#define NETWORK_H

#include "scheduler.h"

#include <netinet/in.h>

/* What TCP or UDP can put into one packet of IPv4. */
#define SEGMENT_SIZE_MAX 65000
#define DATAGRAM_SIZE_MAX 65507

/* Addresses are those of IPv4, in the machine's byte order. This one stands for ::1, the only address of IPv6 that a host has. */
#define LOOPBACK6 1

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
  RST
};

/* Where a packet comes from, or goes to. */
struct side {
  struct host *host;
  struct endpoint endpoint;
  /* The number of its token, for TCP. */
  uint32_t socket;
};

struct packet {
  TAILQ_ENTRY(packet) link;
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

enum socket_state {
  UNCONNECTED,
  LISTENING,
  CONNECTING,
  /* It has answered a SYN. */
  HALF_OPEN,
  CONNECTED,
  BROKEN
};

struct socket {
  struct token token;
  TAILQ_ENTRY(socket) link;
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
  int error;
  bool is_input_over;
  bool is_output_over;
  struct packet_queue inbox;
  size_t inbox_size;
  uint32_t sent_size;
  uint32_t received_size;
  /* What it has sent, and its peer has not read. */
  size_t unread_size;
  struct option *options;
};

/* addresses.c */
long addresses_load(const struct thread *thread, uint64_t at, uint32_t size, struct endpoint *endpoint);
void addresses_store(const struct thread *thread, const struct socket *socket, struct endpoint endpoint, uint64_t at, uint64_t size_at);
long addresses_bind(struct socket *socket, struct endpoint wanted);
long addresses_ensure_port(struct socket *socket);
void addresses_announce(const struct socket *socket, bool is_open);
bool addresses_is_for_all(const struct host *host, uint32_t address);
struct side addresses_route(const struct socket *socket, struct endpoint to);
uint32_t addresses_source(const struct socket *socket, uint32_t to);
struct socket *addresses_find_receiver(const struct packet *packet);

/* frames.c */
void frames_write(const struct packet *packet);
void frames_carry(const char *bytes, size_t size);

/* links.c */
struct packet *links_new_packet(enum packet_type type, struct side from, struct side to, size_t size);
bool links_pass_lab(const struct packet *packet);
void links_send(struct packet *packet);
void links_carry(struct packet *packet);
void links_deliver_local(void);
int64_t links_deliver(void);

/* options.c */
int options_number(const struct socket *socket, int level, int name);
int64_t options_timeout(const struct socket *socket, short events);
bool options_abort_at_close(const struct socket *socket);
void options_copy(struct socket *to, const struct socket *from);
void options_forget(struct socket *socket);
handler options_set, options_get, options_control;

/* sockets.c */
struct socket *sockets_new(struct host *host, int family, int type);
struct socket *sockets_find(struct thread *thread);
struct side sockets_own_side(const struct socket *socket);
long sockets_take_error(struct thread *thread, struct socket *socket);
long sockets_await(struct thread *thread, const struct socket *socket, short events, int flags);
void sockets_receive(struct socket *socket, struct packet *packet);
void sockets_tell_flags(const struct thread *thread, const struct transfer *transfer, int flags);
void sockets_close(struct token *token);
handler sockets_create, sockets_bind, sockets_listen, sockets_accept, sockets_connect, sockets_shutdown, sockets_name, sockets_sendfile;

/* tcp.c */
long tcp_connect(struct thread *thread, struct socket *socket, struct endpoint to);
struct socket *tcp_next_caller(const struct socket *listener);
void tcp_show_state(struct socket *socket);
long tcp_read(struct thread *thread, struct socket *socket, const struct transfer *transfer);
long tcp_await_room(struct thread *thread, struct socket *socket, int flags);
void tcp_send(struct thread *thread, struct socket *socket, const char *bytes, size_t size);
long tcp_write(struct thread *thread, struct socket *socket, const struct transfer *transfer);
void tcp_end_output(struct socket *socket);
void tcp_stop_listening(struct socket *listener);
void tcp_close(struct socket *socket);
void tcp_arrive(struct packet *packet);

/* udp.c */
long udp_connect(struct socket *socket, struct endpoint to);
long udp_read(struct thread *thread, struct socket *socket, const struct transfer *transfer);
long udp_write(struct thread *thread, struct socket *socket, const struct transfer *transfer);
void udp_arrive(struct packet *packet);

#endif
