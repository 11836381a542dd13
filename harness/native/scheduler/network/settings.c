/* The options of sockets that the scheduler knows. If a program sets any other, the run names it by its numbers. */
#include "network.h"

#include <netinet/tcp.h>

#define USUAL_BUFFER_SIZE 212992
#define BUFFER_SIZE_MAX (4 << 20)
#define SEND_BUFFER_SIZE_MIN 4608
#define RECEIVE_BUFFER_SIZE_MIN 2304
#define USUAL_HOP_COUNT 64

/* Older headers lack this number. */
#define OPTION_IPV6_MULTICAST_ALL 29

#define RANGE(first, last) .least = first, .most = last
#define ANY_NUMBER RANGE(INT_MIN, INT_MAX)

/* clang-format off */
#define LACKING(level, name, ...) {level, name, __VA_ARGS__, .lacking = #name}

static const struct setting settings[] = {
  /* These work as in Linux */
  {SOL_SOCKET,   SO_REUSEADDR,            .kind = FLAG},
  {SOL_SOCKET,   SO_REUSEPORT,            .kind = FLAG},
  {SOL_SOCKET,   SO_KEEPALIVE,            .kind = FLAG},
  {SOL_SOCKET,   SO_BROADCAST,            .kind = FLAG},
  {SOL_SOCKET,   SO_LINGER,               .kind = LINGER},
  {SOL_SOCKET,   SO_RCVTIMEO,             .kind = TIME},
  {SOL_SOCKET,   SO_SNDTIMEO,             .kind = TIME},
  {SOL_SOCKET,   SO_SNDBUF,               .kind = BUFFER_SIZE, .usual = USUAL_BUFFER_SIZE, RANGE(SEND_BUFFER_SIZE_MIN, BUFFER_SIZE_MAX)},
  {SOL_SOCKET,   SO_RCVBUF,               .kind = BUFFER_SIZE, .usual = USUAL_BUFFER_SIZE, RANGE(RECEIVE_BUFFER_SIZE_MIN, BUFFER_SIZE_MAX)},
  {SOL_SOCKET,   SO_SNDBUFFORCE,          .kind = BUFFER_SIZE, RANGE(SEND_BUFFER_SIZE_MIN, INT_MAX / 2)},
  {SOL_SOCKET,   SO_RCVBUFFORCE,          .kind = BUFFER_SIZE, RANGE(RECEIVE_BUFFER_SIZE_MIN, INT_MAX / 2)},
  {IPPROTO_TCP,  TCP_KEEPIDLE,            .kind = NUMBER, .usual = USUAL_KEEPALIVE_IDLE,     RANGE(1, INT16_MAX)},
  {IPPROTO_TCP,  TCP_KEEPINTVL,           .kind = NUMBER, .usual = USUAL_KEEPALIVE_INTERVAL, RANGE(1, INT16_MAX)},
  {IPPROTO_TCP,  TCP_KEEPCNT,             .kind = NUMBER, .usual = USUAL_KEEPALIVE_COUNT,    RANGE(1, INT8_MAX)},
  {IPPROTO_TCP,  TCP_SYNCNT,              .kind = NUMBER, .usual = USUAL_SYN_COUNT,          RANGE(1, INT8_MAX)},
  {IPPROTO_TCP,  TCP_USER_TIMEOUT,        .kind = NUMBER, RANGE(0, INT_MAX)},
  {IPPROTO_IP,   IP_PKTINFO,              .kind = FLAG},
  {IPPROTO_IP,   IP_FREEBIND,             .kind = FLAG},
  {IPPROTO_IP,   IP_RECVERR,              .kind = FLAG},
  {IPPROTO_IP,   IP_MULTICAST_LOOP,       .kind = FLAG, .usual = 1},
  {IPPROTO_IP,   IP_MULTICAST_ALL,        .kind = FLAG, .usual = 1},
  {IPPROTO_IP,   IP_ADD_MEMBERSHIP,       .kind = GROUP},
  {IPPROTO_IP,   IP_DROP_MEMBERSHIP,      .kind = GROUP},
  {IPPROTO_IP,   MCAST_JOIN_GROUP,        .kind = GROUP},
  {IPPROTO_IP,   MCAST_LEAVE_GROUP,       .kind = GROUP},
  {IPPROTO_IPV6, IPV6_V6ONLY,             .kind = FLAG},
  {IPPROTO_IPV6, IPV6_RECVPKTINFO,        .kind = FLAG},
  {IPPROTO_IPV6, IPV6_RECVERR,            .kind = FLAG},

  /* These only tune when data leaves. Here each write leaves at once, as Linux may send it too */
  {IPPROTO_TCP,  TCP_NODELAY,             .kind = FLAG},
  {IPPROTO_TCP,  TCP_CORK,                .kind = FLAG},
  {IPPROTO_TCP,  TCP_QUICKACK,            .kind = FLAG, .usual = 1},
  {IPPROTO_TCP,  TCP_MAXSEG,              .kind = NUMBER, .usual = SEGMENT_SIZE_MAX, RANGE(0, INT16_MAX)},
  {IPPROTO_TCP,  TCP_NOTSENT_LOWAT,       .kind = NUMBER, ANY_NUMBER},
  {IPPROTO_TCP,  TCP_FASTOPEN,            .kind = NUMBER, RANGE(0, INT_MAX)},
  {IPPROTO_TCP,  TCP_CONGESTION,          .kind = BYTES},
  {SOL_SOCKET,   SO_PRIORITY,             .kind = NUMBER, ANY_NUMBER},

  /* These concern routers, several interfaces, urgent data or the multicast of IPv6. The simulation has none of them */
  {SOL_SOCKET,   SO_DONTROUTE,            .kind = FLAG},
  {SOL_SOCKET,   SO_OOBINLINE,            .kind = FLAG},
  {SOL_SOCKET,   SO_MARK,                 .kind = NUMBER, ANY_NUMBER},
  {IPPROTO_IP,   IP_TOS,                  .kind = NUMBER, ANY_NUMBER},
  {IPPROTO_IP,   IP_TTL,                  .kind = NUMBER, .usual = USUAL_HOP_COUNT, RANGE(-1, UINT8_MAX)},
  {IPPROTO_IP,   IP_MULTICAST_TTL,        .kind = NUMBER, .usual = 1, RANGE(-1, UINT8_MAX)},
  {IPPROTO_IP,   IP_MULTICAST_IF,         .kind = BYTES},
  {IPPROTO_IP,   IP_MTU_DISCOVER,         .kind = NUMBER, .usual = IP_PMTUDISC_WANT, RANGE(0, IP_PMTUDISC_OMIT)},
  {IPPROTO_IP,   IP_BIND_ADDRESS_NO_PORT, .kind = FLAG},
  {IPPROTO_IPV6, IPV6_TCLASS,             .kind = NUMBER, RANGE(-1, UINT8_MAX)},
  {IPPROTO_IPV6, IPV6_UNICAST_HOPS,       .kind = NUMBER, .usual = USUAL_HOP_COUNT, RANGE(-1, UINT8_MAX)},
  {IPPROTO_IPV6, IPV6_MULTICAST_HOPS,     .kind = NUMBER, .usual = 1, RANGE(-1, UINT8_MAX)},
  {IPPROTO_IPV6, IPV6_MULTICAST_IF,       .kind = NUMBER, RANGE(0, INT_MAX)},
  {IPPROTO_IPV6, IPV6_MULTICAST_LOOP,     .kind = FLAG, .usual = 1},
  {IPPROTO_IPV6, OPTION_IPV6_MULTICAST_ALL, .kind = FLAG, .usual = 1},
  {IPPROTO_IPV6, IPV6_MTU_DISCOVER,       .kind = NUMBER, .usual = IPV6_PMTUDISC_WANT, RANGE(0, IPV6_PMTUDISC_OMIT)},

  /* The run names these, if a program changes them */
  LACKING(SOL_SOCKET,   SO_RCVLOWAT,          .kind = NUMBER, .usual = 1, ANY_NUMBER),
  LACKING(SOL_SOCKET,   SO_TIMESTAMP,         .kind = FLAG),
  LACKING(SOL_SOCKET,   SO_TIMESTAMPNS,       .kind = FLAG),
  LACKING(SOL_SOCKET,   SO_BINDTODEVICE,      .kind = BYTES),
  LACKING(IPPROTO_TCP,  TCP_DEFER_ACCEPT,     .kind = NUMBER, ANY_NUMBER),
  LACKING(IPPROTO_TCP,  TCP_FASTOPEN_CONNECT, .kind = FLAG),
  LACKING(IPPROTO_IP,   IP_RECVTOS,           .kind = FLAG),
  LACKING(IPPROTO_IP,   IP_RECVTTL,           .kind = FLAG),
  LACKING(IPPROTO_IPV6, IPV6_ADD_MEMBERSHIP,  .kind = BYTES),
};
/* clang-format on */

/* Returns null for an option that the scheduler does not know. */
const struct setting *settings_find(int level, int name) {
  for (const struct setting *setting = settings; setting < settings + COUNT_OF(settings); setting++) {
    if (setting->level == level && setting->name == name) {
      return setting;
    }
  }
  return NULL;
}
