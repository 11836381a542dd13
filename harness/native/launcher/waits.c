/*
 * Keeps ignored signals from interrupting waits. The kernel discards such a signal, unless the thread is traced: then it wakes the
 * thread, so that the tracer can see the signal. Most calls continue afterwards, but those with a timeout in calls.c fail with EINTR.
 *
 * This file makes the thread repeat such a call. The repeated call would wait for its whole timeout again, so the tracer interrupts
 * it when the original timeout has passed, and gives it the result of a timeout.
 */
#include "launcher.h"

#include <sys/socket.h>

/* A longer timeout counts as endless. */
#define TIMEOUT_SECONDS_MAX 1000000000L
#define UNKNOWN_LENGTH (-1)
#define INTERRUPT_INTERVAL (10 * MILLISECOND)

static int64_t length_in_timespec(const struct thread *thread, uint64_t address) {
  struct timespec length;
  if (!address) {
    return NEVER;
  }
  /* Only the job "clocks" keeps the memory open. */
  if (!memory_read(thread->process->memory, address, &length, sizeof length)) {
    errno = 0;
    length.tv_sec = ptrace(PTRACE_PEEKDATA, thread->id, address, 0);
    length.tv_nsec = ptrace(PTRACE_PEEKDATA, thread->id, address + sizeof length.tv_sec, 0);
    if (errno) {
      return UNKNOWN_LENGTH;
    }
  }
  return length.tv_sec > TIMEOUT_SECONDS_MAX ? NEVER : length.tv_sec * SECOND + length.tv_nsec;
}

static int64_t length_in_ring_wait(struct thread *thread, uint64_t address) {
  uint32_t flags = machine_argument(&thread->registers, 3);
  /* An absolute deadline stays right when the call is repeated. */
  if (!(flags & ENTER_EXTENDED_ARGUMENT) || (flags & ENTER_ABSOLUTE_TIMER)) {
    return NEVER;
  }
  struct ring_wait wait;
  if ((flags & ENTER_REGISTERED_ARGUMENT) || !memory_read(thread->process->memory, address, &wait, sizeof wait)) {
    return UNKNOWN_LENGTH;
  }
  return length_in_timespec(thread, wait.timeout_address);
}

/* Asks a copy of the program's socket. Docker allows such a copy only with CAP_SYS_PTRACE. */
static int64_t length_in_option(const struct thread *thread, int descriptor, int option) {
  struct timeval length = {0};
  socklen_t size = sizeof length;
  int process = syscall(SYS_pidfd_open, thread->process->id, 0);
  int copy = syscall(SYS_pidfd_getfd, process, descriptor, 0);
  bool is_known = getsockopt(copy, SOL_SOCKET, option, &length, &size) == 0 && timerisset(&length);
  close(copy);
  close(process);
  if (!is_known) {
    return UNKNOWN_LENGTH;
  }
  return length.tv_sec > TIMEOUT_SECONDS_MAX ? NEVER : length.tv_sec * SECOND + length.tv_usec * 1000;
}

/* Returns nanoseconds, NEVER or UNKNOWN_LENGTH. */
static int64_t length_of(struct thread *thread, const struct timeout *timeout) {
  uint64_t argument = machine_argument(&thread->registers, timeout->argument);
  switch (timeout->form) {
  case IN_MILLISECONDS:
    return (int)argument < 0 ? NEVER : (int)argument * MILLISECOND;
  case IN_TIMESPEC:
    return length_in_timespec(thread, argument);
  case IN_RING_WAIT:
    return length_in_ring_wait(thread, argument);
  case IN_RECEIVE_OPTION:
    return length_in_option(thread, argument, SO_RCVTIMEO);
  case IN_SEND_OPTION:
    return length_in_option(thread, argument, SO_SNDTIMEO);
  default:
    return NEVER;
  }
}

static void plan_end(struct thread *thread, const struct timeout *timeout) {
  int64_t length = length_of(thread, timeout);
  /* The option of a socket has been shortened already. */
  int speed = timeout->form == IN_MILLISECONDS || timeout->form == IN_TIMESPEC ? clocks_speed() : 1;
  thread->wait.is_end_unknown = length == UNKNOWN_LENGTH;
  thread->wait.end = length == NEVER || length == UNKNOWN_LENGTH ? NEVER : sleeps_start(thread) + length / speed;
  thread->wait.timeout_result = timeout->result;
  thread->wait.signals_seen = 0;
  thread->sleep.is_watched = true;
}

static void rewind_call(struct thread *thread) {
  thread->registers = thread->wait.rewound;
  machine_store(thread->id, &thread->registers);
  thread->wait.state = REWOUND;
}

