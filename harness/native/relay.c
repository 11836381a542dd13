/*
 * relay LINK=ADDRESS[=MAC]...
 *
 * Carries the packets between nodes whose links a bridge has isolated from each other. It writes each packet to standard output, and
 * delivers those that come back on standard input. So the lab decides which packets arrive, and when.
 * With their hardware addresses (MAC), it is a neighbour of the nodes instead, to which they send their packets for each other.
 *
 * A record is a length of 4 bytes in network order, and a frame: the receiver's address, the kernel's virtio_net_hdr, the Ethernet
 * header, and a packet of IPv4. A broadcast or multicast gives one record for each receiver. An empty record on standard input comes
 * back after all packets that were sent before it.
 *
 * ARP, and TCP segments that only acknowledge, carry nothing that a program can read. They pass at once.
 * The program ends with its standard input.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/virtio_net.h>
#include <net/if.h>
#include <netinet/ether.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#define NODES_MAX 64
#define FRAME_BYTES_MAX (1 << 18)
#define QUEUE_BYTES (16 << 20)
#define HEADER_AT sizeof(struct in_addr)
#define ETHERNET_AT (HEADER_AT + sizeof(struct virtio_net_hdr))
#define PACKET_AT (ETHERNET_AT + ETH_HLEN)
#define IP_HEADER_BYTES 20
#define IP_SOURCE_AT 12
#define IP_DESTINATION_AT 16
#define ARP_TARGET_AT 24
#define ARP_BYTES 28

static struct node {
  int link;
  struct in_addr address;
  struct ether_addr hardware;
} nodes[NODES_MAX];

static int node_count;
static int wire;
static bool is_neighbour;
static struct ether_addr own_hardware;
static uint8_t frame[FRAME_BYTES_MAX];

static void need(bool is_ok, const char *what) {
  if (!is_ok) {
    perror(what);
    exit(1);
  }
}

static int number_at(size_t at) {
  return frame[at] << 8 | frame[at + 1];
}

static bool is_arp(void) {
  return number_at(PACKET_AT - 2) == ETH_P_ARP;
}

static const struct node *node_at(size_t offset) {
  for (int index = 0; index < node_count; index++) {
    if (memcmp(&nodes[index].address, frame + offset, sizeof(struct in_addr)) == 0) {
      return &nodes[index];
    }
  }
  return NULL;
}

/* A packet that the receiver has no room for is lost, as on any link. */
static void deliver(size_t length) {
  const struct node *to = node_at(0);
  if (to && is_neighbour) {
    memcpy(frame + ETHERNET_AT, &to->hardware, ETH_ALEN);
    memcpy(frame + ETHERNET_AT + ETH_ALEN, &own_hardware, ETH_ALEN);
  }
  if (to) {
    struct sockaddr_ll link = {.sll_family = AF_PACKET, .sll_protocol = htons(number_at(PACKET_AT - 2)), .sll_ifindex = to->link};
    (void)sendto(wire, frame + HEADER_AT, length - HEADER_AT, 0, (struct sockaddr *)&link, sizeof link);
  }
}

static bool only_acknowledges(size_t length) {
  size_t segment = PACKET_AT + (frame[PACKET_AT] & 15) * 4;
  return frame[PACKET_AT + 9] == IPPROTO_TCP && frame[segment + 13] == TH_ACK && segment + (frame[segment + 12] >> 4) * 4 == length;
}

static void write_record(uint32_t length) {
  uint32_t header = htonl(length);
  need(fwrite(&header, sizeof header, 1, stdout) == 1 && fwrite(frame, 1, length, stdout) == length, "write");
}

static void pass_on(size_t length, const struct node *to) {
  memcpy(frame, &to->address, HEADER_AT);
  if (is_arp() || only_acknowledges(length)) {
    deliver(length);
  } else {
    write_record(length);
  }
}

/* A bridge also floods frames for others, such as those of clients. */
static bool is_ours(void) {
  return !is_neighbour || (!is_arp() && ((frame[ETHERNET_AT] & 1) || memcmp(frame + ETHERNET_AT, &own_hardware, ETH_ALEN) == 0));
}

