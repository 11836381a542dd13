/* Stops one thread forever, before it sends to a peer or changes a file. Its program then gets SIGQUIT, so that it prints its stacks. */
#include "scheduler.h"

/* The other threads leave their own writes in this time. */
#define SETTLING_TIME (20 * MILLISECOND)

static struct breakpoint wanted;
static pid_t caught;
static int64_t signal_time;

void breakpoints_set(struct breakpoint breakpoint) {
  wanted = breakpoint;
}

/* The peer is null for a change of a file. Returns whether the call must not begin. */
bool breakpoints_catch(struct thread *thread, const struct host *peer) {
  const struct host *host = host_of(thread);
  if (caught || host != wanted.host || peer != wanted.peer || (peer ? now : host->disk.change_number) < wanted.from) {
    return false;
  }
  caught = thread->id;
  signal_time = thread->due = clocks_round(now + SETTLING_TIME);
  return true;
}

/* Returns PASS unless this is the call that was caught. Only a signal ends it, because the thread may have to run the handler itself. */
long breakpoints_hold(struct thread *thread) {
  if (thread->id != caught || !thread->wait.is_repeat || signal_time == 0) {
    return PASS;
  }
  if (now >= signal_time) {
    signal_time = NEVER;
    programs_signal(thread->process->program, SIGQUIT, wanted.depth);
  } else if (signal_time == NEVER && interrupts_is_pending(thread)) {
    signal_time = 0;
    return -EINTR;
  }
  thread->due = signal_time;
  return BLOCKED;
}
