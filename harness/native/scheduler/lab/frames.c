/* A packet in the form of relay.c, so that the lab reads both alike. The place of the link's headers holds the scheduler's own data. */
#include "lab.h"

#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

struct frame {
  uint32_t receiver;
  struct {
    uint16_t type;
    uint8_t from_host;
    uint8_t to_host;
    uint32_t from_address;
    uint32_t to_address;
    uint32_t from_socket;
    uint32_t to_socket;
    uint32_t position;
  } own;
  struct iphdr ip;
  /* Both begin with the ports. */
  union {
    struct tcphdr tcp;
    struct udphdr udp;
  };
  char room[DATAGRAM_SIZE_MAX];
};

_Static_assert(offsetof(struct frame, ip) == 28, "where the relay's frames have their packet");

static size_t data_offset(enum packet_type type) {
  return offsetof(struct frame, tcp) + (type == DATAGRAM ? sizeof(struct udphdr) : sizeof(struct tcphdr));
}

/* The number of a socket is its first sequence number. */
static struct tcphdr tcp_header(const struct packet *packet) {
  bool opens = packet->type == SYN || packet->type == SYN_ACK;
  return (struct tcphdr){
      .seq = htonl(packet->from.socket + (opens ? 0 : 1 + packet->position)),
      .doff = sizeof(struct tcphdr) / sizeof(uint32_t),
      .syn = opens,
      .ack = packet->type == SYN_ACK,
      .fin = packet->type == FIN,
      .rst = packet->type == RST,
  };
}

/* Returns a frame, which lasts until the next call. */
const void *frames_encode(const struct packet *packet, size_t *size) {
  static struct frame frame;
  *size = data_offset(packet->type) + packet->size;
  frame.receiver = htonl(packet->to.host->address);
  frame.own.type = packet->type;
  frame.own.from_host = packet->from.host - hosts;
  frame.own.to_host = packet->to.host - hosts;
  frame.own.from_address = packet->from.endpoint.address;
  frame.own.to_address = packet->to.endpoint.address;
  frame.own.from_socket = packet->from.socket;
  frame.own.to_socket = packet->to.socket;
  frame.own.position = packet->position;
  frame.ip = (struct iphdr){
      .version = IPVERSION,
      .ihl = sizeof frame.ip / sizeof(uint32_t),
      .tot_len = htons(*size - offsetof(struct frame, ip)),
      .protocol = packet->type == DATAGRAM ? IPPROTO_UDP : IPPROTO_TCP,
      .saddr = htonl(packet->from.host->address),
      .daddr = frame.receiver,
  };
  if (packet->type == DATAGRAM) {
    frame.udp = (struct udphdr){.len = htons(sizeof frame.udp + packet->size)};
  } else {
    frame.tcp = tcp_header(packet);
  }
  frame.udp.source = htons(packet->from.endpoint.port);
  frame.udp.dest = htons(packet->to.endpoint.port);
  memcpy((char *)&frame + data_offset(packet->type), packet->bytes, packet->size);
  return &frame;
}

/* The lab may have turned a segment into two resets, one for each end. The first does for both. */
void frames_carry(const char *bytes, size_t size) {
  const struct frame *frame = (const void *)bytes;
  struct side from = {&hosts[frame->own.from_host], {frame->own.from_address, ntohs(frame->udp.source)}, frame->own.from_socket};
  struct side to = {&hosts[frame->own.to_host], {frame->own.to_address, ntohs(frame->udp.dest)}, frame->own.to_socket};
  if (frame->own.type == DATA && frame->tcp.rst) {
    if (ntohl(frame->receiver) == to.host->address) {
      links_carry(links_new_packet(RST, from, to, 0));
      links_carry(links_new_packet(RST, to, from, 0));
    }
    return;
  }
  struct packet *packet = links_new_packet(frame->own.type, from, to, size - data_offset(frame->own.type));
  packet->position = frame->own.position;
  memcpy(packet->bytes, bytes + data_offset(packet->type), packet->size);
  links_carry(packet);
}
