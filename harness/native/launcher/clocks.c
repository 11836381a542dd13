/* Decides how wrong the clocks are, and keeps the stubs of all processes up to date. */
#include "launcher.h"

/* A monotonic clock that must lose its lead runs at half speed. */
#define CATCH_UP_GAIN (-GAIN_UNIT / 2)

static const int clock_of_scale[SCALE_COUNT] = {CLOCK_REALTIME, CLOCK_TAI, CLOCK_MONOTONIC, CLOCK_MONOTONIC_RAW, CLOCK_BOOTTIME};

static struct skew skew;
static uint8_t sequence;
static int64_t current_jump;
static bool has_given_up;
/* 0 unless the lab sets the speed. */
static int speed;
static struct bend speed_since;
/* The share of that speed that this node gets. */
static int speed_percent = 100;
static uint64_t wall_reads;
static uint64_t monotonic_reads;

int64_t true_time(int clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * SECOND + now.tv_nsec;
}

/* Returns NO_SCALE for a clock that stays true, such as the CPU time. */
enum scale clocks_scale(int clock) {
  switch (clock) {
  case CLOCK_REALTIME:
  case CLOCK_REALTIME_COARSE:
  case CLOCK_REALTIME_ALARM:
    return SCALE_REALTIME;
  case CLOCK_TAI:
    return SCALE_TAI;
  case CLOCK_MONOTONIC:
  case CLOCK_MONOTONIC_COARSE:
    return SCALE_MONOTONIC;
  case CLOCK_MONOTONIC_RAW:
    return SCALE_RAW;
  case CLOCK_BOOTTIME:
  case CLOCK_BOOTTIME_ALARM:
    return SCALE_BOOTTIME;
  default:
    return NO_SCALE;
  }
}

/* Returns whether all clocks are right, and stay so until the next change. */
bool clocks_are_true(void) {
  for (enum scale scale = 0; scale < SCALE_COUNT; scale++) {
    if (skew.bends[scale].offset) {
      return false;
    }
  }
  return !skew.gain_after && (!skew.gain_before || true_time(CLOCK_MONOTONIC) > skew.bends[SCALE_MONOTONIC].time);
}

/* Returns what a clock with a scale shows at this true time. */
int64_t clocks_to_wrong(int clock, int64_t time) {
  return time + skew_offset(&skew, clocks_scale(clock), time);
}

static int64_t distance_from_now(int clock, int64_t wrong_time) {
  return llabs(wrong_time - clocks_to_wrong(clock, true_time(clock)));
}

/* Returns the clock from which a deadline most likely comes. The wall clock is decades away from the others. */
int clocks_nearest(int64_t wrong_time) {
  static const int others[] = {CLOCK_BOOTTIME, CLOCK_REALTIME};
  int nearest = CLOCK_MONOTONIC;
  for (size_t index = 0; index < COUNT_OF(others); index++) {
    if (distance_from_now(others[index], wrong_time) < distance_from_now(nearest, wrong_time)) {
      nearest = others[index];
    }
  }
  return nearest;
}

/* Returns the true time at which a clock shows the given time. It is never 0, which would disarm a timer. */
int64_t clocks_to_true(int clock, int64_t wrong_time) {
  enum scale scale = clocks_scale(clock);
  if (scale == NO_SCALE) {
    return wrong_time;
  }
  const struct bend *bend = &skew.bends[scale];
  __int128 since_bend = (__int128)wrong_time - bend->time - bend->offset;
  int64_t rate = GAIN_UNIT + (since_bend < 0 ? skew.gain_before : skew.gain_after);
  /* Round up, so that no wait ends before its deadline. */
  __int128 time = bend->time + (since_bend * GAIN_UNIT + rate - 1) / rate;
  if (time > NEVER) {
    return NEVER;
  }
  return time < 1 ? 1 : time;
}

static void write_sequence(const struct process *process) {
  memory_write(process->memory, process->stub_data + offsetof(struct stub_data, sequence), &sequence, sizeof sequence);
}

static void publish(const struct process *process) {
  memory_write(process->memory, process->stub_data + offsetof(struct stub_data, skew), &skew, sizeof skew);
  write_sequence(process);
}

