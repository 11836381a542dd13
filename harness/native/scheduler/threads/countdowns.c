/* When a timer of any kind expires. */
#include "threads.h"

/* Returns how often it has expired since the last call. */
int64_t countdown_expire(struct countdown *countdown, const struct host *host) {
  if (clocks_due(host, countdown->deadline) > now) {
    return 0;
  }
  int64_t late = clocks_read(host, countdown->deadline.is_wall) - countdown->deadline.time;
  bool repeats = countdown->interval > 0 && countdown->interval != NEVER;
  int64_t count = repeats ? 1 + late / countdown->interval : 1;
  countdown->deadline.time = repeats ? countdown->deadline.time + count * countdown->interval : NEVER;
  return count;
}

/* Only a timer that is off has no time left. */
int64_t countdown_left(const struct countdown *countdown, const struct host *host) {
  return countdown->deadline.time == NEVER ? 0 : MAX(MICROSECOND, clocks_left(host, countdown->deadline));
}

struct itimerspec countdown_describe(const struct countdown *countdown, const struct host *host) {
  return (struct itimerspec){.it_interval = to_timespec(countdown->interval), .it_value = to_timespec(countdown_left(countdown, host))};
}

/* A first span of 0 turns it off. Returns an error, or 0. */
long countdown_set(struct countdown *countdown, const struct thread *thread, int64_t first, int64_t interval) {
  if (first < 0 || interval < 0) {
    return -EINVAL;
  }
  *countdown = (struct countdown){.deadline = clocks_after(thread, first ? first : NEVER), .interval = interval};
  return 0;
}

long countdown_set_spec(struct countdown *countdown, const struct thread *thread, struct itimerspec wanted, bool is_absolute,
                        bool is_wall) {
  int64_t first = from_timespec(wanted.it_value);
  long error = countdown_set(countdown, thread, first, from_timespec(wanted.it_interval));
  if (!error && first && is_absolute) {
    countdown->deadline = (struct deadline){first, is_wall};
  }
  return error;
}
