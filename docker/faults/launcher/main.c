/*
 * launcher FOLDER clocks|syncs|clocks,syncs|files PROGRAM ARGUMENT...
 *
 * Runs any program with wrong clocks, and with slow or failing syncs. It needs no privilege. Files in FOLDER control it (control.c).
 * With "files", it watches the program's files instead (files.c).
 *
 * This process becomes the program, so process ID, signals and exit status stay as they are. A second process traces it and all its
 * descendants. If tracing is not allowed, the program runs untouched, and FOLDER/problem says why.
 */
#include "launcher.h"
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#define CONTROL_NANOS (20 * MILLI)
#define LOAD(at) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, at)
#define FIELD(name) offsetof(struct seccomp_data, name)
#define IF(test, value, yes, no) BPF_JUMP(BPF_JMP | test | BPF_K, value, yes, no)
#define ANSWER(traced) BPF_STMT(BPF_RET | BPF_K, (traced) ? SECCOMP_RET_TRACE : SECCOMP_RET_ALLOW)

static int with_clocks, with_syncs, with_files;
static pid_t program;

static long install(struct sock_filter *code, int count) {
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &(struct sock_fprog){count, code});
}

/* Stops the program at each call that may change or sync a file, but not at its writes to the standard streams. */
static long filter_files(void) {
#define ALWAYS(call) IF(BPF_JEQ, call, 0, 1), ANSWER(1)
  struct sock_filter code[] = {
      LOAD(FIELD(arch)), IF(BPF_JEQ, ARCH, 1, 0), ANSWER(0), LOAD(FIELD(nr)),
      IF(BPF_JEQ, SYS_write, 1, 0), IF(BPF_JEQ, SYS_writev, 0, 4), LOAD(FIELD(args[0])), IF(BPF_JGT, 2, 0, 1), ANSWER(1), ANSWER(0),
      IF(BPF_JEQ, SYS_mmap, 0, 4), LOAD(FIELD(args[3])), IF(BPF_JSET, MAP_SHARED, 0, 1), ANSWER(1), ANSWER(0),
      ALWAYS(SYS_pwrite64), ALWAYS(SYS_pwritev), ALWAYS(SYS_pwritev2), ALWAYS(SYS_ftruncate), ALWAYS(SYS_fsync), ALWAYS(SYS_fdatasync),
      ALWAYS(SYS_renameat), ALWAYS(SYS_renameat2), ALWAYS(SYS_unlinkat), ALWAYS(SYS_sync), ALWAYS(SYS_syncfs), ALWAYS(SYS_io_uring_setup),
#if defined(__x86_64__)
      ALWAYS(SYS_rename), ALWAYS(SYS_unlink),
#endif
      ANSWER(0)};
  return install(code, sizeof code / sizeof *code);
}

/* Stops the program only at syncs and at waits with an absolute timeout. */
static long filter_calls(void) {
  struct sock_filter code[] = {
      /* 0 */ LOAD(FIELD(arch)), IF(BPF_JEQ, ARCH, 0, 16), LOAD(FIELD(nr)),
      /* 3 */ IF(BPF_JEQ, SYS_fsync, 16, 0), IF(BPF_JEQ, SYS_fdatasync, 15, 0), IF(BPF_JEQ, SYS_msync, 14, 0),
      /* 6 */ IF(BPF_JEQ, SYS_clock_nanosleep, 1, 0), IF(BPF_JEQ, SYS_timerfd_settime, 0, 2),
      /* 8 */ LOAD(FIELD(args[1])), IF(BPF_JSET, TIMER_ABSTIME, 9, 8),
      /* 10 */ IF(BPF_JEQ, SYS_futex, 0, 7), LOAD(FIELD(args[1])), BPF_STMT(BPF_ALU | BPF_AND | BPF_K, 127),
      /* 13 */ IF(BPF_JEQ, FUTEX_WAIT_BITSET, 0, 4), LOAD(FIELD(args[3])), IF(BPF_JEQ, 0, 0, 3),
      /* 16 */ LOAD(FIELD(args[3]) + 4), IF(BPF_JEQ, 0, 0, 1),
      /* 18 */ ANSWER(0), ANSWER(with_clocks), ANSWER(with_syncs)};
  return install(code, sizeof code / sizeof *code);
}

/* The kernel does not end a traced process 1 for a bad instruction or address, so the thread would repeat it for ever. */
static int would_spin(pid_t thread, int signal) {
  char path[64], text[4096];
  siginfo_t cause;
  if (program != 1 || (signal != SIGSEGV && signal != SIGBUS && signal != SIGILL && signal != SIGFPE)) return 0;
  if (ptrace(PTRACE_GETSIGINFO, thread, 0, &cause) || cause.si_code <= 0) return 0;
  snprintf(path, sizeof path, "/proc/1/task/%d/status", thread);
  char *caught = strstr(read_text(path, text, sizeof text), "SigCgt:");
  return caught && !(strtoull(caught + 7, 0, 16) >> (signal - 1) & 1);
}

