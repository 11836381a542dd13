/*
 * launcher FOLDER clocks|syncs|clocks,syncs|files PROGRAM ARGUMENT...
 *
 * Runs any program with wrong clocks, and with slow or failing syncs. It needs no privilege. Files in FOLDER control it (control.c).
 * With "files", it watches the program's files instead (files.c). With "clocks,fast", the lab sets the speed of its time.
 * "launcher now" prints the monotonic time of this kernel in nanoseconds, for a lab that runs on another one.
 *
 * This process becomes the program, so process ID, signals and exit status stay as they are. A second process, the tracer, follows
 * it and all its descendants. If tracing is not allowed, the program runs untouched, and FOLDER/problem says why.
 *
 *   start reading   calls.c lists the system calls at which the kernel stops, and tracer.c handles each stop
 *   wrong clocks    clocks.c decides the skew, and vdso.c puts stub.c into each process; ntp.c covers adjtimex
 *   their timeouts  deadlines.c, rings.c for io_uring, and haste.c and retiming.c for fast clocks
 *   disks           syncs.c, files.c
 *   no side effects waits.c, with sleeps.c
 *   tools           threads.c, undumpable.c, edits.c, and the folder ../tracing
 */
#include "launcher.h"

#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#define STATUS_USAGE 125
#define STATUS_NOT_FOUND 127
#define USUAL_DESCRIPTOR_LIMIT 1024

pid_t program_id;

static bool send_id(int channel, pid_t id) {
  return send(channel, &id, sizeof id, MSG_NOSIGNAL) == sizeof id;
}

static bool receive_id(int channel, pid_t *id) {
  return read(channel, id, sizeof *id) == sizeof *id;
}

/* A search for the program's processes, by group, environment or open pipes, must not find the tracer. */
static void leave_program(int channel) {
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, NULL);
  signal(SIGCHLD, SIG_DFL);
  setsid();
  for (char **variable = environ; *variable; variable++) {
    memset(*variable, 0, strlen(*variable));
  }
  for (int descriptor = 0; descriptor < USUAL_DESCRIPTOR_LIMIT; descriptor++) {
    if (descriptor != channel) {
      close(descriptor);
    }
  }
}

static bool attach(int channel) {
  pid_t tracer = getpid();
  if (!send_id(channel, tracer) || !receive_id(channel, &tracer)) {
    return false;
  }
  return ptrace(PTRACE_SEIZE, program_id, 0, TRACE_OPTIONS) == 0 && send_id(channel, tracer);
}

static _Noreturn void become_tracer(int channel, unsigned jobs) {
  leave_program(channel);
  raise_descriptor_limit();
  if (!attach(channel)) {
    _exit(1);
  }
  close(channel);
  tracer_run(jobs);
  _exit(0);
}

/* Forks a child without an exit signal. Such a child sends no SIGCHLD, and wait() overlooks it. */
static pid_t fork_quietly(void) {
  return syscall(SYS_clone, 0, 0, 0, 0, 0);
}

/* Starts the tracer as an orphan, so that the program has no child that it does not know. */
static void fork_orphan_tracer(int channel, unsigned jobs) {
  /* A subreaper would adopt the orphan. */
  int is_subreaper = 0;
  prctl(PR_GET_CHILD_SUBREAPER, &is_subreaper, 0, 0, 0);
  prctl(PR_SET_CHILD_SUBREAPER, 0, 0, 0, 0);
  pid_t middle = fork_quietly();
  if (middle == 0) {
    if (fork() == 0) {
      become_tracer(channel, jobs);
    }
    _exit(0);
  }
  if (middle > 0) {
    waitpid(middle, NULL, __WALL);
  }
  prctl(PR_SET_CHILD_SUBREAPER, is_subreaper, 0, 0, 0);
}

static void fork_tracer(int channel, unsigned jobs) {
  /* Process 1 adopts every orphan as an ordinary child, so its tracer must stay a quiet child. */
  if (program_id != 1) {
    fork_orphan_tracer(channel, jobs);
  } else if (fork_quietly() == 0) {
    become_tracer(channel, jobs);
  }
}

/* Returns whether this process is traced now. */
static bool start_tracer(unsigned jobs) {
  int channel[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, channel)) {
    return false;
  }
  fork_tracer(channel[1], jobs);
  close(channel[1]);
  pid_t tracer;
  if (!receive_id(channel[0], &tracer)) {
    return false;
  }
  /* With Yama, only an ancestor may trace a process, unless the process names another one. */
  prctl(PR_SET_PTRACER, tracer, 0, 0, 0);
  return send_id(channel[0], tracer) && receive_id(channel[0], &tracer);
}

static unsigned parse_jobs(const char *text) {
  if (strcmp(text, "files") == 0) {
    return FILES;
  }
  return (strstr(text, "clocks") ? CLOCKS : 0) | (strstr(text, "syncs") ? SYNCS : 0) | (strstr(text, "fast") ? FAST : 0);
}

int main(int count, char **words) {
  if (count == 2 && strcmp(words[1], "now") == 0) {
    return printf("%lld\n", (long long)true_time(CLOCK_MONOTONIC)) < 0;
  }
  if (count < 4) {
    fputs("usage: launcher FOLDER clocks|syncs|clocks,syncs|files PROGRAM ARGUMENT...\n", stderr);
    return STATUS_USAGE;
  }
  control_folder = words[1];
  program_id = getpid();
  unsigned jobs = parse_jobs(words[2]);
  if (!start_tracer(jobs)) {
    control_complain("tracing a process (ptrace) is not allowed");
  } else if (!calls_install_filter(jobs)) {
    control_complain("filtering system calls (seccomp) is not allowed");
  }
  execvp(words[3], words + 3);
  fprintf(stderr, "%s: %s\n", words[3], strerror(errno));
  return STATUS_NOT_FOUND;
}
