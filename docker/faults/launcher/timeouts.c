/*
 * Converts absolute timeouts. The program computes them from its wrong clock, but the kernel compares them with the true one.
 * The call gets a converted copy below the stack pointer, and its register is restored when it returns.
 */
#include "launcher.h"
#include <linux/futex.h>

#define THREAD_IDS (1 << 22)
#define RED_ZONE 128
#define NEVER_SECONDS 8000000000L

/* By thread ID. Only the pages that are used take memory. */
static struct { int argument; uint64_t value; } saved[THREAD_IDS];

/* The argument points to 'count' words, and the last two are the timeout. */
static int convert(pid_t thread, struct user_regs_struct *r, int argument, int id, int count) {
  long words[4], *t = words + count - 2;
  int64_t offset = IS(WALL | STEADY, id) ? offset_of(&skew, id, true_time(CLOCK_MONOTONIC)) : 0;
  if (!offset || !ARGUMENT(*r, argument)) return 0;
  errno = 0;
  for (int i = 0; i < count; i++) words[i] = ptrace(PTRACE_PEEKDATA, thread, ARGUMENT(*r, argument) + 8 * i, 0);
  if (errno || t[0] < 0 || t[0] > NEVER_SECONDS || t[1] < 0 || t[1] >= SECOND || !(t[0] | t[1])) return 0;
  int64_t now = true_time(id);
  double left = (t[0] * SECOND + t[1] - now - offset) * 1024.0 / (1024 + skew.after);
  if (left > NEVER_SECONDS / 2 * 1e9) return 0;
  int64_t end = left < 0 ? now : now + (int64_t)left;
  t[0] = end / SECOND, t[1] = end % SECOND;
  uint64_t copy = (STACK(*r) - RED_ZONE - sizeof words) & ~15UL;
  for (int i = 0; i < count; i++)
    if (ptrace(PTRACE_POKEDATA, thread, copy + 8 * i, words[i])) return 0;
  saved[thread].argument = argument, saved[thread].value = ARGUMENT(*r, argument);
  ARGUMENT(*r, argument) = copy;
  return !registers(PTRACE_SETREGSET, thread, r);
}

static int clock_of_timer(pid_t thread, int timer) {
  char path[64], text[512];
  snprintf(path, sizeof path, "/proc/%d/fdinfo/%d", thread, timer);
  char *id = strstr(read_text(path, text, sizeof text), "clockid:");
  return id ? atoi(id + 8) : CLOCK_MONOTONIC;
}

/* Returns whether timeouts_restore must run at the end of the call. */
int timeouts_convert(pid_t thread, struct user_regs_struct *r) {
  if (CALL(*r) == SYS_futex) return convert(thread, r, 3, ARGUMENT(*r, 1) & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC, 2);
  if (CALL(*r) == SYS_clock_nanosleep) return convert(thread, r, 2, ARGUMENT(*r, 0), 2);
  return CALL(*r) == SYS_timerfd_settime && convert(thread, r, 2, clock_of_timer(thread, ARGUMENT(*r, 0)), 4);
}

void timeouts_restore(pid_t thread) {
  struct user_regs_struct r;
  if (registers(PTRACE_GETREGSET, thread, &r)) return;
  ARGUMENT(r, saved[thread].argument) = saved[thread].value;
  registers(PTRACE_SETREGSET, thread, &r);
}