static void stopped(pid_t thread, int status) {
  int event = status >> 16, signal = WSTOPSIG(status), resume = PTRACE_CONT;
  unsigned long born;
  struct user_regs_struct r;
  if (event == PTRACE_EVENT_SECCOMP && !registers(PTRACE_GETREGSET, thread, &r)) {
    if (with_files) files_see(program, thread, &r);
    else if (CALL(r) == SYS_fsync || CALL(r) == SYS_fdatasync || CALL(r) == SYS_msync) return syncs_hold(thread);
    else if (timeouts_convert(thread, &r)) resume = PTRACE_SYSCALL;
  } else if (event == PTRACE_EVENT_EXEC && with_clocks) {
    const char *problem = clocks_adopt(thread);
    if (problem && thread == program) control_complain(problem);
  } else if (event == PTRACE_EVENT_FORK && with_clocks && !ptrace(PTRACE_GETEVENTMSG, thread, 0, &born)) {
    clocks_adopt(born);
  } else if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) {
    resume = PTRACE_LISTEN; /* The program is paused. */
  } else if (signal == (SIGTRAP | 0x80)) {
    timeouts_restore(thread);
  } else if (!event && would_spin(thread, signal)) {
    resume = PTRACE_DETACH;
  }
  ptrace(resume, thread, 0, event || signal & 0x80 ? 0 : signal);
}

/* Returns when no traced process is left. */
static void trace(void) {
  sigset_t child;
  sigemptyset(&child), sigaddset(&child, SIGCHLD);
  for (int64_t control_at = 0;;) {
    int status;
    int64_t now = true_time(CLOCK_MONOTONIC);
    if (now >= control_at) control_read(), control_at = now + (with_files ? SECOND - 1 : CONTROL_NANOS);
    pid_t thread = waitpid(-1, &status, __WALL | WNOHANG);
    if (thread < 0) return;
    if (thread > 0 && WIFSTOPPED(status)) stopped(thread, status);
    int64_t until = syncs_release(now);
    if (!thread) sigtimedwait(&child, 0, &(struct timespec){0, (until < control_at ? until : control_at) - now});
  }
}

static int become_tracer(int channel) {
  sigset_t all;
  sigfillset(&all), sigprocmask(SIG_SETMASK, &all, 0);
  signal(SIGCHLD, SIG_DFL);
  /* Whoever looks for the program's processes, by group, environment or open pipes, must not find this one. */
  setsid();
  for (char **variable = environ; *variable; variable++) memset(*variable, 0, strlen(*variable));
  for (int fd = 0; fd < 1024; fd++)
    if (fd != channel) close(fd);
  int number = getpid();
  if (write(channel, &number, sizeof number) < 0 || read(channel, &number, sizeof number) <= 0) return 1;
  long options = PTRACE_O_TRACEEXEC | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACECLONE | PTRACE_O_TRACESECCOMP |
                 PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
  if (ptrace(PTRACE_SEIZE, program, 0, options) || write(channel, &number, sizeof number) < 0) return 1;
  close(channel);
  trace();
  return 0;
}

/* Returns whether this process is traced now. */
static int start_tracer(void) {
  int channel[2], tracer;
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, channel)) return 0;
  pid_t between = fork();
  if (!between) _exit(fork() ? 0 : become_tracer(channel[1])); /* The program must not have a child that it does not know. */
  close(channel[1]);
  waitpid(between, 0, 0);
  if (read(channel[0], &tracer, sizeof tracer) <= 0) return 0;
  prctl(PR_SET_PTRACER, tracer, 0, 0, 0);
  return write(channel[0], &tracer, sizeof tracer) > 0 && read(channel[0], &tracer, sizeof tracer) > 0;
}

int main(int count, char **words) {
  if (count < 4) return fputs("usage: launcher FOLDER clocks|syncs|clocks,syncs|files PROGRAM ARGUMENT...\n", stderr), 125;
  control_folder = words[1], with_clocks = !!strstr(words[2], "clocks"), with_syncs = !!strstr(words[2], "syncs");
  with_files = !strcmp(words[2], "files"), program = getpid();
  if (!start_tracer()) control_complain("tracing a process (ptrace) is not allowed");
  else if (with_files ? filter_files() : filter_calls()) control_complain("filtering system calls (seccomp) is not allowed");
  execvp(words[3], words + 3);
  fprintf(stderr, "%s: %s\n", words[3], strerror(errno));
  return 127;
}
