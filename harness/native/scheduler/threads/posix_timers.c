/* The timers of timer_create, which send a signal of the program's choice. */
#include "threads.h"

struct posix_timer {
  TAILQ_ENTRY(posix_timer) link;
  struct process *process;
  int id;
  /* Computing takes no time, so a timer on a processor's clock never expires. */
  int clock;
  struct sigevent event;
  /* The thread that gets the signal, or 0 for any. */
  pid_t receiver;
  struct countdown countdown;
  int overrun_count;
};

static TAILQ_HEAD(posix_timer_list, posix_timer) timers = TAILQ_HEAD_INITIALIZER(timers);

static bool is_pending(const struct posix_timer *timer) {
  char status[STATUS_SIZE];
  proc_read(timer->receiver ? timer->receiver : timer->process->id, "status", status, sizeof status);
  return (uint64_t)proc_field(status, timer->receiver ? "\nSigPnd:" : "\nShdPnd:", 16, 0) >> (timer->event.sigev_signo - 1) & 1;
}

/* As in Linux, a timer has at most one signal in the queue. */
static void expire(struct posix_timer *timer, int64_t count) {
  if (timer->event.sigev_notify == SIGEV_NONE) {
    return;
  }
  bool was_pending = is_pending(timer);
  timer->overrun_count = MIN(INT_MAX, was_pending ? timer->overrun_count + count : count - 1);
  if (was_pending) {
    return;
  }
  siginfo_t signal = {.si_signo = timer->event.sigev_signo, .si_code = SI_TIMER};
  signal.si_timerid = timer->id;
  signal.si_overrun = timer->overrun_count;
  signal.si_value = timer->event.sigev_value;
  if (timer->receiver) {
    syscall(SYS_rt_tgsigqueueinfo, timer->process->id, timer->receiver, signal.si_signo, &signal);
  } else {
    syscall(SYS_rt_sigqueueinfo, timer->process->id, signal.si_signo, &signal);
  }
  timer->process->program->has_news = true;
}

/* Returns when the next timer expires. */
int64_t posix_timers_fire(void) {
  int64_t next = NEVER;
  FOREACH (posix_timer, timer, &timers) {
    const struct host *host = timer->process->program->host;
    if (is_processor_clock(timer->clock)) {
      continue;
    }
    int64_t count = countdown_expire(&timer->countdown, host);
    if (count > 0) {
      expire(timer, count);
    }
    next = MIN(next, clocks_due(host, timer->countdown.deadline));
  }
  return next;
}

static void discard(struct posix_timer *timer) {
  TAILQ_REMOVE(&timers, timer, link);
  free(timer);
}

/* They end with their process, and with its exec. */
void posix_timers_forget(const struct process *process) {
  FOREACH (posix_timer, timer, &timers) {
    if (timer->process == process) {
      discard(timer);
    }
  }
}

static struct posix_timer *find(const struct thread *thread) {
  FOREACH (posix_timer, timer, &timers) {
    if (timer->process == thread->process && timer->id == (int)argument(thread, 0)) {
      return timer;
    }
  }
  return NULL;
}

/* The kernel checks the arguments, and chooses the ID. Its own timer is never set. */
long posix_timers_create(struct thread *thread) {
  struct posix_timer made = {.process = thread->process, .clock = argument(thread, 0), .countdown.deadline = NO_DEADLINE};
  long result = injection_pass(thread);
  if (result != 0 || !LOAD(thread, argument(thread, 2), made.id)) {
    return result;
  }
  if (!LOAD(thread, argument(thread, 1), made.event)) {
    made.event = (struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGALRM, .sigev_value.sival_int = made.id};
  }
  const struct thread *receiver = made.event.sigev_notify == SIGEV_THREAD_ID ? threads_find_seen(thread, made.event._sigev_un._tid) : NULL;
  made.receiver = receiver ? receiver->id : 0;
  struct posix_timer *timer = allocate(sizeof *timer);
  *timer = made;
  TAILQ_INSERT_TAIL(&timers, timer, link);
  return 0;
}

long posix_timers_delete(struct thread *thread) {
  struct posix_timer *timer = find(thread);
  if (timer) {
    discard(timer);
  }
  return PASS;
}

static bool describe(const struct thread *thread, const struct posix_timer *timer, int index) {
  struct itimerspec setting = countdown_describe(&timer->countdown, host_of(thread));
  return STORE(thread, argument(thread, index), setting);
}

long posix_timers_gettime(struct thread *thread) {
  const struct posix_timer *timer = find(thread);
  return !timer ? -EINVAL : describe(thread, timer, 1) ? 0 : -EFAULT;
}

long posix_timers_getoverrun(struct thread *thread) {
  const struct posix_timer *timer = find(thread);
  return timer ? timer->overrun_count : -EINVAL;
}

long posix_timers_settime(struct thread *thread) {
  struct posix_timer *timer = find(thread);
  struct itimerspec wanted;
  if (!timer || !LOAD(thread, argument(thread, 2), wanted)) {
    return -EINVAL;
  }
  describe(thread, timer, 3);
  return countdown_set_spec(&timer->countdown, thread, wanted, argument(thread, 1) & TIMER_ABSTIME, is_wall_clock(timer->clock));
}
