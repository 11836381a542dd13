/* Tries every kind of wait with an absolute deadline, except those of io_uring. */
#include "probe.h"

#include <linux/futex.h>
#include <mqueue.h>
#include <pthread.h>
#include <sys/timerfd.h>

/* Older kernel headers lack these numbers. */
#define CALL_FUTEX_WAITV 449
#define CALL_FUTEX_WAIT 455
#define OPERATION_LOCK_PI2 13
#define WORD_OF_32_BITS 2

#define WAIT (3 * MILLISECOND)

void report_deadline(const char *name, int clock, deadline_wait wait) {
  int64_t end = now(clock) + WAIT;
  struct timespec deadline = to_timespec(end);
  int error = wait(clock, &deadline);
  const char *answer = error ? strerror(error) : punctuality(clock, end);
  bool is_intact = deadline.tv_sec * SECOND + deadline.tv_nsec == end;
  printf("%s on clock %d: %s\n", name, clock, is_intact ? answer : "DEADLINE CHANGED");
}

static int futex_clock(int clock) {
  return clock == CLOCK_REALTIME ? FUTEX_CLOCK_REALTIME : 0;
}

static int sleep_until(int clock, const struct timespec *deadline) {
  return clock_nanosleep(clock, TIMER_ABSTIME, deadline, NULL);
}

static int wait_bitset(int clock, const struct timespec *deadline) {
  uint32_t word = 0;
  int operation = FUTEX_WAIT_BITSET_PRIVATE | futex_clock(clock);
  return timeout_if(ETIMEDOUT, syscall(SYS_futex, &word, operation, 0, deadline, NULL, FUTEX_BITSET_MATCH_ANY));
}

static int wait_requeue(int clock, const struct timespec *deadline) {
  uint32_t word = 0;
  uint32_t lock = 0;
  return timeout_if(ETIMEDOUT, syscall(SYS_futex, &word, FUTEX_WAIT_REQUEUE_PI | futex_clock(clock), 0, deadline, &lock, 0));
}

static int wait_word(int clock, const struct timespec *deadline) {
  uint32_t word = 0;
  return timeout_if(ETIMEDOUT, syscall(CALL_FUTEX_WAIT, &word, 0L, (long)FUTEX_BITSET_MATCH_ANY, WORD_OF_32_BITS, deadline, clock));
}

static int wait_vector(int clock, const struct timespec *deadline) {
  uint32_t word = 0;
  uint64_t value_address_flags[] = {0, (uintptr_t)&word, WORD_OF_32_BITS};
  return timeout_if(ETIMEDOUT, syscall(CALL_FUTEX_WAITV, value_address_flags, 1, 0, deadline, clock));
}

struct lock_attempt {
  uint32_t owner;
  int operation;
  const struct timespec *deadline;
  int error;
};

static void *attempt_lock(void *argument) {
  struct lock_attempt *attempt = argument;
  attempt->error = timeout_if(ETIMEDOUT, syscall(SYS_futex, &attempt->owner, attempt->operation, 0, attempt->deadline, NULL, 0));
  return NULL;
}

/* A second thread waits for a lock that this thread holds. */
static int lock_with_priority(int clock, const struct timespec *deadline) {
  struct lock_attempt attempt = {syscall(SYS_gettid), clock == CLOCK_REALTIME ? FUTEX_LOCK_PI : OPERATION_LOCK_PI2, deadline, 0};
  pthread_t thread;
  pthread_create(&thread, NULL, attempt_lock, &attempt);
  pthread_join(thread, NULL);
  return attempt.error;
}

static int wait_timerfd(int clock, const struct timespec *deadline) {
  int timer = timerfd_create(clock, 0);
  struct itimerspec setting = {.it_value = *deadline};
  uint64_t count;
  int error = timerfd_settime(timer, TFD_TIMER_ABSTIME, &setting, NULL) || read(timer, &count, sizeof count) < 0 ? errno : 0;
  close(timer);
  return error;
}

