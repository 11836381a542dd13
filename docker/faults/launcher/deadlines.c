/*
 * Converts absolute deadlines. The program computes them from its wrong clock, but the kernel compares them with the true one.
 * Relative times need no conversion. That includes the interval of a timer, and the time left that timer_gettime reports.
 */
#include "launcher.h"

#include <linux/futex.h>

/* A later deadline means "never", and would overflow in nanoseconds. */
#define SECONDS_MAX 8000000000L

/* Returns whether the thread's deadlines need a conversion now. */
bool deadlines_apply_to(const struct thread *thread) {
  if (thread->process->is_out_of_reach) {
    clocks_give_up_for_reach();
  }
  return thread->process->stub_data && !clocks_are_true();
}

/* The kernel must see an invalid time, to refuse it, and a time of zero, which disarms a timer. */
static bool is_convertible(const struct timespec *time) {
  bool is_valid = time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < SECOND;
  return is_valid && time->tv_sec <= SECONDS_MAX && (time->tv_sec || time->tv_nsec);
}

/* Reads the deadline at the address, and returns whether the kernel must get the converted one instead. */
bool deadlines_convert(const struct thread *thread, uint64_t address, int clock, struct timespec *converted) {
  struct timespec given;
  if (!memory_read(thread->process, address, &given, sizeof given) || !is_convertible(&given)) {
    return false;
  }
  int64_t wrong_time = given.tv_sec * SECOND + given.tv_nsec;
  int64_t time = clocks_to_true(clock == UNKNOWN_CLOCK ? clocks_nearest(wrong_time) : clock, wrong_time);
  *converted = (struct timespec){time / SECOND, time % SECOND};
  return time != wrong_time;
}

static void convert_argument(struct thread *thread, int argument, int clock) {
  struct timespec deadline;
  if (deadlines_apply_to(thread) && deadlines_convert(thread, machine_argument(thread, argument), clock, &deadline)) {
    edits_point_argument(thread, argument, &deadline, sizeof deadline);
  }
}

void deadlines_futex(struct thread *thread) {
  bool is_realtime = machine_argument(thread, 1) & FUTEX_CLOCK_REALTIME;
  convert_argument(thread, 3, is_realtime ? CLOCK_REALTIME : CLOCK_MONOTONIC);
}

void deadlines_futex_lock_pi(struct thread *thread) {
  convert_argument(thread, 3, CLOCK_REALTIME);
}

void deadlines_futex_wait(struct thread *thread) {
  convert_argument(thread, 4, machine_argument(thread, 5));
}

void deadlines_futex_waitv(struct thread *thread) {
  convert_argument(thread, 3, machine_argument(thread, 4));
}

void deadlines_nanosleep(struct thread *thread) {
  convert_argument(thread, 2, machine_argument(thread, 0));
}

void deadlines_message_queue(struct thread *thread) {
  convert_argument(thread, 4, CLOCK_REALTIME);
}

/* Both kinds of timer take their setting as the third argument. */
static void convert_timer(struct thread *thread, int clock) {
  struct itimerspec setting;
  uint64_t address = machine_argument(thread, 2);
  if (!memory_read(thread->process, address, &setting, sizeof setting)) {
    return;
  }
  if (deadlines_convert(thread, address + offsetof(struct itimerspec, it_value), clock, &setting.it_value)) {
    edits_point_argument(thread, 2, &setting, sizeof setting);
  }
}

/* The kernel may hide the timer's clock after a change of user. */
void deadlines_timerfd(struct thread *thread) {
  if (deadlines_apply_to(thread)) {
    char info[512];
    proc_descriptor_info(thread->id, machine_argument(thread, 0), info, sizeof info);
    convert_timer(thread, proc_field(info, "clockid:", 10, UNKNOWN_CLOCK));
  }
}

/* The list can be long, and some kernels do not have it. */
static int clock_of_posix_timer(pid_t process, int timer) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/timers", process);
  FILE *list = fopen(path, "re");
  if (!list) {
    return UNKNOWN_CLOCK;
  }
  int clock = UNKNOWN_CLOCK;
  int listed_timer = -1;
  char line[128];
  while (clock == UNKNOWN_CLOCK && fgets(line, sizeof line, list)) {
    if (sscanf(line, "ID: %d", &listed_timer) != 1 && listed_timer == timer) {
      clock = proc_field(line, "ClockID:", 10, UNKNOWN_CLOCK);
    }
  }
  fclose(list);
  return clock;
}

void deadlines_posix_timer(struct thread *thread) {
  if (deadlines_apply_to(thread)) {
    convert_timer(thread, clock_of_posix_timer(thread->process->id, machine_argument(thread, 0)));
  }
}
