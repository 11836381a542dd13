/* The calls on sockets. They copy arguments and data, and let threads wait. The folder 'rules' decides what the sockets do. */
#ifndef NETWORK_H
#define NETWORK_H

#include "../threads/threads.h"
#include "rules/rules.h"

/* Is told what happens in the network. */
struct network_observer {
  /* A packet from one node to another is lost, unless the observer gives a copy to links_carry. */
  packet_observer *sent;
  port_observer *port_changed;
};

/* controls.c */
uint32_t controls_load_source(const struct thread *thread, const struct transfer *transfer);
void controls_store(const struct thread *thread, const struct socket *socket, const struct transfer *transfer,
                    const struct packet *datagram);

/* datagrams.c */
long datagrams_read(struct thread *thread, struct socket *socket, const struct transfer *transfer);
long datagrams_write(struct thread *thread, struct socket *socket, const struct transfer *transfer);

/* names.c */
long names_load(const struct thread *thread, uint64_t at, uint32_t size, struct endpoint *endpoint);
long names_load_peer(const struct thread *thread, const struct socket *socket, uint64_t at, uint32_t size, struct endpoint *endpoint);
struct in6_addr names_as_six(uint32_t address);
void names_store(const struct thread *thread, const struct socket *socket, struct endpoint endpoint, uint64_t at, uint64_t size_at);

/* options.c */
int64_t options_timeout(const struct socket *socket, short events);
handler options_set, options_get, options_control;

/* settings.c */
struct setting {
  int level;
  int name;
  enum setting_kind {
    FLAG,
    NUMBER,
    BUFFER_SIZE,
    TIME,
    LINGER,
    GROUP,
    /* Its value is only kept. */
    BYTES
  } kind;
  int usual;
  /* The range of a number. */
  int least;
  int most;
  /* The name of an option whose effect the scheduler lacks, or null. */
  const char *lacking;
};
const struct setting *settings_find(int level, int name);

/* sockets.c */
void sockets_begin(const struct network_observer *observer);
void sockets_see_closes(void);
struct socket *sockets_find(struct thread *thread);
long sockets_await(struct thread *thread, const struct socket *socket, short events, int flags);
handler sockets_create, sockets_bind, sockets_listen, sockets_accept, sockets_connect, sockets_shutdown, sockets_name;

/* streams.c */
long streams_connect(struct thread *thread, struct socket *socket, struct endpoint to);
long streams_read(struct thread *thread, struct socket *socket, const struct transfer *transfer);
long streams_write(struct thread *thread, struct socket *socket, const struct transfer *transfer);
handler streams_sendfile;

/* tables.c */
int tables_state_of(const struct socket *socket);
void tables_print(FILE *text, const struct host *host, const char *path);

#endif