static int wait_posix_timer(int clock, const struct timespec *deadline) {
  sigset_t alarm_signal;
  sigemptyset(&alarm_signal);
  sigaddset(&alarm_signal, SIGALRM);
  sigprocmask(SIG_BLOCK, &alarm_signal, NULL);
  timer_t timer;
  if (timer_create(clock, NULL, &timer)) {
    return errno;
  }
  struct itimerspec setting = {.it_value = *deadline};
  int error = timer_settime(timer, TIMER_ABSTIME, &setting, NULL) || sigwaitinfo(&alarm_signal, NULL) < 0 ? errno : 0;
  timer_delete(timer);
  return error;
}

/* Opens a queue with room for one message of one byte. */
static mqd_t open_queue(void) {
  char name[64];
  snprintf(name, sizeof name, "/raft-probe-%d-%ld", getpid(), (long)now(CLOCK_MONOTONIC));
  struct mq_attr size = {.mq_maxmsg = 1, .mq_msgsize = 1};
  mqd_t queue = mq_open(name, O_RDWR | O_CREAT | O_EXCL, 0600, &size);
  mq_unlink(name);
  return queue;
}

static int receive_message(int clock, const struct timespec *deadline) {
  (void)clock;
  char message;
  mqd_t queue = open_queue();
  int error = timeout_if(ETIMEDOUT, mq_timedreceive(queue, &message, 1, NULL, deadline));
  mq_close(queue);
  return error;
}

static int send_message(int clock, const struct timespec *deadline) {
  (void)clock;
  mqd_t queue = open_queue();
  mq_send(queue, "1", 1, 0);
  int error = timeout_if(ETIMEDOUT, mq_timedsend(queue, "2", 1, 0, deadline));
  mq_close(queue);
  return error;
}

/* The CPU time is never wrong, so its deadlines must not be converted. */
static void report_time_left(int clock) {
  timer_t timer;
  struct itimerspec setting = {.it_value = to_timespec(now(clock) + LATE)};
  timer_create(clock, &(struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGURG}, &timer);
  timer_settime(timer, TIMER_ABSTIME, &setting, NULL);
  timer_gettime(timer, &setting);
  timer_delete(timer);
  /* At half speed, the true time left is twice as long. */
  bool is_plausible = setting.it_value.tv_sec > 0 && setting.it_value.tv_sec <= 2 * LATE / SECOND;
  printf("timer_gettime on clock %d: %s\n", clock, is_plausible ? "plausible" : "WRONG");
}

static void report_special_deadlines(void) {
  struct timespec invalid = {1, SECOND};
  printf("invalid deadline: %s\n", strerror(sleep_until(CLOCK_MONOTONIC, &invalid)));
  printf("missing deadline: %s\n", strerror(sleep_until(CLOCK_MONOTONIC, (struct timespec *)8)));
  struct timespec long_ago = {0, 1};
  printf("deadline long ago: %s\n", strerror(wait_timerfd(CLOCK_REALTIME, &long_ago)));
}

void probe_deadlines(void) {
  for (int clock = CLOCK_REALTIME; clock <= CLOCK_MONOTONIC; clock++) {
    report_deadline("clock_nanosleep", clock, sleep_until);
    report_deadline("FUTEX_WAIT_BITSET", clock, wait_bitset);
    report_deadline("FUTEX_WAIT_REQUEUE_PI", clock, wait_requeue);
    report_deadline("FUTEX_LOCK_PI", clock, lock_with_priority);
    report_deadline("futex_wait", clock, wait_word);
    report_deadline("futex_waitv", clock, wait_vector);
    report_deadline("timerfd", clock, wait_timerfd);
    report_deadline("timer_settime", clock, wait_posix_timer);
    report_time_left(clock);
  }
  report_deadline("clock_nanosleep", CLOCK_TAI, sleep_until);
  report_deadline("timerfd", CLOCK_BOOTTIME, wait_timerfd);
  report_deadline("timer_settime", CLOCK_BOOTTIME, wait_posix_timer);
  report_deadline("mq_timedreceive", CLOCK_REALTIME, receive_message);
  report_deadline("mq_timedsend", CLOCK_REALTIME, send_message);
  report_time_left(CLOCK_PROCESS_CPUTIME_ID);
  report_special_deadlines();
}
