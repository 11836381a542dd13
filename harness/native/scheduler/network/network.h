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

/* datagrams.c */
long datagrams_read(struct thread *thread, struct socket *socket, const struct transfer *transfer);
long datagrams_write(struct thread *thread, struct socket *socket, const struct transfer *transfer);

/* names.c */
long names_load(const struct thread *thread, uint64_t at, uint32_t size, struct endpoint *endpoint);
void names_store(const struct thread *thread, const struct socket *socket, struct endpoint endpoint, uint64_t at, uint64_t size_at);

/* options.c */
int64_t options_timeout(const struct socket *socket, short events);
handler options_set, options_get, options_control;

/* sockets.c */
void sockets_begin(const struct network_observer *observer);
struct socket *sockets_find(struct thread *thread);
long sockets_await(struct thread *thread, const struct socket *socket, short events, int flags);
void sockets_tell_flags(const struct thread *thread, const struct transfer *transfer, int flags);
handler sockets_create, sockets_bind, sockets_listen, sockets_accept, sockets_connect, sockets_shutdown, sockets_name;

/* streams.c */
long streams_connect(struct thread *thread, struct socket *socket, struct endpoint to);
long streams_read(struct thread *thread, struct socket *socket, const struct transfer *transfer);
long streams_write(struct thread *thread, struct socket *socket, const struct transfer *transfer);
handler streams_sendfile;

#endif
