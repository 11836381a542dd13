/*
 * Estimates when a wait began, so that waits.c can repeat it for the remaining time only. A stop at the start of every wait would slow
 * the program down. Instead, the tracer looks regularly at the threads that signals usually wake. The kernel counts how often each
 * thread has gone to sleep: while that number stays the same, the thread is in the same wait.
 */
#include "launcher.h"

/* The looks take at most one part in this many of the tracer's time. */
#define TIME_SHARE 500

static long number_of_sleep(const char *status) {
  return proc_field(status, "\nvoluntary_ctxt_switches:", 10, 0);
}

static void look_at(struct thread *thread) {
  char status[STATUS_SIZE];
  proc_read(thread->id, "status", status, sizeof status);
  long number = strstr(status, "\nState:\tS") ? number_of_sleep(status) : 0;
  if (number != thread->sleep.number) {
    thread->sleep.number = number;
    thread->sleep.since = true_time(CLOCK_MONOTONIC);
  }
}

void sleeps_sample(int64_t now) {
  static int64_t next_time;
  if (now < next_time) {
    return;
  }
  int64_t work_before = true_time(CLOCK_THREAD_CPUTIME_ID);
  for (struct thread *thread = LIST_FIRST(&all_threads); thread; thread = LIST_NEXT(thread, link)) {
    if (thread->sleep.is_watched) {
      look_at(thread);
    }
  }
  next_time = now + TIME_SHARE * (true_time(CLOCK_THREAD_CPUTIME_ID) - work_before);
}

/* Takes a thread at its first stop after a wait. Returns a true monotonic time by which that wait had begun. */
int64_t sleeps_start(const struct thread *thread) {
  char status[STATUS_SIZE];
  proc_read(thread->id, "status", status, sizeof status);
  /* The stop itself counts as one more sleep. */
  bool is_same_wait = thread->sleep.number && number_of_sleep(status) == thread->sleep.number + 1;
  return is_same_wait ? thread->sleep.since : true_time(CLOCK_MONOTONIC);
}
