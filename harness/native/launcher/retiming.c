/*
 * Adapts running waits to a new speed of the clocks. The kernel has got each timeout in true time, so the wait would end too early or far
 * too late. The tracer interrupts such a wait, and lets the thread repeat its call for the time that is left.
 */
#include "launcher.h"

/* The results from ERESTARTSYS to ERESTART_RESTARTBLOCK, which only a tracer sees. */
#define RESTART_FIRST 512
#define RESTART_LAST 516

/* Takes a call that can be repeated, before its arguments are changed. Returns whether it is such a repetition. */
bool retiming_follow(struct thread *thread) {
  struct timed_wait *wait = &thread->timed;
  bool is_repetition = wait->state == TIMED_REWOUND && wait->stack == machine_free_stack(&thread->registers);
  /* waits.c ends the calls that it repeats. */
  wait->state = thread->wait.state == NOT_FOLLOWED ? TIMED_WAITING : NOT_TIMED;
  wait->stack = machine_free_stack(&thread->registers);
  wait->start = thread->registers;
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

/* Takes a call that is too short to be followed. It may be a repetition, if the kernel has written the time left into the timeout. */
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

/* Takes the end of a call. Returns whether the thread will repeat it. */
bool retiming_rewind(struct thread *thread) {
  long error = -machine_result(&thread->registers);
  bool was_cut_short = error == EINTR || (error >= RESTART_FIRST && error <= RESTART_LAST);
  if (thread->timed.state != TIMED_INTERRUPTED || !was_cut_short) {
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
