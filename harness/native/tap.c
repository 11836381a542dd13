/*
 * tap PEER...
 *
 * Copies the TCP and UDP packets that reach this host from the peers (IPv4 addresses) to standard output. It changes no packet.
 * A packet socket sees each packet before the firewall, so also those that a partition drops. Raw sockets see only those that pass.
 *
 * The output is a sequence of records. Each has a header of 16 bytes in network order: its type, a flag, two zeros, the length of
 * its content (4 bytes), and a time in nanoseconds since 1970 (8 bytes).
 *
 *   P  a packet, from its IP header on; the flag says that its checksum was never computed
 *   A  the start of a packet that passed the firewall; the packet itself came earlier in the output
 *   W  all packets up to this time have been written
 *   M  the same, as the answer to one byte on standard input
 *   L  packets were lost, or the clock jumped
 *   U  records of the type A were lost
 *   6  a packet of IPv6 came
 *
 * The program ends with its standard input.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <endian.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/sock_diag.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define PEERS_MAX 64
#define BLOCK_BYTES (1 << 17)
#define BLOCK_COUNT 128
#define ROUND_MILLIS 10
#define START_BYTES 128
#define BATCH 64
#define CLOCK_JUMP_NANOS 100000000
#define LOOPBACK_INDEX 1

#define LOAD(size, offset) BPF_STMT(BPF_LD | (size) | BPF_ABS, (uint32_t)(offset))
#define EQUALS(value, yes, no) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (value), (yes), (no))
#define KEEP(bytes) BPF_STMT(BPF_RET | BPF_K, (bytes))

static int ring;
static uint8_t *blocks;
static unsigned next_block;

/* Packets that the kernel has put into the ring, and that we have not read yet. */
static int64_t unread;

/* Starts of packets that passed the firewall, until their packets have been written. */
static FILE *passed;
static char *passed_bytes;
static size_t passed_size;

static void need(int is_ok, const char *what) {
  if (!is_ok) {
    perror(what);
    exit(1);
  }
}

static int64_t now(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec * INT64_C(1000000000) + time.tv_nsec;
}

static void record(FILE *out, char type, int flag, int64_t nanos, const void *content, uint32_t length) {
  struct {
    uint8_t type, flag, zeros[2];
    uint32_t length;
    uint64_t nanos;
  } header = {(uint8_t)type, (uint8_t)flag, {0, 0}, htonl(length), htobe64((uint64_t)nanos)};
  need(fwrite(&header, sizeof header, 1, out) == 1 && (length == 0 || fwrite(content, length, 1, out) == 1), "write");
}

static void filter(int socket, struct sock_filter *code, size_t count) {
  struct sock_fprog program = {(unsigned short)count, code};
  need(setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) == 0, "filter");
}

static void open_ring(int peer_count, char **peers) {
  struct sock_filter code[PEERS_MAX + 16] = {
      LOAD(BPF_W, SKF_AD_OFF + SKF_AD_PKTTYPE),
      EQUALS(PACKET_HOST, 0, 2),
      LOAD(BPF_W, SKF_AD_OFF + SKF_AD_IFINDEX),
      EQUALS(LOOPBACK_INDEX, 0, 1),
      KEEP(0),
      LOAD(BPF_W, SKF_AD_OFF + SKF_AD_PROTOCOL),
      EQUALS(ETH_P_IPV6, 0, 1),
      KEEP(START_BYTES),
      EQUALS(ETH_P_IP, 1, 0),
      KEEP(0),
      LOAD(BPF_W, 12), /* the source */
  };
  size_t count = 11;
  for (int i = 0; i < peer_count; i++) {
    struct in_addr address;
    need(inet_pton(AF_INET, peers[i], &address) == 1, peers[i]);
    code[count++] = (struct sock_filter)EQUALS(ntohl(address.s_addr), (uint8_t)(peer_count - i), 0);
  }
  code[count++] = (struct sock_filter)KEEP(0);
  code[count++] = (struct sock_filter)KEEP(BLOCK_BYTES);

  ring = socket(AF_PACKET, SOCK_DGRAM, 0);
  need(ring >= 0, "packet socket");
  filter(ring, code, count);
  int version = TPACKET_V3;
  int yes = 1;
  struct tpacket_req3 size = {BLOCK_BYTES, BLOCK_COUNT, BLOCK_BYTES, BLOCK_COUNT, ROUND_MILLIS, 0, 0};
  need(setsockopt(ring, SOL_PACKET, PACKET_VERSION, &version, sizeof version) == 0, "ring");
  need(setsockopt(ring, SOL_PACKET, PACKET_RX_RING, &size, sizeof size) == 0, "ring");
  /* This only saves time, and old kernels lack it. */
  (void)setsockopt(ring, SOL_PACKET, PACKET_IGNORE_OUTGOING, &yes, sizeof yes);
  blocks = mmap(NULL, (size_t)BLOCK_BYTES * BLOCK_COUNT, PROT_READ | PROT_WRITE, MAP_SHARED, ring, 0);
  need(blocks != MAP_FAILED, "mmap");
  struct sockaddr_ll everything = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL)};
  need(bind(ring, (struct sockaddr *)&everything, sizeof everything) == 0, "bind");
}

