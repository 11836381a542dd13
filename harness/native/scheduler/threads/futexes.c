/* Futexes, on which all locks and condition variables rest. The kernel never sees them. */
#include "threads.h"

#include <linux/futex.h>

static uint64_t ticket_count;

static bool is_shared(struct thread *thread) {
  return !(argument(thread, 1) & FUTEX_PRIVATE_FLAG);
}

static bool holds(const struct thread *thread, uint64_t address, uint32_t expected) {
  uint32_t value;
  return LOAD(thread, address, value) && value == expected;
}

static long await(struct thread *thread, uint32_t bits, bool is_absolute) {
  struct wait *wait = &thread->wait;
  if (!wait->is_repeat) {
    long error = waits_limit_at(thread, argument(thread, 3), is_absolute, argument(thread, 1) & FUTEX_CLOCK_REALTIME);
    if (error || !holds(thread, argument(thread, 0), argument(thread, 2))) {
      return error ? error : -EAGAIN;
    }
    wait->futex = argument(thread, 0);
    wait->futex_value = argument(thread, 2);
    wait->futex_bits = bits;
    wait->is_futex_shared = is_shared(thread);
    wait->ticket = ticket_count++;
  }
  return wait->futex ? waits_block(thread, -ETIMEDOUT, argument(thread, 3) ? -EINTR : -ERESTARTSYS) : 0;
}

static void wake(struct thread *thread) {
  thread->wait.futex = 0;
  thread->due = now;
}

static struct thread *first_waiter(struct thread *waker, uint32_t bits) {
  uint64_t address = argument(waker, 0);
  struct thread *first = NULL;
  FOREACH (thread, thread, &all_threads) {
    bool waits = thread->process == waker->process && thread->wait.futex == address && (thread->wait.futex_bits & bits);
    if (waits && (!first || thread->wait.ticket < first->wait.ticket)) {
      first = thread;
    }
  }
  return first;
}

/* Another process may have the same word at another address. A needless wake-up is allowed, so the place in the page is enough. */
static long wake_other_processes(struct thread *waker) {
  long count = 0;
  FOREACH (thread, thread, &all_threads) {
    const struct wait *wait = &thread->wait;
    bool may_match = wait->futex && wait->is_futex_shared && (wait->futex - argument(waker, 0)) % SMALLEST_PAGE == 0;
    if (may_match && thread->process != waker->process && host_of(thread) == host_of(waker)) {
      wake(thread);
      count++;
    }
  }
  return count;
}

static long wake_some(struct thread *waker, uint32_t bits, int most) {
  long count = 0;
  for (struct thread *first; count < most && (first = first_waiter(waker, bits)); count++) {
    wake(first);
  }
  count += is_shared(waker) ? wake_other_processes(waker) : 0;
  return MIN(count, most);
}

static long wake_and_hold(struct thread *waker, uint32_t bits, int most) {
  struct wait *wait = &waker->wait;
  if (wait->is_repeat) {
    return wait->progress;
  }
  wait->progress = wake_some(waker, bits, most);
  return wait->progress > 0 && holds_catch_waker(waker) ? BLOCKED : wait->progress;
}

static long requeue(struct thread *waker) {
  long woken = wake_some(waker, FUTEX_BITSET_MATCH_ANY, argument(waker, 2));
  int most = argument(waker, 4) == argument(waker, 0) ? 0 : argument(waker, 3);
  long moved = 0;
  for (struct thread *first; moved < most && (first = first_waiter(waker, FUTEX_BITSET_MATCH_ANY)); moved++) {
    first->wait.futex = argument(waker, 4);
  }
  return woken + moved;
}

long futexes_call(struct thread *thread) {
  int wanted = MAX(1, (int)argument(thread, 2));
  switch ((int)argument(thread, 1) & FUTEX_CMD_MASK) {
  case FUTEX_WAIT:
    return await(thread, FUTEX_BITSET_MATCH_ANY, false);
  case FUTEX_WAIT_BITSET:
    return await(thread, argument(thread, 5), true);
  case FUTEX_WAKE:
    return wake_and_hold(thread, FUTEX_BITSET_MATCH_ANY, wanted);
  case FUTEX_WAKE_BITSET:
    return wake_and_hold(thread, argument(thread, 5), wanted);
  case FUTEX_REQUEUE:
    return requeue(thread);
  case FUTEX_CMP_REQUEUE:
    return holds(thread, argument(thread, 0), argument(thread, 5)) ? requeue(thread) : -EAGAIN;
  case FUTEX_UNLOCK_PI:
    /* C libraries test for the feature with this. */
    return PASS;
  default:
    threads_refuse(thread, "a lock with priority inheritance, or FUTEX_WAKE_OP");
  }
}

/* At the end of a thread, the kernel itself changes the word on which pthread_join waits. */
void futexes_see_end(const struct process *process) {
  FOREACH (thread, thread, &all_threads) {
    const struct wait *wait = &thread->wait;
    if (thread->process == process && wait->futex && wait->is_futex_shared && !holds(thread, wait->futex, wait->futex_value)) {
      wake(thread);
    }
  }
}
