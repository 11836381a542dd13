/* Stops one thread forever, before it sends to a peer or changes a file. Its program then gets SIGQUIT, so that it prints its stacks. */
#include "threads.h"

/* The other threads leave their own writes in this time. */
#define SETTLING_TIME (20 * MILLISECOND)

static struct breakpoint wanted;
static pid_t caught;
static int64_t signal_time;

void breakpoints_set(struct breakpoint breakpoint) {
  wanted = breakpoint;
}

static bool catches(struct thread *thread, const struct host *peer, int64_t reached) {
  if (caught || host_of(thread) != wanted.host || peer != wanted.peer || reached < wanted.from) {
    return false;
  }
  caught = thread->id;
  signal_time = thread->due = tick_after(now + SETTLING_TIME);
  return true;
}

/* Returns whether the call must not begin. */
bool breakpoints_catch_send(struct thread *thread, const struct host *peer) {
  return catches(thread, peer, now);
}

/* The same for the change of a file with this number. */
bool breakpoints_catch_change(struct thread *thread, int64_t number) {
  return catches(thread, NULL, number);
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