/* Address translation may have changed the source by now, so this socket cannot tell peers from clients. */
static int open_raw(int protocol) {
  struct sock_filter code[] = {
      LOAD(BPF_W, SKF_AD_OFF + SKF_AD_IFINDEX),
      EQUALS(LOOPBACK_INDEX, 10, 0),
      LOAD(BPF_B, 9),
      EQUALS(IPPROTO_TCP, 0, 7),
      /* A segment without data is not needed. */
      BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0),
      BPF_STMT(BPF_LD | BPF_B | BPF_IND, 12),
      BPF_STMT(BPF_ALU | BPF_RSH | BPF_K, 2),
      BPF_STMT(BPF_ALU | BPF_ADD | BPF_X, 0),
      BPF_STMT(BPF_MISC | BPF_TAX, 0),
      BPF_STMT(BPF_LD | BPF_W | BPF_LEN, 0),
      BPF_JUMP(BPF_JMP | BPF_JGT | BPF_X, 0, 0, 1),
      KEEP(START_BYTES),
      KEEP(0),
  };
  int raw = socket(AF_INET, SOCK_RAW | SOCK_NONBLOCK, protocol);
  need(raw >= 0, "raw socket");
  filter(raw, code, sizeof code / sizeof *code);
  int bytes = BLOCK_BYTES * BLOCK_COUNT;
  if (setsockopt(raw, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof bytes) != 0) {
    (void)setsockopt(raw, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof bytes);
  }
  return raw;
}

static void drain_raw(int raw, uint32_t *known_drops) {
  static uint8_t starts[BATCH][START_BYTES];
  struct iovec places[BATCH];
  struct mmsghdr messages[BATCH];
  for (int i = 0; i < BATCH; i++) {
    places[i] = (struct iovec){starts[i], START_BYTES};
    messages[i] = (struct mmsghdr){.msg_hdr = {.msg_iov = &places[i], .msg_iovlen = 1}};
  }
  for (int count = BATCH; count == BATCH;) {
    count = recvmmsg(raw, messages, BATCH, 0, NULL);
    for (int i = 0; i < count; i++) {
      record(passed, 'A', 0, 0, starts[i], messages[i].msg_len);
    }
  }
  uint32_t memory[SK_MEMINFO_VARS];
  socklen_t length = sizeof memory;
  need(getsockopt(raw, SOL_SOCKET, SO_MEMINFO, memory, &length) == 0, "meminfo");
  if (memory[SK_MEMINFO_DROPS] != *known_drops) {
    *known_drops = memory[SK_MEMINFO_DROPS];
    record(passed, 'U', 0, 0, NULL, 0);
  }
}

