/* The tables of sockets in /proc/net. The kernel's own are empty, because it knows none of the scheduler's sockets. */
#include "network.h"

#include <netinet/tcp.h>

/* The kernel prints each four bytes of an address as a number. */
static void print_endpoint(FILE *text, int family, struct endpoint endpoint) {
  struct in6_addr six = names_as_six(endpoint.address);
  for (int index = family == AF_INET ? 3 : 0; index < 4; index++) {
    fprintf(text, "%08X", six.s6_addr32[index]);
  }
  fprintf(text, ":%04X ", endpoint.port);
}

/* Returns the state as Linux numbers it. */
int tables_state_of(const struct socket *socket) {
  static const uint8_t states[] = {
      [UNCONNECTED] = TCP_CLOSE,  [LISTENING] = TCP_LISTEN,      [CONNECTING] = TCP_SYN_SENT,
      [HALF_OPEN] = TCP_SYN_RECV, [CONNECTED] = TCP_ESTABLISHED, [BROKEN] = TCP_CLOSE,
  };
  if (socket->type != SOCK_STREAM || socket->state != CONNECTED) {
    return states[socket->state];
  }
  if (socket->is_input_over) {
    return socket->is_output_over ? TCP_CLOSE : TCP_CLOSE_WAIT;
  }
  return socket->is_output_over ? TCP_FIN_WAIT2 : TCP_ESTABLISHED;
}

static void print_row(FILE *text, int number, const struct socket *socket) {
  bool has_peer = socket->state != UNCONNECTED && socket->state != LISTENING;
  size_t unacked_size = socket->type == SOCK_STREAM ? windows_unacked_size(socket) : 0;
  fprintf(text, "%4d: ", number);
  print_endpoint(text, socket->family, socket->local);
  print_endpoint(text, socket->family, has_peer ? socket->peer.endpoint : (struct endpoint){0});
  /* The inode would differ in each run. */
  fprintf(text, "%02X %08zX %08zX 00:00000000 00000000     0        0 0 1 0000000000000000", tables_state_of(socket), unacked_size,
          socket->inbox_size);
  fputs(socket->type == SOCK_STREAM ? " 100 0 0 10 0\n" : " 0\n", text);
}

/* Prints the rows of a table. Its path ends with tcp, tcp6, udp or udp6. */
void tables_print(FILE *text, const struct host *host, const char *path) {
  const char *name = strrchr(path, '/') + 1;
  int type = name[0] == 't' ? SOCK_STREAM : SOCK_DGRAM;
  int family = strchr(name, '6') ? AF_INET6 : AF_INET;
  int count = 0;
  sockets_see_closes();
  FOREACH (socket, socket, sockets_of(host)) {
    bool is_listed = type == SOCK_STREAM ? tables_state_of(socket) != TCP_CLOSE : socket->local.port != 0;
    if (socket->type == type && socket->family == family && is_listed) {
      print_row(text, count++, socket);
    }
  }
}
