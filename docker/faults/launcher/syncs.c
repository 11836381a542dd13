/* Delays syncs, or makes them fail. A thread waits before its sync begins, so a power loss in that time loses the data. */
#include "launcher.h"

#define HELD_MAX 1024

long syncs_slowed, syncs_failed;
static struct { pid_t thread; int64_t since; } held[HELD_MAX];
static int held_count, fails_all, fails_next;
static int64_t delay;

/* A 'next_fails' of -1 changes nothing. */
void syncs_set(long delay_ms, int all_fail, int next_fails) {
  delay = delay_ms * MILLI, fails_all = all_fail;
  if (next_fails >= 0) fails_next = next_fails;
}

static void let_go(pid_t thread) {
  struct user_regs_struct r;
  if ((fails_all || fails_next) && !registers(PTRACE_GETREGSET, thread, &r)) {
    /* The kernel skips a call with the number -1. */
#if defined(__x86_64__)
    CALL(r) = -1;
#else
    ptrace(PTRACE_SETREGSET, thread, NT_ARM_SYSTEM_CALL, &(struct iovec){&(int){-1}, sizeof(int)});
#endif
    RESULT(r) = -EIO;
    if (!registers(PTRACE_SETREGSET, thread, &r)) fails_next = 0, syncs_failed++, control_answer();
  }
  ptrace(PTRACE_CONT, thread, 0, 0);
}

/* Takes a thread that is stopped at the start of a sync. */
void syncs_hold(pid_t thread) {
  if (!delay || held_count == HELD_MAX) return let_go(thread);
  held[held_count].thread = thread, held[held_count++].since = true_time(CLOCK_MONOTONIC);
  syncs_slowed++;
}

/* Lets go of the threads that have waited long enough. Returns when the next one is due. */
int64_t syncs_release(int64_t now) {
  int64_t next = INT64_MAX;
  for (int i = 0; i < held_count; i++) {
    int64_t due = held[i].since + delay;
    if (due <= now) let_go(held[i].thread), held[i--] = held[--held_count];
    else if (due < next) next = due;
  }
  return next;
}