static void write_block(struct tpacket_block_desc *block) {
  uint8_t *at = (uint8_t *)block + block->hdr.bh1.offset_to_first_pkt;
  for (uint32_t i = 0; i < block->hdr.bh1.num_pkts; i++) {
    const struct tpacket3_hdr *packet = (const struct tpacket3_hdr *)at;
    const uint8_t *bytes = at + packet->tp_net;
    int64_t nanos = packet->tp_sec * INT64_C(1000000000) + packet->tp_nsec;
    if (bytes[0] >> 4 == 6) {
      record(stdout, '6', 0, nanos, bytes, packet->tp_snaplen);
    } else if (packet->tp_snaplen < packet->tp_len) {
      record(stdout, 'L', 0, nanos, NULL, 0);
    } else {
      record(stdout, 'P', (packet->tp_status & TP_STATUS_CSUMNOTREADY) != 0, nanos, bytes, packet->tp_snaplen);
    }
    at += packet->tp_next_offset;
  }
  unread -= block->hdr.bh1.num_pkts;
}

/* Writes all packets that are in the ring now. The kernel hands over a block when it is full or old enough. */
static void drain_ring(void) {
  struct tpacket_stats_v3 counts;
  socklen_t length = sizeof counts;
  need(getsockopt(ring, SOL_PACKET, PACKET_STATISTICS, &counts, &length) == 0, "statistics");
  unread += counts.tp_packets - counts.tp_drops;
  if (counts.tp_drops > 0) {
    record(stdout, 'L', 0, 0, NULL, 0);
  }
  while (unread > 0) {
    struct tpacket_block_desc *block = (struct tpacket_block_desc *)(blocks + (size_t)next_block * BLOCK_BYTES);
    if (__atomic_load_n(&block->hdr.bh1.block_status, __ATOMIC_ACQUIRE) & TP_STATUS_USER) {
      write_block(block);
      __atomic_store_n(&block->hdr.bh1.block_status, TP_STATUS_KERNEL, __ATOMIC_RELEASE);
      next_block = (next_block + 1) % BLOCK_COUNT;
    } else {
      struct pollfd ready = {ring, POLLIN, 0};
      (void)poll(&ready, 1, ROUND_MILLIS);
    }
  }
}

/* Returns how far the wall clock is ahead of the steady one. A pause between the readings must not look like a jump. */
static int64_t clock_lead(void) {
  for (;;) {
    int64_t before = now(CLOCK_MONOTONIC);
    int64_t wall = now(CLOCK_REALTIME);
    if (now(CLOCK_MONOTONIC) - before < CLOCK_JUMP_NANOS / 10) {
      return wall - before;
    }
  }
}

int main(int count, char **words) {
  if (count - 1 > PEERS_MAX) {
    fprintf(stderr, "usage: tap PEER...\n");
    return 2;
  }
  static char buffer[BLOCK_BYTES];
  need(setvbuf(stdout, buffer, _IOFBF, sizeof buffer) == 0, "buffer");
  open_ring(count - 1, words + 1);
  int raws[] = {open_raw(IPPROTO_TCP), open_raw(IPPROTO_UDP)};
  uint32_t drops[] = {0, 0};
  int64_t lead = clock_lead();
  for (;;) {
    struct pollfd input = {STDIN_FILENO, POLLIN, 0};
    char asked = 0;
    int is_asked = poll(&input, 1, ROUND_MILLIS) > 0;
    if (is_asked && read(STDIN_FILENO, &asked, 1) <= 0) {
      return 0;
    }
    int64_t nanos = now(CLOCK_REALTIME);
    int64_t lead_before = lead;
    lead = clock_lead();
    if (llabs(lead - lead_before) > CLOCK_JUMP_NANOS) {
      record(stdout, 'L', 0, 0, NULL, 0);
    }
    passed = open_memstream(&passed_bytes, &passed_size);
    need(passed != NULL, "memory");
    drain_raw(raws[0], &drops[0]);
    drain_raw(raws[1], &drops[1]);
    need(fclose(passed) == 0, "memory");
    drain_ring();
    need(fwrite(passed_bytes, 1, passed_size, stdout) == passed_size, "write");
    free(passed_bytes);
    record(stdout, is_asked ? 'M' : 'W', 0, nanos, NULL, 0);
    need(fflush(stdout) == 0, "write");
  }
}
