/* What each host's clocks show for the virtual time. */
#include "threads.h"

#include <sys/resource.h>
#include <sys/times.h>
#include <sys/timex.h>

/* What the monotonic clocks show at the start. */
#define MONOTONIC_ORIGIN (1000 * SECOND)
#define TIMES_UNIT (10 * MILLISECOND)
#define CALL_TIME MICROSECOND
/* The greatest error of a clock's frequency that Linux reports, in its unit: 500 ppm. */
#define FREQUENCY_TOLERANCE (500L << 16)
/* Within a turn, a host's clocks run ahead. If they get further than this, the virtual time follows. */
#define LEAD_MAX (5 * TICK)

static struct clock clocks[HOSTS_MAX] = {[0 ... HOSTS_MAX - 1] = {.rate_percent = 100}};

struct clock *clock_of(const struct host *host) {
  return &clocks[host - hosts];
}

static int64_t origin(const struct clock *clock, bool is_wall) {
  return clock->shown + (is_wall ? start_date + clock->jump + clock->correction : MONOTONIC_ORIGIN);
}

/* Returns how far the clocks have run since their last change, by the virtual time alone. */
static int64_t exact_progress(const struct clock *clock) {
  return (__int128)(now - clock->since) * clock->rate_percent / 100;
}

static int64_t progress(const struct clock *clock) {
  return MAX(exact_progress(clock), clock->floor - origin(clock, false));
}

int64_t clocks_read(const struct host *host, bool is_wall) {
  return origin(clock_of(host), is_wall) + progress(clock_of(host));
}

/* Returns the virtual time at which a wait for this deadline ends. */
int64_t clocks_due(const struct host *host, struct deadline deadline) {
  const struct clock *clock = clock_of(host);
  __int128 span = ((__int128)deadline.time - origin(clock, deadline.is_wall)) * 100 / clock->rate_percent;
  return deadline.time == NEVER || span > SECONDS_MAX * SECOND ? NEVER : tick_after(MAX(clock->since + span, 0));
}

struct deadline clocks_after(const struct thread *thread, int64_t span) {
  const struct shared_page *page = thread->process->page;
  return span == NEVER ? NO_DEADLINE : (struct deadline){.time = page->monotonic + span};
}

int64_t clocks_left(const struct host *host, struct deadline deadline) {
  return MAX(0, deadline.time - clocks_read(host, deadline.is_wall));
}

/* When a drift ends, the wall clock becomes right again. The monotonic clock keeps its offset, because it must not go back. */
void clocks_set(struct host *host, int64_t jump, int rate_percent) {
  struct clock *clock = clock_of(host);
  if (jump == clock->jump && rate_percent == clock->rate_percent) {
    return;
  }
  clock->shown += progress(clock);
  clock->since = now;
  clock->jump = jump;
  clock->correction = rate_percent == 100 ? now - clock->shown : clock->correction;
  clock->rate_percent = MAX(1, rate_percent);
  FOREACH (thread, thread, &all_threads) {
    if (thread->process && host_of(thread) == host && thread->due > now && thread->wait.deadline.time != NEVER) {
      thread->due = clocks_due(host, thread->wait.deadline);
    }
  }
}

/*
 * A loop may wait until two readings in a row are far apart, which only a pause between turns achieves. With an even number of readings
 * in each turn, that pause might never fall between those two. So a thread that is stuck gets a spare reading.
 */
void clocks_begin_turn(struct thread *thread) {
  struct process *process = thread->process;
  struct shared_page *page = process->page;
  const struct clock *clock = clock_of(process->program->host);
  if (page) {
    page->monotonic = clocks_read(process->program->host, false);
    page->wall_offset = origin(clock, true) - origin(clock, false);
    page->wall = clock->wall_floor + page->wall_offset;
    page->read_count = 0;
    page->wall_read_count = 0;
    page->has_spare_reading = waits_is_stuck(thread);
    page->slowness = calibrations_slowness(thread);
    page->loop = (struct reading_loop){0};
  }
}

