/*
 * Holds single threads back, as a busy machine does. A thread can be held when it wakes, when it wakes another one, and before it sends
 * or syncs. The other threads of its node go on, so they get between two of its steps.
 */
#include "threads.h"

/* Each of these many powers of two is equally likely, for the length of a hold and for the calls between two holds. */
#define SCALE_COUNT 6
#define WAKES_PER_HOLD 4
/* Python and Go take the processor from a thread only after 5 or 10 ms. */
#define WAKER_TIME_MAX (20 * MILLISECOND)

struct holds {
  /* 0 if no thread is held back. */
  int64_t longest;
  /* The next hold comes after this time, and after so many more calls. */
  int64_t next;
  int spared_count;
};

static struct holds all_holds[HOSTS_MAX];

static int64_t up_to_any_scale(int64_t most) {
  int64_t limit = most >> random_between(0, SCALE_COUNT - 1);
  return random_between(limit / 2, limit);
}

static bool is_at_point(struct thread *thread) {
  if (thread->wait.is_repeat) {
    return true;
  }
  switch (call_of(thread)) {
  case SYS_write:
  case SYS_writev:
    /* A line of output must not change the run. */
    return (int)argument(thread, 0) > STDERR_FILENO;
  case SYS_sendto:
  case SYS_sendmsg:
  case SYS_fsync:
  case SYS_fdatasync:
    return true;
  default:
    return false;
  }
}

/* Returns whether the thread must wait before its call is served. */
bool holds_catch(struct thread *thread) {
  struct holds *holds = &all_holds[host_of(thread) - hosts];
  if (!holds->longest || now < holds->next || !is_at_point(thread) || holds->spared_count-- > 0) {
    return false;
  }
  int64_t length = up_to_any_scale(holds->longest);
  thread->held_until = tick_after(now + length);
  /* Some holds overlap, and most of the time there is none. */
  holds->next = now + random_between(0, 4 * length);
  holds->spared_count = up_to_any_scale(1 << (SCALE_COUNT - 1));
  return true;
}

/* A thread that wakes another one has often just released a lock, and the other may now overtake it. Returns whether it must wait. */
bool holds_catch_waker(struct thread *thread) {
  int64_t longest = all_holds[host_of(thread) - hosts].longest;
  if (!longest || random_between(1, WAKES_PER_HOLD) > 1) {
    return false;
  }
  thread->held_until = tick_after(now + random_between(0, MIN(longest, WAKER_TIME_MAX)));
  return true;
}

/* 0 lets all threads of the host go on. */
void holds_set(struct host *host, int64_t longest) {
  struct holds *holds = &all_holds[host - hosts];
  if (longest == holds->longest) {
    return;
  }
  *holds = (struct holds){.longest = longest};
  FOREACH (thread, thread, &all_threads) {
    if (thread->process && host_of(thread) == host) {
      thread->held_until = 0;
    }
  }
}
