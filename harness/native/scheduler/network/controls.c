/* The control data and the flags in the header of a message. Only a datagram's own address is supported (IP_PKTINFO). */
#include "network.h"

#define CONTROL_SIZE_MAX 256
#define LOOPBACK_INTERFACE 1
#define OUTER_INTERFACE 2

struct controls {
  _Alignas(struct cmsghdr) char bytes[CONTROL_SIZE_MAX];
  size_t size;
};

/* Returns the source address that the sender has chosen, or 0. */
uint32_t controls_load_source(const struct thread *thread, const struct transfer *transfer) {
  struct msghdr header;
  struct controls given = {0};
  if (!transfer->header || !LOAD(thread, transfer->header, header) || header.msg_controllen == 0) {
    return 0;
  }
  header.msg_controllen = MIN(header.msg_controllen, sizeof given.bytes / 2);
  memory_read(thread->process->memory, (uintptr_t)header.msg_control, given.bytes, header.msg_controllen);
  header.msg_control = given.bytes;
  uint32_t source = 0;
  for (struct cmsghdr *one = CMSG_FIRSTHDR(&header); one; one = CMSG_NXTHDR(&header, one)) {
    int level = one->cmsg_level;
    int type = one->cmsg_type;
    if (level == IPPROTO_IP && type == IP_PKTINFO) {
      memcpy(&source, CMSG_DATA(one) + offsetof(struct in_pktinfo, ipi_spec_dst), sizeof source);
    } else if (level == IPPROTO_IPV6 && type == IPV6_PKTINFO) {
      memcpy(&source, CMSG_DATA(one) + offsetof(struct in6_pktinfo, ipi6_addr.s6_addr32[3]), sizeof source);
    } else if (!settings_find(level, type) || settings_find(level, type)->lacking) {
      notice(host_of(thread), "sends control data %d of level %d, which has no effect in virtual time", type, level);
    }
  }
  return ntohl(source);
}

static void add(struct controls *controls, int level, int type, const void *value, size_t size) {
  struct cmsghdr header = {.cmsg_len = CMSG_LEN(size), .cmsg_level = level, .cmsg_type = type};
  memcpy(controls->bytes + controls->size, &header, sizeof header);
  memcpy(controls->bytes + controls->size + CMSG_LEN(0), value, size);
  controls->size += CMSG_SPACE(size);
}

static void describe(struct controls *controls, const struct socket *socket, const struct packet *datagram) {
  uint32_t to = datagram->to.endpoint.address;
  int interface = addresses_is_loopback(to) ? LOOPBACK_INTERFACE : OUTER_INTERFACE;
  if (socket_option(socket, IPPROTO_IPV6, IPV6_RECVPKTINFO)) {
    struct in6_pktinfo info = {.ipi6_addr = names_as_six(to), .ipi6_ifindex = interface};
    add(controls, IPPROTO_IPV6, IPV6_PKTINFO, &info, sizeof info);
  }
  if (socket_option(socket, IPPROTO_IP, IP_PKTINFO) && to != LOOPBACK6) {
    uint32_t own = addresses_is_for_all(socket->host, to) ? socket->host->address : to;
    struct in_pktinfo info = {.ipi_ifindex = interface, .ipi_spec_dst = {htonl(own)}, .ipi_addr = {htonl(to)}};
    add(controls, IPPROTO_IP, IP_PKTINFO, &info, sizeof info);
  }
}

/* Completes the header of a received message. The datagram is null for a stream. */
void controls_store(const struct thread *thread, const struct socket *socket, const struct transfer *transfer,
                    const struct packet *datagram) {
  struct msghdr header;
  struct controls controls = {0};
  if (!transfer->header || !LOAD(thread, transfer->header, header)) {
    return;
  }
  if (datagram) {
    describe(&controls, socket, datagram);
  }
  size_t size = header.msg_control && controls.size <= header.msg_controllen ? controls.size : 0;
  int flags = (datagram && datagram->size > transfer->size ? MSG_TRUNC : 0) | (size < controls.size ? MSG_CTRUNC : 0);
  if (size > 0) {
    memory_write(thread->process->memory, (uintptr_t)header.msg_control, controls.bytes, size);
  }
  STORE(thread, transfer->header + offsetof(struct msghdr, msg_flags), flags);
  STORE(thread, transfer->header + offsetof(struct msghdr, msg_controllen), size);
}
