/*
 * scheduler SEED [PROGRAM ARGUMENT...]
 *
 * Runs unchanged programs in virtual time. One thread runs at a time, until it would block. When all threads wait, the time jumps.
 * The seed decides the order of the threads, the latencies, and all random bytes. So it repeats the run.
 *
 * The lab starts the programs, and controls them through standard input (lab.c). With PROGRAM, the scheduler runs only that, and returns
 * its exit status. It must be root, which a user namespace grants. If it cannot go on, it prints one sentence, and all programs end.
 *
 *   start reading  rounds.c chooses the threads, turns.c runs one, and calls.c lists the system calls at which it stops
 *   processes      programs.c, threads.c, exec.c, namespaces.c, and interrupts.c for signals
 *   waiting        waits.c, futexes.c, polls.c, and transfers.c for reads and writes
 *   time, chance   clocks.c, timers.c, random.c, entropy.c, processors.c
 *   network        network.h, tokens.c
 *   files          disks.c, pagecache.c
 *   tools          injection.c, watchdog.c, x86_64.c, and the folder ../tracing
 */
#include "scheduler.h"

#include <stdarg.h>

#define STATUS_FAILED 125

struct host hosts[HOSTS_MAX];
int host_count;

void fail(const char *format, ...) {
  char sentence[1024];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(sentence, sizeof sentence, format, arguments);
  va_end(arguments);
  fprintf(stderr, "%s\n", sentence);
  _exit(STATUS_FAILED);
}

void *reallocate(void *memory, size_t size) {
  void *moved = realloc(memory, MAX(size, 1));
  if (!moved) {
    fail("the scheduler is out of memory");
  }
  return moved;
}

void *allocate(size_t size) {
  return memset(reallocate(NULL, size), 0, size);
}

struct host *add_host(const char *name) {
  if (host_count == HOSTS_MAX) {
    fail("the scheduler can run at most %d hosts", HOSTS_MAX);
  }
  struct host *host = &hosts[host_count++];
  snprintf(host->name, sizeof host->name, "%s", name);
  host->clock.rate_percent = 100;
  TAILQ_INIT(&host->disk.dirty_files);
  TAILQ_INIT(&host->sockets);
  TAILQ_INIT(&host->arriving);
  return host;
}

static int run_alone(char **words) {
  programs_start(0, add_host("the program"), &(struct command){.folder = ".", .environment = environ, .words = words});
  rounds_run(NEVER);
  if (!TAILQ_EMPTY(&all_programs)) {
    fail("all threads of the program wait for ever");
  }
  return last_exit_status;
}

int main(int count, char **words) {
  if (count < 2) {
    fail("usage: scheduler SEED [PROGRAM ARGUMENT...]");
  }
  seed = strtoull(words[1], NULL, 10);
  random_begin();
  raise_descriptor_limit();
  namespaces_create();
  processors_claim();
  machine_trap_counter();
  signal(SIGPIPE, SIG_IGN);
  sigaction(SIGCHLD, &(struct sigaction){.sa_handler = SIG_DFL, .sa_flags = SA_NOCLDSTOP}, NULL);
  watchdog_start(count == 2);
  if (count > 2) {
    return run_alone(words + 2);
  }
  lab_serve();
  return 0;
}
