/*
 * Catches the one call that the lab has named. For a debugger, that call runs, and the thread stops at its end (turns.c).
 * Otherwise the thread stops before it forever, and its program gets SIGQUIT, so that it prints its stacks.
 */
#include "threads.h"

/* The other threads leave their own writes in this time. */
#define SETTLING_TIME (20 * MILLISECOND)
/* The lab records its times in microseconds. */
#define SAME_MOMENT (3 * MICROSECOND)

static struct breakpoint wanted;
static struct catch caught;
static int64_t signal_time;

void breakpoints_set(struct breakpoint breakpoint) {
  wanted = breakpoint;
  caught = (struct catch){0};
}

bool breakpoints_wants(const struct thread *thread, enum caught_call call) {
  return (wanted.calls & call) && !caught.thread && host_of(thread) == wanted.host && now >= wanted.from;
}

static bool is_wanted_peer(const struct host *peer) {
  return wanted.peer ? peer == wanted.peer : peer != wanted.host && (peer->is_node || wanted.takes_clients);
}

/* Returns whether the call must not begin. */
static bool catch_call(struct thread *thread) {
  caught = (struct catch){.thread = thread->id};
  if (!wanted.is_for_debugger) {
    signal_time = thread->due = tick_after(now + SETTLING_TIME);
  }
  return !wanted.is_for_debugger;
}

/* Returns whether the call must not begin. */
bool breakpoints_catch_send(struct thread *thread, const struct host *peer) {
  return breakpoints_wants(thread, CATCH_SEND) && is_wanted_peer(peer) && catch_call(thread);
}

/* The same for the change of a file with this number. */
bool breakpoints_catch_change(struct thread *thread, int64_t number) {
  return breakpoints_wants(thread, CATCH_CHANGE) && number >= wanted.number && catch_call(thread);
}

/* Takes a packet that the thread reads, and the time at which its link took it. A stream has no packets that the lab could count. */
void breakpoints_see_read(struct thread *thread, const struct host *peer, int64_t carried, bool is_datagram) {
  enum caught_call call = carried - wanted.from <= SAME_MOMENT ? CATCH_READ | CATCH_MESSAGE : CATCH_READ;
  if (breakpoints_wants(thread, call) && is_wanted_peer(peer) && carried >= wanted.from && (!is_datagram || wanted.number-- <= 0)) {
    caught = (struct catch){.thread = thread->id, .is_datagram = is_datagram};
  }
}

/* Call it only if breakpoints_wants it. */
void breakpoints_see_load(struct thread *thread) {
  catch_call(thread);
}

/* Returns, once, what was caught for a debugger in the thread's call; or null. */
const struct catch *breakpoints_take(const struct thread *thread) {
  if (!wanted.is_for_debugger || !wanted.calls || thread->id != caught.thread) {
    return NULL;
  }
  wanted.calls = 0;
  return &caught;
}

/* Returns PASS unless this is the call that was caught. Only a signal ends it, because the thread may have to run the handler itself. */
long breakpoints_hold(struct thread *thread) {
  if (thread->id != caught.thread || !thread->wait.is_repeat || signal_time == 0) {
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
