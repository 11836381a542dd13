/* One turn: a thread runs until it would block, ends, or has been busy for long. */
#include "scheduler.h"

#include <sys/wait.h>

/* So time passes even if threads only wake each other. */
#define TURN_TIME (2 * MICROSECOND)
#define CALLS_PER_TURN 1000
/* This limit also counts the work on files, so that a loop which waits for a file lets others run. */
#define STOPS_PER_TURN 20000
/* Nothing arrives during a turn, so more polls without data would only cost time. */
#define POLLS_PER_TURN 64

/* Whether the running thread may take other threads with it before its next stop. */
static bool may_end_others;
static int stop_count;

static void resume(struct thread *thread, int signal) {
  thread->stop = OUTSIDE_CALL;
  ptrace(PTRACE_CONT, thread->id, 0, (long)signal);
}

static void answer(struct thread *thread, long result) {
  if (result == -ERESTARTSYS) {
    /* The kernel does not restart a call that it has skipped. On arm64, it restarts with the first argument of the last call that ran. */
    INJECT(thread, SYS_getpid, argument(thread, 0));
  }
  if (thread->stop == AT_CALL_START) {
    machine_skip_call(thread->id, &thread->registers);
  }
  machine_set_result(&thread->registers, result);
  machine_store(thread->id, &thread->registers);
}

/* Returns whether the thread runs on. */
static bool stop_for_debugger(struct thread *thread, long result, const struct catch *caught) {
  if (result == PASS) {
    result = injection_pass(thread);
  }
  bool runs = debugging_stop(thread, result, caught);
  answer(thread, result);
  may_end_others = false;
  if (runs) {
    resume(thread, 0);
  } else {
    thread->stop = OUTSIDE_CALL;
  }
  return runs;
}

static bool is_poll(long number) {
  return number == SYS_poll || number == SYS_ppoll || number == SYS_select || number == SYS_pselect6;
}

/* Returns whether the thread runs on. */
static bool serve_call(struct thread *thread) {
  if (calibrations_is_request(thread)) {
    calibrations_search(thread);
    may_end_others = false;
    resume(thread, 0);
    return true;
  }
  if (++thread->call_count > CALLS_PER_TURN || ++stop_count > STOPS_PER_TURN || thread->poll_count >= POLLS_PER_TURN) {
    waits_pause_busy(thread);
    return false;
  }
  if (holds_catch(thread)) {
    return false;
  }
  long call = call_of(thread);
  waits_unwatch(thread);
  long result = breakpoints_hold(thread);
  result = result == PASS ? terminal_call(thread) : result;
  result = result == PASS ? calls_handle(thread) : result;
  links_deliver_local();
  if (result == BLOCKED) {
    thread->wait.is_repeat = !thread->wait.is_hanging;
    return false;
  }
  waits_forget(thread);
  if (is_poll(call) || result == -EAGAIN) {
    thread->poll_count++;
  } else if (result > 0) {
    thread->poll_count = 0;
    thread->process->data_time = now;
  }
  const struct catch *caught = breakpoints_take(thread);
  if (caught) {
    return stop_for_debugger(thread, result, caught);
  }
  if (result != PASS) {
    answer(thread, result);
  } else if (thread->stop == AT_CALL_END) {
    answer(thread, injection_pass(thread));
  }
  may_end_others = call == SYS_exit || call == SYS_exit_group || call == SYS_execve || call == SYS_execveat;
  resume(thread, 0);
  return true;
}

/* Returns whether the thread runs on. A reading of the counter of cycles is like a call. */
static bool pass_signal(struct thread *thread, int signal) {
  may_end_others = signal != SIGSEGV || !machine_emulate_counter(thread);
  if (!may_end_others && ++thread->call_count > CALLS_PER_TURN) {
    waits_pause_busy(thread);
    return false;
  }
  resume(thread, may_end_others ? signal : 0);
  return true;
}

/* Waits for the thread's next stop. Returns whether it runs on. */
static bool follow(struct thread *thread) {
  int status = threads_await(thread, may_end_others);
  if (!WIFSTOPPED(status)) {
    return false;
  }
  if (!machine_load(thread->id, &thread->registers)) {
    threads_refuse(thread, "32-bit code");
  }
  int event = status >> 16;
  switch (event) {
  case 0:
    return pass_signal(thread, WSTOPSIG(status));
  case PTRACE_EVENT_SECCOMP:
    thread->stop = AT_CALL_START;
    return serve_call(thread);
  case PTRACE_EVENT_EXEC:
    threads_see_exec(thread);
    break;
  case PTRACE_EVENT_STOP:
    if (WSTOPSIG(status) != SIGTRAP) {
      threads_refuse(thread, "a signal that stops a process");
    }
    break;
  default:
    threads_see_birth(thread, event == PTRACE_EVENT_VFORK);
  }
  if (!thread->is_held) {
    resume(thread, 0);
  }
  return !thread->is_held;
}

void turns_run(struct thread *thread) {
  struct program *program = thread->process->program;
  now += TURN_TIME;
  thread->process->processor_time += TURN_TIME;
  thread->due = now;
  clocks_begin_turn(thread);
  stop_count = 0;
  thread->call_count = 0;
  thread->poll_count = 0;
  watchdog_watch(thread);
  bool runs = true;
  if (thread->stop == OUTSIDE_CALL) {
    resume(thread, 0);
  } else {
    runs = serve_call(thread);
  }
  while (runs) {
    runs = follow(thread);
  }
  if (thread->process) {
    clocks_end_turn(thread->process);
  }
  watchdog_watch(NULL);
  programs_after_turn(program);
}