void clocks_end_turn(struct process *process) {
  const struct shared_page *page = process->page;
  struct clock *clock = clock_of(process->program->host);
  if (page) {
    clock->floor = page->monotonic;
    clock->wall_floor = page->wall - page->wall_offset;
    int64_t lead = MAX(clock->floor, clock->wall_floor) - origin(clock, false) - exact_progress(clock);
    now += MAX(0, lead - LEAD_MAX) * 100 / clock->rate_percent;
    clock->wall_reads += page->wall_read_count;
    clock->monotonic_reads += page->read_count - page->wall_read_count;
  }
}

static bool is_reading(long call) {
  switch (call) {
  case SYS_clock_gettime:
  case SYS_gettimeofday:
  case SYS_time:
  case SYS_adjtimex:
  case SYS_clock_adjtime:
  case SYS_getrusage:
  case SYS_times:
    return true;
  default:
    return false;
  }
}

/* All work on files between two readings takes the time of one call. So another import or a longer PATH changes no run. */
void clocks_see_call(struct thread *thread, bool is_on_files) {
  struct shared_page *page = thread->process->page;
  if (is_reading(call_of(thread))) {
    calibrations_see_reading(thread);
  } else {
    page->loop = (struct reading_loop){0};
  }
  if (is_on_files) {
    page->file_time = CALL_TIME;
  } else {
    page->monotonic += CALL_TIME;
  }
}

/* What the wall clock shows, without the time of a reading. */
int64_t clocks_peek_wall(const struct thread *thread) {
  return peek_page(thread->process->page, true);
}

/* For programs that ask the kernel, and not the stub. */
static int64_t read_by_call(struct thread *thread, int clock) {
  if (is_processor_clock(clock)) {
    return ++thread->process->processor_time;
  }
  return read_page(thread->process->page, is_wall_clock(clock));
}

long clocks_gettime(struct thread *thread) {
  int clock = argument(thread, 0);
  if (clock > CLOCK_TAI) {
    return -EINVAL;
  }
  struct timespec time = to_timespec(read_by_call(thread, clock));
  return STORE(thread, argument(thread, 1), time) ? 0 : -EFAULT;
}

long clocks_gettimeofday(struct thread *thread) {
  struct timeval time = to_timeval(read_by_call(thread, CLOCK_REALTIME));
  STORE(thread, argument(thread, 0), time);
  return 0;
}

long clocks_time(struct thread *thread) {
  time_t seconds = read_by_call(thread, CLOCK_REALTIME) / SECOND;
  STORE(thread, argument(thread, 0), seconds);
  return seconds;
}

/* adjtimex and clock_adjtime. No program may adjust its clock. Programs rely on the bound of the error, so it includes any fault. */
long clocks_adjtimex(struct thread *thread) {
  bool names_clock = call_of(thread) == SYS_clock_adjtime;
  uint64_t address = argument(thread, names_clock ? 1 : 0);
  struct timex state;
  if (!LOAD(thread, address, state)) {
    return -EFAULT;
  }
  int clock = names_clock ? (int)argument(thread, 0) : CLOCK_REALTIME;
  if (clock != CLOCK_REALTIME) {
    return clock > CLOCK_TAI ? -EINVAL : -EOPNOTSUPP;
  }
  if (state.modes != 0 && state.modes != ADJ_OFFSET_SS_READ) {
    return -EPERM;
  }
  int64_t shown = read_by_call(thread, CLOCK_REALTIME);
  long error = (labs(shown - start_date - now) + MILLISECOND) / MICROSECOND;
  state = (struct timex){.modes = state.modes, .time = to_timeval(shown), .maxerror = error, .esterror = error, .precision = 1};
  state.tolerance = FREQUENCY_TOLERANCE;
  state.tick = TIMES_UNIT / MICROSECOND;
  return STORE(thread, address, state) ? TIME_OK : -EFAULT;
}

long clocks_getrusage(struct thread *thread) {
  struct rusage usage = {.ru_utime = to_timeval(thread->process->processor_time)};
  return STORE(thread, argument(thread, 1), usage) ? 0 : -EFAULT;
}

long clocks_times(struct thread *thread) {
  struct tms usage = {.tms_utime = thread->process->processor_time / TIMES_UNIT};
  STORE(thread, argument(thread, 0), usage);
  return read_by_call(thread, CLOCK_MONOTONIC) / TIMES_UNIT;
}
