/* Timers that a program reads (timerfd), and those that send it SIGALRM. */
#include "threads.h"

#include <sys/timerfd.h>

struct timer {
  struct token token;
  TAILQ_ENTRY(timer) link;
  /* Who gets SIGALRM; null for a timerfd. */
  struct process *process;
  bool is_wall;
  struct countdown countdown;
  uint64_t expiry_count;
};

static TAILQ_HEAD(timer_list, timer) timers = TAILQ_HEAD_INITIALIZER(timers);

static long read_timer(struct thread *thread, struct token *token, const struct transfer *transfer) {
  struct timer *timer = (struct timer *)token;
  if (transfer->size < sizeof timer->expiry_count) {
    return -EINVAL;
  }
  if (timer->expiry_count == 0) {
    return waits_for_descriptor(thread, POLLIN, 0);
  }
  transfers_store(thread, transfer, 0, &timer->expiry_count, sizeof timer->expiry_count);
  timer->expiry_count = 0;
  tokens_take_input(thread, token, false);
  return sizeof timer->expiry_count;
}

static void close_timer(struct token *token) {
  struct timer *timer = (struct timer *)token;
  TAILQ_REMOVE(&timers, timer, link);
  free(timer);
}

static const struct token_kind timer_kind = {.read = read_timer, .close = close_timer};

static struct timer *add_timer(const struct thread *thread) {
  struct timer *timer = allocate(sizeof *timer);
  tokens_init(&timer->token, &timer_kind, host_of(thread));
  timer->countdown.deadline = NO_DEADLINE;
  TAILQ_INSERT_TAIL(&timers, timer, link);
  return timer;
}

static void expire(struct timer *timer, int64_t count) {
  timer->expiry_count += count;
  if (timer->process) {
    kill(timer->process->id, SIGALRM);
    timer->process->program->has_news = true;
  } else {
    tokens_show_input(&timer->token);
  }
}

/* Returns when the next timer expires. */
int64_t timers_fire(void) {
  int64_t next = posix_timers_fire();
  FOREACH (timer, timer, &timers) {
    int64_t count = countdown_expire(&timer->countdown, timer->token.host);
    if (count > 0) {
      expire(timer, count);
    }
    next = MIN(next, clocks_due(timer->token.host, timer->countdown.deadline));
  }
  return next;
}

long timers_create(struct thread *thread) {
  struct timer *timer = add_timer(thread);
  timer->is_wall = is_wall_clock(argument(thread, 0));
  return tokens_open(thread, &timer->token, argument(thread, 1));
}

/* Writes the setting of a timerfd to the address in that argument. Returns null for another descriptor. */
static struct timer *describe(struct thread *thread, int index) {
  struct token *token = tokens_find(thread);
  if (!token || token->kind != &timer_kind) {
    return NULL;
  }
  struct timer *timer = (struct timer *)token;
  struct itimerspec setting = countdown_describe(&timer->countdown, token->host);
  STORE(thread, argument(thread, index), setting);
  return timer;
}

long timers_gettime(struct thread *thread) {
  return describe(thread, 1) ? 0 : PASS;
}

long timers_settime(struct thread *thread) {
  struct itimerspec wanted;
  struct timer *timer = LOAD(thread, argument(thread, 2), wanted) ? describe(thread, 3) : NULL;
  if (!timer) {
    return PASS;
  }
  long error = countdown_set_spec(&timer->countdown, thread, wanted, argument(thread, 1) & TFD_TIMER_ABSTIME, timer->is_wall);
  timer->expiry_count = error ? timer->expiry_count : 0;
  tokens_take_input(thread, &timer->token, timer->expiry_count > 0);
  return error;
}

static struct timer *alarm_of(const struct thread *thread) {
  struct process *process = thread->process;
  if (!process->alarm) {
    process->alarm = add_timer(thread);
    process->alarm->process = process;
  }
  return process->alarm;
}

void timers_forget(struct process *process) {
  posix_timers_forget(process);
  if (process->alarm) {
    close_timer(&process->alarm->token);
  }
}

long timers_alarm(struct thread *thread) {
  struct countdown *countdown = &alarm_of(thread)->countdown;
  int64_t left = countdown_left(countdown, host_of(thread));
  countdown_set(countdown, thread, (unsigned)argument(thread, 0) * SECOND, 0);
  return left ? MAX(1, (left + SECOND / 2) / SECOND) : 0;
}

static void describe_alarm(struct thread *thread, int index) {
  const struct countdown *countdown = &alarm_of(thread)->countdown;
  struct itimerval setting = {to_timeval(countdown->interval), to_timeval(countdown_left(countdown, host_of(thread)))};
  STORE(thread, argument(thread, index), setting);
}

long timers_getitimer(struct thread *thread) {
  if ((int)argument(thread, 0) != ITIMER_REAL) {
    return PASS;
  }
  describe_alarm(thread, 1);
  return 0;
}

long timers_setitimer(struct thread *thread) {
  struct itimerval wanted = {0};
  LOAD(thread, argument(thread, 1), wanted);
  if ((int)argument(thread, 0) != ITIMER_REAL) {
    /* Computing takes no time, so the timers of profilers stay off. */
    return injection_change(thread, 1, 0);
  }
  describe_alarm(thread, 2);
  return countdown_set(&alarm_of(thread)->countdown, thread, from_timeval(wanted.it_value), from_timeval(wanted.it_interval));
}
