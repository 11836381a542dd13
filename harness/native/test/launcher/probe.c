/*
 * A correct program that tells what it sees. It reads one command per line, prints its answers, and then prints "done". The answers
 * contain no measurements, so they are the same on every run.
 *
 * With arguments, the probe becomes a subreaper and runs them as a command.
 */
#include "probe.h"

#include <sys/prctl.h>
#include <sys/time.h>

#define NOBODY 65534

static const int steady_clocks[] = {CLOCK_MONOTONIC, CLOCK_MONOTONIC_COARSE, CLOCK_MONOTONIC_RAW, CLOCK_BOOTTIME};

int64_t now(int clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

/* The launcher does not change a direct system call. */
static int64_t true_now(int clock) {
  struct timespec time;
  syscall(SYS_clock_gettime, clock, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

struct timespec to_timespec(int64_t time) {
  return (struct timespec){time / SECOND, time % SECOND};
}

const char *punctuality(int clock, int64_t deadline) {
  int64_t delay = now(clock) - deadline;
  if (delay < 0) {
    return "EARLY";
  }
  return delay > LATE ? "LATE" : "on time";
}

int timeout_if(int expected_error, long result) {
  if (result >= 0) {
    return EPROTO;
  }
  return errno == expected_error ? 0 : errno;
}

static bool is_true(int clock) {
  int64_t before = true_now(clock);
  int64_t time = now(clock);
  return before <= time && time <= true_now(clock);
}

static void probe_clocks(void) {
  for (int clock = CLOCK_REALTIME; clock <= CLOCK_BOOTTIME; clock++) {
    printf("clock %d: %s\n", clock, is_true(clock) ? "true" : "WRONG");
  }
  struct timespec unused;
  printf("unknown clock: %s\n", strerror(timeout_if(0, clock_gettime(99, &unused))));
  struct timeval day;
  gettimeofday(&day, NULL);
  printf("gettimeofday and time: %s\n", labs(day.tv_sec - time(NULL)) < LATE / SECOND ? "agree" : "DIFFER");
}

/* Reads the monotonic clocks until the next command arrives. */
static void watch_steady_clocks(void) {
  int64_t last[COUNT_OF(steady_clocks)] = {0};
  long back_count = 0;
  char byte;
  fcntl(STDIN_FILENO, F_SETFL, O_NONBLOCK);
  while (read(STDIN_FILENO, &byte, 1) < 0) {
    for (size_t index = 0; index < COUNT_OF(steady_clocks); index++) {
      int64_t time = now(steady_clocks[index]);
      back_count += time < last[index];
      last[index] = time;
    }
  }
  fcntl(STDIN_FILENO, F_SETFL, 0);
  printf("went back %ld times\n", back_count);
}

static void await_lead(int64_t lead) {
  while (now(CLOCK_MONOTONIC) - true_now(CLOCK_MONOTONIC) < lead) {
    usleep(1000);
  }
}

static void await_large_lead(void) {
  await_lead(2 * LATE);
}

static void await_small_lead(void) {
  await_lead(50 * MILLISECOND);
}

static void await_true_time(void) {
  int64_t last = 0;
  while (!is_true(CLOCK_MONOTONIC)) {
    int64_t time = now(CLOCK_MONOTONIC);
    if (time < last) {
      puts("WENT BACK");
    }
    last = time;
  }
}

static void change_user(void) {
  if (setgid(NOBODY) || setuid(NOBODY)) {
    perror("setuid");
    exit(1);
  }
}

static void become_undumpable(void) {
  prctl(PR_SET_DUMPABLE, 0);
}

/* The child takes over the commands. */
static void continue_in_child(void) {
  int was_dumpable = prctl(PR_GET_DUMPABLE);
  pid_t child = fork();
  if (child) {
    waitpid(child, NULL, 0);
    _exit(0);
  }
  if (prctl(PR_GET_DUMPABLE) != was_dumpable) {
    puts("DUMPABLE HAS CHANGED");
  }
}

static const struct command {
  const char *name;
  void (*run)(void);
} commands[] = {
    {"clocks\n", probe_clocks},           {"deadlines\n", probe_deadlines},   {"rings\n", probe_rings},
    {"polled ring\n", probe_polled_ring}, {"signals\n", probe_signals},       {"children\n", probe_children},
    {"watch\n", watch_steady_clocks},     {"large lead\n", await_large_lead}, {"small lead\n", await_small_lead},
    {"true time\n", await_true_time},     {"setuid\n", change_user},          {"undumpable\n", become_undumpable},
    {"fork\n", continue_in_child},
};

int main(int count, char **words) {
  if (count > 1) {
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    return execvp(words[1], words + 1);
  }
  setvbuf(stdin, NULL, _IONBF, 0);
  setvbuf(stdout, NULL, _IOLBF, 0);
  puts("done");
  char line[64];
  while (fgets(line, sizeof line, stdin)) {
    size_t index = 0;
    while (index < COUNT_OF(commands) && strcmp(line, commands[index].name) != 0) {
      index++;
    }
    if (index == COUNT_OF(commands)) {
      return 1;
    }
    commands[index].run();
    puts("done");
  }
  return 0;
}
