/* Says what a signal would do to the program without a tracer. */
#include "tracing.h"

static bool is_listed(const char *status, const char *label, int signal) {
  return ((uint64_t)proc_field(status, label, 16, 0) >> (signal - 1)) & 1;
}

static bool is_ignored_by_default(pid_t process, int signal) {
  /* Process 1 gets only the signals that it handles. */
  if (process == 1) {
    return signal != SIGSTOP;
  }
  return signal == SIGCHLD || signal == SIGWINCH || signal == SIGURG || signal == SIGCONT;
}

bool signals_is_ignored(pid_t process, pid_t thread, int signal) {
  char status[STATUS_SIZE];
  proc_read(thread, "status", status, sizeof status);
  if (!*status || is_listed(status, "\nSigCgt:", signal)) {
    return false;
  }
  return is_listed(status, "\nSigIgn:", signal) || is_ignored_by_default(process, signal);
}

/* Returns whether an ignored SIGCHLD wakes the thread. With SIG_IGN, the kernel sends none. */
bool signals_may_lose_sigchld(pid_t thread) {
  char status[STATUS_SIZE];
  proc_read(thread, "status", status, sizeof status);
  bool is_default = !is_listed(status, "\nSigCgt:", SIGCHLD) && !is_listed(status, "\nSigIgn:", SIGCHLD);
  return is_default && !is_listed(status, "\nSigBlk:", SIGCHLD);
}

/* The kernel does not end a traced process 1 for a bad instruction or address, so the thread would repeat it for ever. */
bool signals_would_spin(pid_t process, pid_t thread, int signal) {
  bool is_fault = signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE;
  if (process != 1 || !is_fault) {
    return false;
  }
  siginfo_t cause;
  bool is_from_kernel = ptrace(PTRACE_GETSIGINFO, thread, 0, &cause) == 0 && cause.si_code > 0;
  return is_from_kernel && signals_is_ignored(process, thread, signal);
}