/* Takes a thread whose call has failed with EINTR only because of the tracer. */
static void repeat_call(struct thread *thread) {
  struct user_regs_struct interrupted = thread->registers;
  const struct timeout *timeout = calls_timeout(machine_call(&thread->registers));
  if (!timeout || !machine_recover_call(thread->id, &thread->registers)) {
    return;
  }
  plan_end(thread, timeout);
  machine_rewind(&thread->registers, machine_call(&thread->registers));
  thread->wait.interrupted = interrupted;
  thread->wait.rewound = thread->registers;
  rewind_call(thread);
}

/* Takes a thread whose call would also fail with EINTR without a tracer. */
static void let_call_fail(struct thread *thread) {
  if (thread->wait.state == REWOUND) {
    thread->registers = thread->wait.interrupted;
    machine_store(thread->id, &thread->registers);
  }
  thread->wait.state = RIGHTLY_INTERRUPTED;
}

static bool is_undecided(struct thread *thread) {
  return thread->wait.state == NOT_FOLLOWED && machine_load(thread->id, &thread->registers) && machine_result(&thread->registers) == -EINTR;
}

void waits_see_signal(struct thread *thread, int signal) {
  bool is_rewound = thread->wait.state == REWOUND;
  if (!is_rewound && !is_undecided(thread)) {
    return;
  }
  if (!signals_is_ignored(thread->process->id, thread->id, signal)) {
    /* A handler changes the registers, so later stops cannot mistake the call for an undecided one. A pause comes as its own stop. */
    if (is_rewound) {
      let_call_fail(thread);
    }
    return;
  }
  if (!is_rewound) {
    repeat_call(thread);
  }
  thread->wait.signals_seen |= 1ULL << (signal - 1);
}

/*
 * The SIGCHLD of a child wakes the thread that has forked it. If the tracer resumed another thread now, that one could take the signal,
 * and the woken thread would return with EINTR without a stop. The interrupt makes it stop in any case.
 */
void waits_see_child_end(const struct thread *forker) {
  if (forker->process->thread_count > 1 && signals_may_lose_sigchld(forker->id)) {
    ptrace(PTRACE_INTERRUPT, forker->id, 0, 0);
  }
}

/* Takes a thread that the tracer has interrupted, or SIGCONT. That wakes every traced thread, even if the program was not paused. */
void waits_see_trap(struct thread *thread) {
  if (is_undecided(thread)) {
    repeat_call(thread);
  }
}

/* A pause makes these waits fail even without a tracer. */
void waits_see_pause(struct thread *thread) {
  if (thread->wait.state == REWOUND || is_undecided(thread)) {
    let_call_fail(thread);
  }
}

static void interrupt(struct thread *thread) {
  ptrace(PTRACE_INTERRUPT, thread->id, 0, 0);
  /* Another stop may swallow the interrupt. */
  threads_set_alarm(thread, true_time(CLOCK_MONOTONIC) + INTERRUPT_INTERVAL, interrupt);
}

/* If the end of the wait is unknown, each further signal would start its timeout again. So the known ones are blocked for the call. */
static void block_seen_signals(struct thread *thread) {
  struct repeated_wait *wait = &thread->wait;
  wait->has_saved_mask = ptrace(PTRACE_GETSIGMASK, thread->id, sizeof wait->saved_mask, &wait->saved_mask) == 0;
  if (wait->has_saved_mask) {
    uint64_t mask = wait->saved_mask | wait->signals_seen;
    ptrace(PTRACE_SETSIGMASK, thread->id, sizeof mask, &mask);
  }
}

void waits_see_call_start(struct thread *thread) {
  if (thread->wait.state != REWOUND) {
    thread->wait.state = NOT_FOLLOWED;
    return;
  }
  thread->wait.state = REPEATING;
  threads_set_alarm(thread, thread->wait.end, interrupt);
  if (thread->wait.is_end_unknown) {
    block_seen_signals(thread);
  }
}

void waits_see_call_end(struct thread *thread) {
  struct repeated_wait *wait = &thread->wait;
  if (wait->state != REPEATING) {
    return;
  }
  threads_set_alarm(thread, NEVER, NULL);
  if (wait->has_saved_mask) {
    ptrace(PTRACE_SETSIGMASK, thread->id, sizeof wait->saved_mask, &wait->saved_mask);
    wait->has_saved_mask = false;
  }
  wait->state = NOT_FOLLOWED;
  if (machine_result(&thread->registers) != -EINTR) {
    return;
  }
  if (true_time(CLOCK_MONOTONIC) < wait->end) {
    /* If the cause is a signal with a handler, or a pause, the next stop undoes this. */
    rewind_call(thread);
  } else {
    machine_set_result(&thread->registers, wait->timeout_result);
    machine_store(thread->id, &thread->registers);
  }
}
