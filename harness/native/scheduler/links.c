/* Packets on their way. Those between two nodes first pass the lab, which reads them and applies its faults. */
#include "network.h"

#define LATENCY_MAX (8 * TICK)

/* Within a host, a packet arrives before its call returns. */
static struct packet_queue local = TAILQ_HEAD_INITIALIZER(local);

struct packet *links_new_packet(enum packet_type type, struct side from, struct side to, size_t size) {
  struct packet *packet = reallocate(NULL, sizeof *packet + size);
  *packet = (struct packet){.type = type, .from = from, .to = to, .size = size};
  return packet;
}

bool links_pass_lab(const struct packet *packet) {
  return packet->from.host != packet->to.host && packet->from.host->is_node && packet->to.host->is_node;
}

/* A host gets its packets in this order, whatever their latencies. */
void links_carry(struct packet *packet) {
  packet->due = clocks_round(now + random_between(0, LATENCY_MAX));
  TAILQ_INSERT_TAIL(&packet->to.host->arriving, packet, link);
}

void links_send(struct packet *packet) {
  if (links_pass_lab(packet)) {
    frames_write(packet);
    free(packet);
  } else if (packet->from.host == packet->to.host) {
    TAILQ_INSERT_TAIL(&local, packet, link);
  } else {
    links_carry(packet);
  }
}

static void deliver_due(struct packet_queue *queue) {
  for (struct packet *packet; (packet = TAILQ_FIRST(queue)) && packet->due <= now;) {
    TAILQ_REMOVE(queue, packet, link);
    if (packet->type == DATAGRAM) {
      udp_arrive(packet);
    } else {
      tcp_arrive(packet);
    }
  }
}

void links_deliver_local(void) {
  deliver_due(&local);
}

/* Returns when the next packet is due. */
int64_t links_deliver(void) {
  links_deliver_local();
  for (struct host *host = hosts; host < hosts + host_count; host++) {
    deliver_due(&host->arriving);
  }
  int64_t next = NEVER;
  for (struct host *host = hosts; host < hosts + host_count; host++) {
    next = TAILQ_EMPTY(&host->arriving) ? next : MIN(next, TAILQ_FIRST(&host->arriving)->due);
  }
  return next;
}
