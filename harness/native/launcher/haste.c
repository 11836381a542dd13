/*
 * Shortens relative waits while all clocks run fast. A wait that stays as it is only ends late, which a program must expect anyway.
 * That holds for alarm, for nanosleep without a result, and for the relative timeouts of io_uring.
 */
#include "launcher.h"

/* A longer wait means "for ever". */
#define SECONDS_MAX 100000000L

/* Go's monitor thread sleeps for 20 microseconds at a time. Shorter waits would only burn the processor. */
#define LENGTH_MIN (MILLISECOND / 2)

#define MICROSECOND 1000L

/* ERESTART_RESTARTBLOCK, which only a tracer sees. */
#define RESTART_WITH_TIME_LEFT 516

/* A timespec or a timeval. Both are two numbers of 64 bits. */
struct length {
  int64_t seconds;
  int64_t parts;
};

static bool applies_to(const struct thread *thread) {
  return thread->process->stub_data && clocks_have_speed();
}

static struct length length_from(int64_t nanoseconds, int64_t unit) {
  return (struct length){nanoseconds / SECOND, nanoseconds % SECOND / unit};
}

/* Returns 0 if the length must stay as it is. The kernel must see an invalid one, to refuse it. */
static int64_t nanoseconds_in(struct length length, int64_t unit) {
  if (length.seconds < 0 || length.seconds > SECONDS_MAX || length.parts < 0 || length.parts >= SECOND / unit) {
    return 0;
  }
  int64_t given = length.seconds * SECOND + length.parts * unit;
  return given > LENGTH_MIN ? given : 0;
}

/* Rounds up, so that no wait ends early. */
static struct length true_length(int64_t nanoseconds, int64_t unit) {
  int64_t shorter = nanoseconds / clocks_speed() + unit;
  return length_from(shorter < LENGTH_MIN ? LENGTH_MIN : shorter, unit);
}

static struct length shortened(struct length length, int64_t unit) {
  int64_t given = nanoseconds_in(length, unit);
  return given && clocks_speed() > 1 ? true_length(given, unit) : length;
}

void haste_shorten(struct timespec *interval) {
  struct length length = shortened((struct length){interval->tv_sec, interval->tv_nsec}, 1);
  *interval = (struct timespec){length.seconds, length.parts};
}

/* Points the argument of a timer or an option at shorter copies of its lengths. They do not follow a later change of speed. */
static void shorten_setting(struct thread *thread, int argument, int count, int64_t unit) {
  struct length lengths[2];
  size_t size = count * sizeof *lengths;
  if (!applies_to(thread) || !memory_read(thread->process->memory, machine_argument(&thread->registers, argument), lengths, size)) {
    return;
  }
  for (int index = 0; index < count; index++) {
    lengths[index] = shortened(lengths[index], unit);
  }
  edits_point_argument(thread, argument, lengths, size);
}

/* Points the argument of a wait at a shorter copy of its timeout. Returns whether it did. */
static bool shorten_wait(struct thread *thread, int argument, int64_t unit) {
  struct length length;
  bool is_read =
      applies_to(thread) && memory_read(thread->process->memory, machine_argument(&thread->registers, argument), &length, sizeof length);
  int64_t given = is_read ? nanoseconds_in(length, unit) : 0;
  /* The timeout of a repeated sleep may be short, because the kernel has overwritten it with the true time that was left. */
  if (!given && !(is_read && retiming_is_repetition(thread))) {
    retiming_skip(thread);
    return false;
  }
  length = true_length(retiming_time_left(thread, given), unit);
  edits_point_argument(thread, argument, &length, sizeof length);
  return thread->edits.has_argument;
}

static void copy_time_left(const struct thread *thread, uint64_t from, uint64_t to, int64_t unit) {
  struct length left;
  if (from && memory_read(thread->process->memory, from, &left, sizeof left)) {
    left = length_from((left.seconds * SECOND + left.parts * unit) * clocks_speed(), unit);
    memory_write(thread->process->memory, to, &left, sizeof left);
  }
}

static void shorten_milliseconds(struct thread *thread, int argument) {
  int given = machine_argument(&thread->registers, argument);
  if (applies_to(thread) && given > 1) {
    int64_t left = retiming_time_left(thread, given * MILLISECOND);
    edits_set_argument(thread, argument, (left - 1) / clocks_speed() / MILLISECOND + 1);
  }
}

void haste_poll(struct thread *thread) {
  shorten_milliseconds(thread, 2);
}

void haste_epoll(struct thread *thread) {
  shorten_milliseconds(thread, 3);
}

void haste_third(struct thread *thread) {
  shorten_wait(thread, 2, 1);
}

void haste_fourth(struct thread *thread) {
  shorten_wait(thread, 3, 1);
}

void haste_socket_option(struct thread *thread) {
  shorten_setting(thread, 3, 1, MICROSECOND);
}

void haste_timer(struct thread *thread) {
  shorten_setting(thread, 2, 2, 1);
}

void haste_interval_timer(struct thread *thread) {
  shorten_setting(thread, 1, 2, MICROSECOND);
}

/* These calls write the time that is left into their timeout, which is the copy. */
static void finish_select(struct thread *thread) {
  int64_t unit = machine_call(&thread->registers) == SYS_pselect6 || machine_call(&thread->registers) == SYS_ppoll ? 1 : MICROSECOND;
  copy_time_left(thread, machine_argument(&thread->registers, thread->edits.argument), thread->edits.argument_value, unit);
  edits_undo(thread);
}

void haste_select(struct thread *thread) {
  if (shorten_wait(thread, 4, machine_call(&thread->registers) == SYS_pselect6 ? 1 : MICROSECOND)) {
    thread->on_return = finish_select;
  }
}

void haste_ppoll(struct thread *thread) {
  if (shorten_wait(thread, 2, 1)) {
    thread->on_return = finish_select;
  }
}

/* An interrupted sleep writes the time that is left to its next argument. */
static void finish_sleep(struct thread *thread) {
  long result = machine_result(&thread->registers);
  if (result == -EINTR || result == -RESTART_WITH_TIME_LEFT) {
    uint64_t left = machine_argument(&thread->registers, thread->edits.argument + 1);
    copy_time_left(thread, left, left, 1);
  }
  edits_undo(thread);
}

void haste_sleep(struct thread *thread) {
  bool has_clock = machine_call(&thread->registers) == SYS_clock_nanosleep;
  if ((!has_clock || clocks_scale(machine_argument(&thread->registers, 0)) != NO_SCALE) && shorten_wait(thread, has_clock ? 2 : 0, 1)) {
    thread->on_return = finish_sleep;
  }
}
