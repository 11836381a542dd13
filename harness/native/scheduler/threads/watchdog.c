/* Ends the scheduler if a turn does not end, or if the lab is gone. No other file uses the true time during a run. */
#include "threads.h"

#define SPIN_SECONDS_MAX 10
#define SLEEP_SECONDS_MAX 3
#define TURN_SECONDS_MAX 300

static volatile pid_t running;
static const char *volatile running_host;
static volatile uint64_t turn_count;
static bool needs_lab;

/* Takes the thread whose turn begins, or null. */
void watchdog_watch(const struct thread *thread) {
  turn_count++;
  running_host = thread ? host_of(thread)->name : "";
  running = thread ? thread->id : 0;
}

/* A busy machine makes a turn longer. So only the thread's own processor time shows that it spins. */
static void examine(int seconds) {
  static long first_ticks;
  static int sleep_seconds;
  char text[STATUS_SIZE];
  char state = '?';
  long user_ticks = 0;
  long kernel_ticks = 0;
  const char *fields = strrchr(proc_read(running, "stat", text, sizeof text), ')');
  sscanf(fields ? fields : "", ") %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %ld %ld", &state, &user_ticks, &kernel_ticks);
  first_ticks = seconds == 1 ? user_ticks + kernel_ticks : first_ticks;
  sleep_seconds = seconds > 1 && (state == 'S' || state == 'Z') ? sleep_seconds + 1 : 0;
  char name[NAME_SIZE];
  proc_read(running, "comm", name, sizeof name);
  name[strcspn(name, "\n")] = '\0';
  if (user_ticks + kernel_ticks - first_ticks >= SPIN_SECONDS_MAX * sysconf(_SC_CLK_TCK)) {
    fail("a thread of %s (%s) spins: it computed for %d s without a wait", running_host, name, SPIN_SECONDS_MAX);
  }
  if (sleep_seconds >= SLEEP_SECONDS_MAX && state == 'Z') {
    fail("a process of %s was killed from outside, perhaps for lack of memory", running_host);
  }
  if (sleep_seconds >= SLEEP_SECONDS_MAX) {
    long call = atol(proc_read(running, "syscall", text, sizeof text));
    fail("a thread of %s (%s) blocks in system call %ld, which the scheduler cannot wait for", running_host, name, call);
  }
  if (seconds >= TURN_SECONDS_MAX) {
    fail("the machine has not let a thread of %s (%s) end its turn in %d s", running_host, name, seconds);
  }
}

static void look(int signal) {
  static uint64_t last_turn;
  static int seconds;
  int own_error = errno;
  if (needs_lab && poll(&(struct pollfd){.fd = STDIN_FILENO}, 1, 0) > 0) {
    _exit(signal);
  }
  seconds = running && turn_count == last_turn ? seconds + 1 : 0;
  last_turn = turn_count;
  if (seconds > 0) {
    examine(seconds);
  }
  errno = own_error;
}

void watchdog_start(bool watches_lab) {
  needs_lab = watches_lab;
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = look, .sa_flags = SA_RESTART}, NULL);
  setitimer(ITIMER_REAL, &(struct itimerval){.it_interval.tv_sec = 1, .it_value.tv_sec = 1}, NULL);
}
