/*
 * How a call blocks. The thread stays in its stop, and the scheduler polls copies of its descriptors. So the kernel gets a call only when
 * that returns at once.
 */
#include "threads.h"

#include <sys/socket.h>

/* A sleep of less than a tick ends at a multiple of this. Runtimes such as Go's poll with such sleeps. */
#define NAP_GRID (10 * TICK)
/* A busy thread pauses one tick longer each time, up to this many. That makes a busy wait cheap. */
#define BUSY_TICKS_MAX 20
#define STUCK_TIME SECOND

/* Whether one of a host's descriptors may have become ready. */
static bool is_stirred[HOSTS_MAX];

/* Returns a copy of a thread's descriptor, or -1 if it has no such descriptor. */
int waits_borrow(const struct thread *thread, int descriptor) {
  int copy = syscall(SYS_pidfd_getfd, thread->process->handle, descriptor, 0);
  if (copy < 0 && errno == ENOSYS) {
    fail("the scheduler needs Linux 5.6 or later");
  }
  if (copy < 0 && errno != EBADF) {
    fail("the scheduler cannot reach a file of %s (%s)", host_of(thread)->name, strerror(errno));
  }
  return copy;
}

/* Borrows the descriptor in this argument until the call ends. As in Linux, the call goes on if another thread closes it. */
bool waits_take_descriptor(struct thread *thread, int index) {
  struct wait *wait = &thread->wait;
  if (!wait->descriptor) {
    int copy = waits_borrow(thread, argument(thread, index));
    wait->descriptor = copy >= 0 && fstat(copy, &wait->status) == 0 ? copy : 0;
  }
  return wait->descriptor;
}

bool waits_may_block(const struct thread *thread, int flags) {
  return !(flags & MSG_DONTWAIT) && !(fcntl(thread->wait.descriptor, F_GETFL) & O_NONBLOCK);
}

/* Takes over the copy. */
void waits_watch(struct thread *thread, int copy, short events) {
  struct wait *wait = &thread->wait;
  wait->watched = reallocate(wait->watched, (wait->watched_count + 1) * sizeof *wait->watched);
  wait->watched[wait->watched_count++] = (struct pollfd){.fd = copy, .events = events};
}

static bool is_any_ready(struct pollfd *watched, size_t count) {
  int result;
  do {
    result = poll(watched, count, 0);
  } while (result < 0 && errno == EINTR);
  return result > 0;
}

bool waits_is_ready(struct thread *thread) {
  return is_any_ready(thread->wait.watched, thread->wait.watched_count);
}

/* Sets the call's timeout, unless the call has blocked before. */
void waits_limit(struct thread *thread, int64_t span) {
  if (!thread->wait.is_repeat) {
    thread->wait.deadline = clocks_after(thread, span);
  }
}

/* The same for a timespec in the thread's memory, which may be null. Returns an error, or 0. */
long waits_limit_at(struct thread *thread, uint64_t address, bool is_absolute, bool is_wall) {
  struct timespec given;
  if (thread->wait.is_repeat || !address) {
    return 0;
  }
  if (!LOAD(thread, address, given)) {
    return -EFAULT;
  }
  int64_t time = from_timespec(given);
  thread->wait.deadline = is_absolute ? (struct deadline){time, is_wall} : clocks_after(thread, time);
  return time < 0 ? -EINVAL : 0;
}

/* Returns BLOCKED, or one of the two results if the wait is over. */
long waits_block(struct thread *thread, long at_deadline, long at_signal) {
  struct wait *wait = &thread->wait;
  if ((wait->is_signalled || wait->signal_mask) && interrupts_is_pending(thread)) {
    /* Only the kernel can run a handler with the call's own mask. */
    return wait->signal_mask ? PASS : at_signal;
  }
  thread->due = clocks_due(host_of(thread), wait->deadline);
  if (thread->due <= now) {
    return at_deadline;
  }
  thread->busy_turns = 0;
  return BLOCKED;
}

