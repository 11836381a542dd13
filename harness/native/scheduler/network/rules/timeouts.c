/*
 * TCP's timers, as in tcp(7): retransmission, the timeout of a handshake, TCP_USER_TIMEOUT and keepalive.
 *
 * The lab only delays segments. So a socket repeats only what its receiver has dropped, and gives up if a segment is delayed for too long.
 * An acknowledgement is no packet. It takes effect at once, unless the segments in its own direction are stuck.
 */
#include "rules.h"

#include <netinet/tcp.h>

#define REPEAT_MIN (200 * MILLISECOND)
#define REPEAT_MAX (120 * SECOND)
#define SYN_REPEAT_MIN SECOND
/* The sum of the pauses for tcp_retries2 = 15. */
#define REPEATS_SPAN (924600 * MILLISECOND)

/* No timer expires before this. */
static int64_t next_due = NEVER;

static int64_t setting(const struct socket *socket, int name, int usual) {
  int value = socket_option(socket, IPPROTO_TCP, name);
  return value ? value : usual;
}

static int64_t user_timeout(const struct socket *socket) {
  return setting(socket, TCP_USER_TIMEOUT, 0) * MILLISECOND;
}

static int64_t handshake_span(const struct socket *socket) {
  int64_t span = 0;
  int64_t pause = SYN_REPEAT_MIN;
  for (int64_t left = setting(socket, TCP_SYNCNT, USUAL_SYN_COUNT); left >= 0; left--) {
    span += pause;
    pause = MIN(2 * pause, REPEAT_MAX);
  }
  return user_timeout(socket) ? MIN(span, user_timeout(socket)) : span;
}

/* Returns when the socket stops waiting for an acknowledgement, or for room at its peer. Linux counts from the first repeat. */
static int64_t give_up_time(const struct socket *socket) {
  const struct tcp_timers *timers = &socket->timers;
  int64_t limit = user_timeout(socket);
  if (socket->state == CONNECTING) {
    return timers->unacked_since + handshake_span(socket);
  }
  if (timers->unacked_count > 0) {
    return timers->unacked_since + (limit ? REPEAT_MIN + limit : REPEATS_SPAN);
  }
  return limit && windows_is_closed(socket) ? timers->heard_at + REPEAT_MIN + limit : NEVER;
}

/* A peer on the same host always answers. */
static int64_t keepalive_time(const struct socket *socket) {
  const struct tcp_timers *timers = &socket->timers;
  bool is_idle = timers->unacked_count == 0 && !windows_is_closed(socket) && !(socket->is_input_over && socket->is_output_over);
  if (!is_idle || socket->peer.host == socket->host || !socket_option(socket, SOL_SOCKET, SO_KEEPALIVE)) {
    return NEVER;
  }
  if (timers->probe_count > 0) {
    return timers->probed_at + setting(socket, TCP_KEEPINTVL, USUAL_KEEPALIVE_INTERVAL) * SECOND;
  }
  return timers->heard_at + setting(socket, TCP_KEEPIDLE, USUAL_KEEPALIVE_IDLE) * SECOND;
}

static bool has_probed_enough(const struct socket *socket) {
  const struct tcp_timers *timers = &socket->timers;
  if (user_timeout(socket)) {
    return timers->probe_count > 0 && now - timers->heard_at >= user_timeout(socket);
  }
  return timers->probe_count >= setting(socket, TCP_KEEPCNT, USUAL_KEEPALIVE_COUNT);
}

static int64_t repeat_time(const struct socket *socket) {
  return socket->timers.repeat_at ? socket->timers.repeat_at : NEVER;
}

static bool has_timers(const struct socket *socket) {
  return socket->type == SOCK_STREAM && (socket->state == CONNECTING || socket->state == CONNECTED);
}

/* Call it when a timer of the socket may expire earlier than before. */
void timeouts_plan(const struct socket *socket) {
  int64_t due = has_timers(socket) ? MIN(give_up_time(socket), MIN(repeat_time(socket), keepalive_time(socket))) : NEVER;
  next_due = due == NEVER ? next_due : MIN(next_due, tick_after(due));
}

/* Notes a segment that needs an acknowledgement. */
void timeouts_see_send(struct socket *socket) {
  if (socket->timers.unacked_count++ == 0) {
    socket->timers.unacked_since = now;
    timeouts_plan(socket);
  }
}

/* Notes a sign of life from the peer, which acknowledges so many segments. */
void timeouts_hear(struct socket *socket, int acked_count) {
  struct tcp_timers *timers = &socket->timers;
  timers->heard_at = now;
  timers->probe_count = 0;
  timers->unacked_count -= acked_count;
  timers->unacked_since = acked_count > 0 ? now : timers->unacked_since;
  timeouts_plan(socket);
}

bool timeouts_is_stuck(const struct socket *socket) {
  const struct tcp_timers *timers = &socket->timers;
  return timers->unacked_count > timers->stuck_ack_count && now - timers->unacked_since > REPEAT_MIN;
}

/* Notes that data or a FIN has arrived. The sender is null if it no longer exists. */
void timeouts_see_arrival(struct socket *receiver, struct socket *sender) {
  timeouts_hear(receiver, receiver->timers.stuck_ack_count);
  receiver->timers.stuck_ack_count = 0;
  if (sender && timeouts_is_stuck(receiver)) {
    sender->timers.stuck_ack_count++;
  } else if (sender) {
    timeouts_hear(sender, 1);
  }
}

/* Notes that the receiver has dropped a segment of this socket. Each repeat doubles the pause. */
void timeouts_see_loss(struct socket *socket) {
  struct tcp_timers *timers = &socket->timers;
  if (timers->unacked_count > 0 && !timers->repeat_at) {
    int64_t least = socket->state == CONNECTING ? SYN_REPEAT_MIN : REPEAT_MIN;
    timers->repeat_pause = MIN(MAX(least, 2 * timers->repeat_pause), REPEAT_MAX);
    timers->repeat_at = now + timers->repeat_pause;
    timeouts_plan(socket);
  }
}

static void expire(struct socket *socket) {
  struct tcp_timers *timers = &socket->timers;
  bool is_probe_due = keepalive_time(socket) <= now;
  if (give_up_time(socket) <= now || (is_probe_due && has_probed_enough(socket))) {
    tcp_time_out(socket);
    return;
  }
  if (is_probe_due) {
    timers->probe_count++;
    timers->probed_at = now;
    tcp_probe(socket);
  } else if (repeat_time(socket) <= now) {
    timers->repeat_at = 0;
    tcp_probe(socket);
  }
  timeouts_plan(socket);
}

void timeouts_fire(void) {
  if (now < next_due) {
    return;
  }
  next_due = NEVER;
  for (const struct host *host = hosts; host < hosts + host_count; host++) {
    FOREACH (socket, socket, sockets_of(host)) {
      if (has_timers(socket)) {
        expire(socket);
      }
    }
  }
}

int64_t timeouts_next(void) {
  return next_due;
}
