/* Packets on their way. Those between two nodes first pass the lab, which reads them and applies its faults. */
#include "rules.h"

#define LATENCY_MAX (8 * TICK)

/* Within a host, a packet arrives before its call returns. */
static struct packet_queue local = TAILQ_HEAD_INITIALIZER(local);
static struct packet_queue arriving[HOSTS_MAX];
static packet_observer *pass_lab;

void links_begin(packet_observer *observer) {
  pass_lab = observer;
  for (int index = 0; index < HOSTS_MAX; index++) {
    TAILQ_INIT(&arriving[index]);
  }
}

struct packet *links_new_packet(enum packet_type type, struct side from, struct side to, size_t size) {
  struct packet *packet = reallocate(NULL, sizeof *packet + size);
  *packet = (struct packet){.type = type, .from = from, .to = to, .size = size};
  return packet;
}

bool links_pass_lab(const struct packet *packet) {
  return packet->from.host != packet->to.host && packet->from.host->is_node && packet->to.host->is_node;
}

/* Returns whether a host is off for another. The lab's clients must not wait for their timeouts, so they see a power loss as a kill. */
bool links_is_dead(const struct host *host, const struct host *other) {
  return host->is_off && other->is_node;
}

/* A host gets its packets in this order, whatever their latencies. */
void links_carry(struct packet *packet) {
  packet->carried = now;
  packet->due = tick_after(now + random_between(0, LATENCY_MAX));
  TAILQ_INSERT_TAIL(&arriving[packet->to.host - hosts], packet, link);
}

void links_send(struct packet *packet) {
  if (links_is_dead(packet->from.host, packet->to.host)) {
    free(packet);
  } else if (links_pass_lab(packet)) {
    pass_lab(packet);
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

/* Returns when the next packet or timer is due. */
int64_t links_deliver(void) {
  timeouts_fire();
  links_deliver_local();
  for (int index = 0; index < host_count; index++) {
    if (hosts[index].is_off) {
      ports_lose_power(&hosts[index]);
    }
    deliver_due(&arriving[index]);
  }
  int64_t next = timeouts_next();
  for (int index = 0; index < host_count; index++) {
    next = TAILQ_EMPTY(&arriving[index]) ? next : MIN(next, TAILQ_FIRST(&arriving[index])->due);
  }
  return next;
}