/*
 * Makes all readers of a clock wait until end_change. Otherwise a reader could use the old rate beyond the new bend, and then see its
 * clock go back.
 */
static void begin_change(void) {
  sequence++;
  for (const struct process *process = LIST_FIRST(&all_processes); process; process = LIST_NEXT(process, link)) {
    if (process->stub_data) {
      write_sequence(process);
    }
  }
}

/* A child of vfork shares its parent's stub. That is safe, because the second write changes no byte. */
static void end_change(void) {
  sequence++;
  for (const struct process *process = LIST_FIRST(&all_processes); process; process = LIST_NEXT(process, link)) {
    if (process->stub_data) {
      publish(process);
    }
  }
}

static bool read_stub(const struct process *process, struct stub_data *data, struct read_counts *counts) {
  if (!process->stub_data || !memory_read(process->memory, process->stub_data, data, sizeof *data)) {
    return false;
  }
  return memory_read(process->memory, (uintptr_t)data->reads, counts, sizeof *counts);
}

/* Takes a process after its fork or exec, with the address of its stub's data, or 0. */
void clocks_adopt(struct process *process, uint64_t stub_data) {
  struct stub_data data;
  process->stub_data = stub_data;
  if (read_stub(process, &data, &process->counted)) {
    publish(process);
  }
}

/* The skew remembers only one bend, so the coarse clocks must have passed it before the next one is made. */
static void await_coarse_clocks(void) {
  while (true_time(CLOCK_MONOTONIC_COARSE) < skew.bends[SCALE_MONOTONIC].time) {
    usleep(1000);
  }
}

/* CLOCK_BOOTTIME equals CLOCK_MONOTONIC until the machine is first suspended. It must stay equal, or clocks_nearest could not choose. */
static void align_boottime(void) {
  int64_t time = skew.bends[SCALE_BOOTTIME].time;
  if (skew.bends[SCALE_MONOTONIC].time <= time && time <= true_time(CLOCK_MONOTONIC)) {
    skew.bends[SCALE_BOOTTIME] = skew.bends[SCALE_MONOTONIC];
  }
}

/* When a drift ends, the wall clock becomes right again. The monotonic clocks keep their offset, because they must not go back. */
static void change_gain(int32_t gain) {
  /* Offsets are rounded down. Without this nanosecond, the same reading of a coarse clock could give an earlier time than before. */
  int64_t rounding = skew.gain_after ? 1 : 0;
  for (enum scale scale = 0; scale < SCALE_COUNT; scale++) {
    int64_t now = true_time(clock_of_scale[scale]);
    int64_t offset = !gain && is_wall_scale(scale) ? current_jump : skew_offset(&skew, scale, now) + rounding;
    skew.bends[scale] = (struct bend){now, offset};
  }
  align_boottime();
  skew.gain_before = skew.gain_after;
  skew.gain_after = gain;
}

static void change_jump(int64_t jump) {
  skew.bends[SCALE_REALTIME].offset += jump - current_jump;
  skew.bends[SCALE_TAI].offset += jump - current_jump;
  current_jump = jump;
}

static bool is_any_out_of_reach(void) {
  for (const struct process *process = LIST_FIRST(&all_processes); process; process = LIST_NEXT(process, link)) {
    if (process->is_out_of_reach) {
      return true;
    }
  }
  return false;
}

int64_t clocks_monotonic(void) {
  return clocks_to_wrong(CLOCK_MONOTONIC, true_time(CLOCK_MONOTONIC));
}

static int64_t lag_behind(int lab_speed, struct bend since) {
  int64_t now = true_time(CLOCK_MONOTONIC);
  return since.offset + (now - since.time) * (lab_speed - 1) - skew_offset(&skew, SCALE_MONOTONIC, now);
}

/* A slow clock falls behind the lab's. Afterwards it catches up in one step, as after a pause. */
static void apply_speed(void) {
  int64_t lag = speed_percent == 100 ? lag_behind(speed, speed_since) : 0;
  int64_t rounding = skew.gain_after % GAIN_UNIT ? 1 : 0;
  await_coarse_clocks();
  begin_change();
  for (enum scale scale = 0; scale < SCALE_COUNT; scale++) {
    int64_t time = true_time(clock_of_scale[scale]);
    skew.bends[scale] = (struct bend){time, skew_offset(&skew, scale, time) + (lag > 0 ? lag : rounding)};
  }
  align_boottime();
  skew.gain_before = skew.gain_after;
  skew.gain_after = (speed * speed_percent - 100) * GAIN_UNIT / 100;
  end_change();
  retiming_interrupt_all();
}

