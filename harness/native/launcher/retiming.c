/*
 * Adapts running waits to a new speed of the clocks. The kernel has got each timeout in true time, so the wait would end too early or far
 * too late. The tracer interrupts such a wait, and lets the thread repeat its call for the time that is left.
 */
#include "launcher.h"

/* The results from ERESTARTSYS to ERESTART_RESTARTBLOCK, which only a tracer sees. */
#define RESTART_FIRST 512
#define RESTART_LAST 516

static bool is_select(long call) {
#if defined(__x86_64__)
  if (call == SYS_select) {
    return true;
  }
#endif
  return call == SYS_pselect6;
}

/* Saves the sets of a select, or puts them back. Fails if they are too large. Other calls have none. */
static bool copy_sets(struct thread *thread, bool restores) {
  struct timed_wait *wait = &thread->timed;
  if (!is_select(machine_call(&wait->start))) {
    return true;
  }
  unsigned count = machine_argument(&wait->start, 0);
  if (count > FD_SETSIZE) {
    return false;
  }
  /* The kernel copies whole words. */
  size_t size = (count + 63) / 64 * 8;
  bool is_copied = true;
  for (size_t index = 0; index < COUNT_OF(wait->sets) && size; index++) {
    uint64_t address = machine_argument(&wait->start, 1 + index);
    if (address) {
      is_copied &= restores ? memory_write(thread->process->memory, address, &wait->sets[index], size)
                            : memory_read(thread->process->memory, address, &wait->sets[index], size);
    }
  }
  return is_copied;
}

/* Returns whether the thread's call is one that the tracer has rewound. */
bool retiming_is_repetition(const struct thread *thread) {
  return thread->timed.state == TIMED_REWOUND && thread->timed.stack == machine_free_stack(&thread->registers);
}

/* Takes a call that can be repeated, before its arguments are changed. Returns whether it is such a repetition. */
bool retiming_follow(struct thread *thread) {
  struct timed_wait *wait = &thread->timed;
  bool is_repetition = retiming_is_repetition(thread);
  /* waits.c ends the calls that it repeats. */
  wait->state = thread->wait.state == NOT_FOLLOWED ? TIMED_WAITING : NOT_TIMED;
  wait->stack = machine_free_stack(&thread->registers);
  wait->start = thread->registers;
  wait->has_sets = copy_sets(thread, false);
  thread->on_return = edits_undo;
  return is_repetition;
}

/* Like retiming_follow, for a call with a relative timeout. Returns what is left of it, in the program's time. */
int64_t retiming_time_left(struct thread *thread, int64_t timeout) {
  int64_t now = clocks_monotonic();
  if (!retiming_follow(thread)) {
    thread->timed.end = now + timeout;
  }
  return thread->timed.end > now ? thread->timed.end - now : 0;
}

/* Takes a call that is too short to be followed. */
void retiming_skip(struct thread *thread) {
  thread->timed.state = NOT_TIMED;
}

void retiming_interrupt_all(void) {
  for (struct thread *thread = LIST_FIRST(&all_threads); thread; thread = LIST_NEXT(thread, link)) {
    if (thread->timed.state == TIMED_WAITING) {
      thread->timed.state = TIMED_INTERRUPTED;
      ptrace(PTRACE_INTERRUPT, thread->id, 0, 0);
    }
  }
}

/* Returns the error with which a call reports its timeout. */
static long timeout_error(long call) {
  switch (call) {
  case SYS_futex:
  case CALL_FUTEX_WAIT:
  case CALL_FUTEX_WAITV:
  case SYS_mq_timedsend:
  case SYS_mq_timedreceive:
    return ETIMEDOUT;
  case SYS_rt_sigtimedwait:
    return EAGAIN;
  default:
    return 0;
  }
}

/* On a busy machine, the old timeout can pass before the interrupt takes effect. That may be too early for the new speed. */
static bool prepare_repetition(struct thread *thread) {
  long error = -machine_result(&thread->registers);
  if (error == timeout_error(machine_call(&thread->timed.start))) {
    return thread->timed.has_sets && copy_sets(thread, true);
  }
  return error == EINTR || (error >= RESTART_FIRST && error <= RESTART_LAST);
}

/* Takes the end of a call. Returns whether the thread will repeat it. */
bool retiming_rewind(struct thread *thread) {
  if (thread->timed.state != TIMED_INTERRUPTED || !prepare_repetition(thread)) {
    thread->timed.state = NOT_TIMED;
    return false;
  }
  edits_forget(thread);
  thread->registers = thread->timed.start;
  machine_rewind(&thread->registers, machine_call(&thread->registers));
  machine_store(thread->id, &thread->registers);
  thread->timed.state = TIMED_REWOUND;
  return true;
}
