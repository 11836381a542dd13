/*
 * Opens the memory of a forked process that is not "dumpable". A process becomes so through setuid or prctl, and its children inherit
 * that. Only a tracer with CAP_SYS_PTRACE may open their memory. So the child is made to call prctl twice before it starts to run: once
 * to let the tracer in, and once to restore its setting.
 */
#include "launcher.h"

#include <sys/prctl.h>
#include <sys/wait.h>

/* Returns false if the thread has ended. The tracer's loop must see that too, so the status is not consumed. */
static bool await_stop(const struct thread *thread, siginfo_t *stop) {
  if (waitid(P_PID, thread->id, stop, WEXITED | WSTOPPED | WNOWAIT | __WALL)) {
    return false;
  }
  return stop->si_code == CLD_TRAPPED;
}

static bool run_to_call_stop(const struct thread *thread, bool *is_pause_owed) {
  siginfo_t stop;
  do {
    if (ptrace(PTRACE_SYSCALL, thread->id, 0, 0) || !await_stop(thread, &stop)) {
      return false;
    }
    /* No mask blocks SIGSTOP, so it is held back. SIGCONT shows as an event, and cancels it. */
    if (stop.si_status != CALL_STOP) {
      *is_pause_owed = stop.si_status == SIGSTOP;
    }
  } while (stop.si_status != CALL_STOP);
  return true;
}

/* Returns the result of prctl, or -1. The thread's registers are as before afterwards. */
static long call_prctl(struct thread *thread, int option, int value, bool *is_pause_owed) {
  struct user_regs_struct original = thread->registers;
  machine_rewind(&thread->registers, SYS_prctl);
  machine_set_argument(&thread->registers, 0, option);
  machine_set_argument(&thread->registers, 1, value);
  bool has_started = machine_store(thread->id, &thread->registers) && run_to_call_stop(thread, is_pause_owed);
  bool has_ended = has_started && run_to_call_stop(thread, is_pause_owed) && machine_load(thread->id, &thread->registers);
  long result = has_ended ? machine_result(&thread->registers) : -1;
  thread->registers = original;
  machine_store(thread->id, &thread->registers);
  return result;
}

static long count_filters(pid_t id) {
  char status[STATUS_SIZE];
  return proc_field(proc_read(id, "status", status, sizeof status), "\nSeccomp_filters:", 10, 0);
}

/* A seccomp filter of the program's own might kill it for a call that it never makes. */
static bool has_own_filter(const struct thread *thread) {
  return count_filters(thread->id) > count_filters(getpid()) + 1;
}

static bool open_while_dumpable(struct thread *thread, struct layout *layout, bool *is_pause_owed) {
  if (call_prctl(thread, PR_GET_DUMPABLE, 0, is_pause_owed) == 1 || call_prctl(thread, PR_SET_DUMPABLE, 1, is_pause_owed)) {
    return false;
  }
  bool is_open = memory_open(thread->process->id, &thread->process->memory, layout);
  call_prctl(thread, PR_SET_DUMPABLE, 0, is_pause_owed);
  return is_open;
}

/* Takes the only thread of a new process, at its first stop. */
bool undumpable_open(struct thread *thread, struct layout *layout) {
  uint64_t own_mask;
  if (has_own_filter(thread) || !machine_load(thread->id, &thread->registers) ||
      ptrace(PTRACE_GETSIGMASK, thread->id, sizeof own_mask, &own_mask)) {
    return false;
  }
  /* A signal handler must not run on the borrowed registers. */
  uint64_t all_signals = UINT64_MAX;
  ptrace(PTRACE_SETSIGMASK, thread->id, sizeof all_signals, &all_signals);
  bool is_pause_owed = false;
  bool is_open = open_while_dumpable(thread, layout, &is_pause_owed);
  ptrace(PTRACE_SETSIGMASK, thread->id, sizeof own_mask, &own_mask);
  if (is_pause_owed) {
    kill(thread->id, SIGSTOP);
  }
  return is_open;
}
