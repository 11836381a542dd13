/* Makes a stopped thread run a system call of the scheduler's choice. The call must not block. */
#include "threads.h"

#include <sys/wait.h>

static void run_to_call_stop(struct thread *thread) {
  int status = 0;
  do {
    if (ptrace(PTRACE_SYSCALL, thread->id, 0, 0) || waitpid(thread->id, &status, __WALL) < 0 || !WIFSTOPPED(status)) {
      fail("a process of %s was killed from outside, perhaps for lack of memory", host_of(thread)->name);
    }
  } while (WSTOPSIG(status) != CALL_STOP);
}

static void run_another_call(struct thread *thread, long call) {
  /* A signal handler must not run on the borrowed registers. */
  uint64_t own_mask = 0;
  uint64_t all_signals = UINT64_MAX;
  ptrace(PTRACE_GETSIGMASK, thread->id, sizeof own_mask, &own_mask);
  ptrace(PTRACE_SETSIGMASK, thread->id, sizeof all_signals, &all_signals);
  machine_rewind(&thread->registers, call);
  machine_store(thread->id, &thread->registers);
  run_to_call_stop(thread);
  run_to_call_stop(thread);
  ptrace(PTRACE_SETSIGMASK, thread->id, sizeof own_mask, &own_mask);
}

/* Returns the result. The thread is then at the end of its own call, which still needs an answer. */
long injection_call(struct thread *thread, long call, const uint64_t arguments[ARGUMENT_COUNT]) {
  struct user_regs_struct own = thread->registers;
  for (int index = 0; index < ARGUMENT_COUNT; index++) {
    machine_set_argument(&thread->registers, index, arguments[index]);
  }
  if (thread->stop == AT_CALL_START) {
    machine_replace_call(thread, call);
    machine_store(thread->id, &thread->registers);
    run_to_call_stop(thread);
  } else {
    run_another_call(thread, call);
  }
  machine_load(thread->id, &thread->registers);
  long result = machine_result(&thread->registers);
  thread->registers = own;
  thread->stop = AT_CALL_END;
  return result;
}

/* Runs the thread's own call, with one other argument. */
long injection_change(struct thread *thread, int changed, uint64_t value) {
  uint64_t arguments[ARGUMENT_COUNT];
  for (int index = 0; index < ARGUMENT_COUNT; index++) {
    arguments[index] = index == changed ? value : argument(thread, index);
  }
  return injection_call(thread, call_of(thread), arguments);
}

long injection_pass(struct thread *thread) {
  return injection_change(thread, 0, argument(thread, 0));
}
