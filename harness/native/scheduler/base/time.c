/* The virtual time, and the forms in which programs give a time. */
#include "base.h"

#define START_VARIABLE "SCHEDULER_START"

int64_t now;
/* What the wall clocks show at the start. */
int64_t start_date = 1800000000 * SECOND;

void time_begin(void) {
  const char *seconds = getenv(START_VARIABLE);
  if (seconds) {
    start_date = MIN(strtoull(seconds, NULL, 10), (uint64_t)SECONDS_MAX / 2) * SECOND;
    unsetenv(START_VARIABLE);
  }
}

/* Returns the first tick after this time. */
int64_t tick_after(int64_t time) {
  return (time / TICK + 1) * TICK;
}

/* Returns -1 if the time is invalid. */
int64_t from_timespec(struct timespec time) {
  if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= SECOND) {
    return -1;
  }
  return time.tv_sec > SECONDS_MAX ? NEVER : time.tv_sec * SECOND + time.tv_nsec;
}

int64_t from_timeval(struct timeval time) {
  long per_second = SECOND / MICROSECOND;
  return from_timespec((struct timespec){time.tv_sec + time.tv_usec / per_second, time.tv_usec % per_second * MICROSECOND});
}

struct timespec to_timespec(int64_t time) {
  return (struct timespec){time / SECOND, time % SECOND};
}

struct timeval to_timeval(int64_t time) {
  return (struct timeval){time / SECOND, time % SECOND / MICROSECOND};
}
