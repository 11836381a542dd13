/*
 * Converts absolute deadlines. The program computes them from its wrong clock, but the kernel compares them with the true one.
 * Relative times need no conversion, unless all clocks run fast (haste.c).
 */
#include "launcher.h"

#include <linux/futex.h>

/* A later deadline means "never", and would overflow in nanoseconds. */
#define SECONDS_MAX 8000000000L

/* A POSIX timer. Neither fork nor exec keeps it. */
struct timer {
  struct timer *next;
  int id;
  int clock;
};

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
  if (!memory_read(thread->process->memory, address, &given, sizeof given) || !is_convertible(&given)) {
    return false;
  }
  int64_t wrong_time = given.tv_sec * SECOND + given.tv_nsec;
  int64_t time = clocks_to_true(clock == UNKNOWN_CLOCK ? clocks_nearest(wrong_time) : clock, wrong_time);
  *converted = (struct timespec){time / SECOND, time % SECOND};
  return time != wrong_time;
}

static void convert_argument(struct thread *thread, int argument, int clock) {
  if (clocks_have_speed()) {
    retiming_follow(thread);
  }
  struct timespec deadline;
  if (deadlines_apply_to(thread) && deadlines_convert(thread, machine_argument(&thread->registers, argument), clock, &deadline)) {
    edits_point_argument(thread, argument, &deadline, sizeof deadline);
  }
}

void deadlines_futex(struct thread *thread) {
  bool is_realtime = machine_argument(&thread->registers, 1) & FUTEX_CLOCK_REALTIME;
  convert_argument(thread, 3, is_realtime ? CLOCK_REALTIME : CLOCK_MONOTONIC);
}

void deadlines_futex_lock_pi(struct thread *thread) {
  convert_argument(thread, 3, CLOCK_REALTIME);
}

void deadlines_futex_wait(struct thread *thread) {
  convert_argument(thread, 4, machine_argument(&thread->registers, 5));
}

void deadlines_futex_waitv(struct thread *thread) {
  convert_argument(thread, 3, machine_argument(&thread->registers, 4));
}

void deadlines_nanosleep(struct thread *thread) {
  convert_argument(thread, 2, machine_argument(&thread->registers, 0));
}

void deadlines_message_queue(struct thread *thread) {
  convert_argument(thread, 4, CLOCK_REALTIME);
}

/* Both kinds of timer take their setting as the third argument. */
static void convert_timer(struct thread *thread, int clock) {
  struct itimerspec setting;
  uint64_t address = machine_argument(&thread->registers, 2);
  if (!memory_read(thread->process->memory, address, &setting, sizeof setting)) {
    return;
  }
  if (deadlines_convert(thread, address + offsetof(struct itimerspec, it_value), clock, &setting.it_value)) {
    haste_shorten(&setting.it_interval);
    edits_point_argument(thread, 2, &setting, sizeof setting);
  }
}

/* The kernel may hide the timer's clock after a change of user. */
void deadlines_timerfd(struct thread *thread) {
  if (deadlines_apply_to(thread)) {
    char info[512];
    proc_descriptor_info(thread->id, machine_argument(&thread->registers, 0), info, sizeof info);
    convert_timer(thread, proc_field(info, "clockid:", 10, UNKNOWN_CLOCK));
  }
}

static void finish_timer_create(struct thread *thread) {
  struct process *process = thread->process;
  int id;
  if (machine_result(&thread->registers) < 0 || !memory_read(process->memory, machine_argument(&thread->registers, 2), &id, sizeof id)) {
    return;
  }
  struct timer *timer = allocate(sizeof *timer);
  *timer = (struct timer){process->timers, id, thread->clock_of_new_timer};
  process->timers = timer;
}

/* Notes the clock of a POSIX timer, which timer_settime does not name. */
void deadlines_timer_create(struct thread *thread) {
  thread->clock_of_new_timer = machine_argument(&thread->registers, 0);
  thread->on_return = finish_timer_create;
}

/* Returns the link that points to the timer, or the null link at the end of the list. */
static struct timer **find_timer(struct process *process, int id) {
  struct timer **link = &process->timers;
  while (*link && (*link)->id != id) {
    link = &(*link)->next;
  }
  return link;
}

static void remove_timer(struct timer **link) {
  struct timer *timer = *link;
  if (timer) {
    *link = timer->next;
    free(timer);
  }
}

void deadlines_timer_delete(struct thread *thread) {
  remove_timer(find_timer(thread->process, machine_argument(&thread->registers, 0)));
}

void deadlines_timer_settime(struct thread *thread) {
  const struct timer *timer = *find_timer(thread->process, machine_argument(&thread->registers, 0));
  if (deadlines_apply_to(thread) && timer) {
    convert_timer(thread, timer->clock);
  }
}

void deadlines_forget(struct process *process) {
  while (process->timers) {
    remove_timer(&process->timers);
  }
}