/* For a call whose own descriptor is not ready. */
long waits_for_descriptor(struct thread *thread, short events, int flags) {
  if (!waits_may_block(thread, flags)) {
    return -EAGAIN;
  }
  waits_unwatch(thread);
  waits_watch(thread, thread->wait.descriptor, events);
  return waits_block(thread, -EAGAIN, thread->wait.deadline.time == NEVER ? -ERESTARTSYS : -EINTR);
}

void waits_unwatch(struct thread *thread) {
  struct wait *wait = &thread->wait;
  while (wait->watched_count > 0) {
    int copy = wait->watched[--wait->watched_count].fd;
    if (copy != wait->descriptor) {
      close(copy);
    }
  }
}

void waits_forget(struct thread *thread) {
  waits_unwatch(thread);
  free(thread->wait.watched);
  if (thread->wait.descriptor) {
    close(thread->wait.descriptor);
  }
  thread->wait = (struct wait){.deadline = NO_DEADLINE};
}

void waits_stir(const struct host *host) {
  is_stirred[host - hosts] = true;
}

bool waits_is_any_host_stirred(void) {
  for (int index = 0; index < host_count; index++) {
    if (is_stirred[index]) {
      return true;
    }
  }
  return false;
}

static bool may_wake(const struct thread *thread) {
  return thread->wait.watched_count > 0 && thread->due > now && is_stirred[host_of(thread) - hosts];
}

static void wake_polled(const struct pollfd *polled) {
  FOREACH (thread, thread, &all_threads) {
    for (size_t left = may_wake(thread) ? thread->wait.watched_count : 0; left > 0; left--) {
      thread->due = polled++->revents ? now : thread->due;
    }
  }
}

void waits_wake_watchers(void) {
  static struct pollfd *all;
  static size_t room;
  size_t count = 0;
  FOREACH (thread, thread, &all_threads) {
    for (size_t index = 0; may_wake(thread) && index < thread->wait.watched_count; index++) {
      if (count == room) {
        room = 2 * room + 1;
        all = reallocate(all, room * sizeof *all);
      }
      all[count++] = thread->wait.watched[index];
    }
  }
  if (count > 0 && is_any_ready(all, count)) {
    wake_polled(all);
  }
  memset(is_stirred, 0, sizeof is_stirred);
}

/* nanosleep and clock_nanosleep */
long waits_sleep(struct thread *thread) {
  bool names_clock = call_of(thread) == SYS_clock_nanosleep;
  bool is_absolute = names_clock && (argument(thread, 1) & TIMER_ABSTIME);
  int first = names_clock ? 2 : 0;
  long error = waits_limit_at(thread, argument(thread, first), is_absolute, is_wall_clock(argument(thread, 0)));
  long result = error ? error : waits_block(thread, 0, -EINTR);
  if (result == BLOCKED && clocks_left(host_of(thread), thread->wait.deadline) < TICK) {
    thread->due = (thread->due + NAP_GRID - 1) / NAP_GRID * NAP_GRID;
  }
  if (result == -EINTR && !is_absolute) {
    struct timespec left = to_timespec(clocks_left(host_of(thread), thread->wait.deadline));
    STORE(thread, argument(thread, first + 1), left);
  }
  return result;
}

void waits_pause_busy(struct thread *thread) {
  thread->busy_turns = MIN(thread->busy_turns + 1, BUSY_TICKS_MAX);
  thread->due = tick_after(now) + (thread->busy_turns - 1) * TICK;
  thread->process->processor_time += thread->due - now;
}

/* Takes a thread whose turn begins. Returns whether it has only read clocks for long, while its process has moved no data. */
bool waits_is_stuck(struct thread *thread) {
  /* A turn of a spin has two calls: the yields at its start and end. */
  if (thread->busy_turns == 0 || thread->call_count > 2) {
    thread->spin_start = now;
  }
  return now - MAX(thread->spin_start, thread->process->data_time) > STUCK_TIME;
}

long waits_yield(struct thread *thread) {
  if (thread->wait.is_repeat) {
    return 0;
  }
  waits_pause_busy(thread);
  return BLOCKED;
}
