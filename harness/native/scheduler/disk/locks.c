/* The calls that lock files. One that would block is tried again and again. */
#include "disk.h"

#include <sys/file.h>

#define RETRY_TIME MILLISECOND

/* Lets the call start again soon. */
long locks_retry(struct thread *thread) {
  thread->wait.deadline = clocks_after(thread, RETRY_TIME);
  return waits_block(thread, BLOCKED, -ERESTARTSYS);
}

static long try_lock(struct thread *thread, int without_waiting) {
  long result = injection_change(thread, 1, without_waiting);
  return result == -EAGAIN || result == -EACCES ? locks_retry(thread) : result;
}

long locks_flock(struct thread *thread) {
  return try_lock(thread, argument(thread, 1) | LOCK_NB);
}

long locks_range(struct thread *thread) {
  return try_lock(thread, (int)argument(thread, 1) == F_SETLKW ? F_SETLK : F_OFD_SETLK);
}