/*
 * Follows the lab's clock, which has had this speed since a bend of the monotonic time. So all nodes agree, also after a restart.
 * The news comes a moment late, so the clocks are a little ahead after a slowdown. The next speedup waits until that lead is gone.
 */
void clocks_set_speed(int wanted_speed, struct bend since) {
  if (has_given_up || wanted_speed == speed || (wanted_speed > speed && lag_behind(wanted_speed, since) < 0)) {
    return;
  }
  speed = wanted_speed;
  speed_since = since;
  apply_speed();
}

/* Returns whether the speed of the clocks may change. */
bool clocks_have_speed(void) {
  return speed && !has_given_up;
}

/* Returns how many times faster than the true time the clocks run. */
int clocks_speed(void) {
  return clocks_have_speed() ? speed : 1;
}

/* Fast clocks can jump and slow down, but cannot run faster than the lab's. */
void clocks_set(long jump_ms, int rate_percent) {
  if (clocks_have_speed() && rate_percent > 0 && rate_percent <= 100 && rate_percent != speed_percent) {
    speed_percent = rate_percent;
    apply_speed();
  }
  int32_t gain = speed ? skew.gain_after : (rate_percent - 100) * GAIN_UNIT / 100;
  if (has_given_up || rate_percent <= 0 || (jump_ms * MILLISECOND == current_jump && gain == skew.gain_after)) {
    return;
  }
  if (is_any_out_of_reach()) {
    clocks_give_up_for_reach();
    return;
  }
  await_coarse_clocks();
  begin_change();
  change_jump(jump_ms * MILLISECOND);
  if (gain != skew.gain_after) {
    change_gain(gain);
  }
  end_change();
}

/* Sets all clocks right. A monotonic clock that is ahead must not go back, so it runs slowly until the true time has caught up. */
static void return_to_true_time(void) {
  for (enum scale scale = 0; scale < SCALE_COUNT; scale++) {
    int64_t now = true_time(clock_of_scale[scale]);
    int64_t lead = is_wall_scale(scale) ? 0 : skew_offset(&skew, scale, now);
    skew.bends[scale] = (struct bend){lead > 0 ? now + lead * GAIN_UNIT / -CATCH_UP_GAIN : 0, 0};
  }
  skew.gain_before = CATCH_UP_GAIN;
  skew.gain_after = 0;
}

/* Ends the clock faults of this node for good, because the program may have deadlines that the launcher cannot convert. */
void clocks_give_up(const char *reason) {
  if (has_given_up) {
    return;
  }
  has_given_up = true;
  control_refuse_clocks(reason);
  begin_change();
  return_to_true_time();
  end_change();
}

void clocks_give_up_for_reach(void) {
  clocks_give_up("the ptrace shim cannot open the memory of one of its processes");
}

/* A lost increment can make a counter go back a little, and it may wrap around. */
static uint32_t take_growth(uint32_t *counted, uint32_t count) {
  int32_t growth = count - *counted;
  if (growth <= 0) {
    return 0;
  }
  *counted = count;
  return growth;
}

/* Reads the skew and the counters out of every process. */
struct clock_report clocks_report(void) {
  struct clock_report report = {0};
  for (struct process *process = LIST_FIRST(&all_processes); process; process = LIST_NEXT(process, link)) {
    struct stub_data data;
    struct read_counts counts;
    if (read_stub(process, &data, &counts)) {
      report.process_count++;
      report.current_count += memcmp(&data.skew, &skew, sizeof skew) == 0;
      wall_reads += take_growth(&process->counted.wall, counts.wall);
      monotonic_reads += take_growth(&process->counted.monotonic, counts.monotonic);
    }
  }
  report.wall_reads = wall_reads;
  report.monotonic_reads = monotonic_reads;
  return report;
}