static void drain_wire(void) {
  for (ssize_t count; (count = recv(wire, frame + HEADER_AT, sizeof frame - HEADER_AT, MSG_DONTWAIT)) > 0;) {
    size_t length = HEADER_AT + count;
    if (length < PACKET_AT + (is_arp() ? ARP_BYTES : IP_HEADER_BYTES) || !is_ours()) {
      continue;
    }
    const struct node *to = node_at(PACKET_AT + (is_arp() ? ARP_TARGET_AT : IP_DESTINATION_AT));
    const struct node *from = node_at(PACKET_AT + IP_SOURCE_AT);
    bool is_for_all = !is_arp() && (frame[ETHERNET_AT] & 1);
    for (const struct node *node = nodes; node < nodes + node_count; node++) {
      if (is_for_all ? node != from : node == to) {
        pass_on(length, node);
      }
    }
  }
}

/* Takes what the nodes send to each other, and no packet to or from the clients, whose address is that of the bridge. */
static void open_wire(void) {
  struct sock_filter code[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_PKTTYPE)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PACKET_OUTGOING, 8, 0),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_IFINDEX)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, if_nametoindex("bridge0"), 6, 0),
      BPF_STMT(BPF_LD | BPF_H | BPF_ABS, ETH_HLEN - 2),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_ARP, 3, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IP, 0, 3),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, ETH_HLEN + IP_DESTINATION_AT),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (ntohl(nodes[0].address.s_addr) & ~0xffU) | 1, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, FRAME_BYTES_MAX),
      BPF_STMT(BPF_RET | BPF_K, 0),
  };
  struct sock_fprog program = {sizeof code / sizeof *code, code};
  int yes = 1;
  int bytes = QUEUE_BYTES;
  wire = socket(AF_PACKET, SOCK_RAW, 0);
  need(wire >= 0, "packet socket");
  need(setsockopt(wire, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) == 0, "filter");
  /* The header tells the receiver that the checksum was never computed. */
  need(setsockopt(wire, SOL_PACKET, PACKET_VNET_HDR, &yes, sizeof yes) == 0, "header");
  if (setsockopt(wire, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof bytes) != 0) {
    (void)setsockopt(wire, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof bytes);
  }
  struct sockaddr_ll everything = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL)};
  need(bind(wire, (struct sockaddr *)&everything, sizeof everything) == 0, "bind");
}

/* This is a process of its own, so that a full pipe in one direction never stops the other. */
static void deliver_input(int marks) {
  for (uint32_t length; fread(&length, sizeof length, 1, stdin) == 1;) {
    length = ntohl(length);
    need(length <= sizeof frame && fread(frame, 1, length, stdin) == length, "read");
    if (length > 0) {
      deliver(length);
    } else {
      need(write(marks, "", 1) == 1, "mark");
    }
  }
}

static void pass_output(int marks) {
  struct pollfd sources[] = {{wire, POLLIN, 0}, {marks, POLLIN, 0}};
  for (;;) {
    char mark;
    bool is_asked = poll(sources, 2, -1) > 0 && sources[1].revents;
    if (is_asked && read(marks, &mark, 1) != 1) {
      return;
    }
    drain_wire();
    if (is_asked) {
      write_record(0);
    }
    need(fflush(stdout) == 0, "write");
  }
}

static void find_own_hardware(void) {
  struct ifreq request = {0};
  need(if_indextoname(nodes[0].link, request.ifr_name) && ioctl(wire, SIOCGIFHWADDR, &request) == 0, "hardware address");
  memcpy(&own_hardware, request.ifr_hwaddr.sa_data, ETH_ALEN);
}

int main(int count, char **words) {
  for (; node_count < count - 1; node_count++) {
    char *address = strchr(words[node_count + 1], '=');
    if (!address || node_count == NODES_MAX) {
      fputs("usage: relay LINK=ADDRESS[=MAC]...\n", stderr);
      return 2;
    }
    *address++ = '\0';
    char *hardware = strchr(address, '=');
    if (hardware) {
      *hardware++ = '\0';
      is_neighbour = true;
      need(ether_aton_r(hardware, &nodes[node_count].hardware), hardware);
    }
    nodes[node_count].link = if_nametoindex(words[node_count + 1]);
    need(nodes[node_count].link && inet_pton(AF_INET, address, &nodes[node_count].address) == 1, address);
  }
  open_wire();
  if (is_neighbour) {
    find_own_hardware();
  }
  int marks[2];
  need(pipe(marks) == 0, "pipe");
  pid_t child = fork();
  need(child >= 0, "fork");
  close(marks[child ? 1 : 0]);
  if (child) {
    pass_output(marks[0]);
  } else {
    close(STDOUT_FILENO);
    deliver_input(marks[1]);
  }
  return 0;
}
