/* Signals. The kernel queues and delivers them. This file only ends the waits that they interrupt. */
#include "threads.h"

#define PEEKED_MAX 32

static bool has_pending(const struct thread *thread, uint64_t blocked, unsigned queue) {
  siginfo_t pending[PEEKED_MAX];
  struct __ptrace_peeksiginfo_args wanted = {.flags = queue, .nr = PEEKED_MAX};
  long count = ptrace(PTRACE_PEEKSIGINFO, thread->id, &wanted, pending);
  for (long index = 0; index < count; index++) {
    int signal = pending[index].si_signo;
    if (!(blocked >> (signal - 1) & 1) && !signals_is_ignored(thread->process->id, thread->id, signal)) {
      return true;
    }
  }
  return false;
}

bool interrupts_is_pending(struct thread *thread) {
  uint64_t blocked = 0;
  if (!thread->wait.signal_mask || !LOAD(thread, thread->wait.signal_mask, blocked)) {
    ptrace(PTRACE_GETSIGMASK, thread->id, sizeof blocked, &blocked);
  }
  return has_pending(thread, blocked, 0) || has_pending(thread, blocked, PTRACE_PEEKSIGINFO_SHARED);
}

/* The sender's turn ends, so that it does not take the signal itself. */
long interrupts_send(struct thread *thread) {
  if (thread->wait.is_repeat) {
    return thread->wait.progress;
  }
  long call = call_of(thread);
  if ((int)argument(thread, call == SYS_tgkill || call == SYS_rt_tgsigqueueinfo ? 2 : 1) == 0) {
    return PASS;
  }
  thread->process->program->has_news = true;
  ptrace(PTRACE_SYSCALL, thread->id, 0, 0);
  threads_await(thread, true);
  /* It may have killed itself. */
  if (thread->process && machine_load(thread->id, &thread->registers)) {
    thread->stop = AT_CALL_END;
    thread->wait.progress = machine_result(&thread->registers);
  }
  return BLOCKED;
}

/* pause and sigsuspend */
long interrupts_suspend(struct thread *thread) {
  thread->wait.signal_mask = call_of(thread) == SYS_rt_sigsuspend ? argument(thread, 0) : 0;
  return waits_block(thread, 0, -EINTR);
}

/* sigtimedwait */
long interrupts_await(struct thread *thread) {
  uint64_t no_time = thread->process->page->address + offsetof(struct shared_page, no_time);
  long error = waits_limit_at(thread, argument(thread, 2), false, false);
  long result = error ? error : injection_change(thread, 2, no_time);
  thread->wait.wants_news = true;
  return result == -EAGAIN ? waits_block(thread, -EAGAIN, -EINTR) : result;
}
