/* The tracer's loop: it waits for a thread to stop, passes the stop to the file that handles it, and resumes the thread. */
#include "launcher.h"

#include <sys/wait.h>

#define CONTROL_INTERVAL (20 * MILLISECOND)
/* A simulation runs many launchers and sends them no requests, so they should rarely wake up. */
#define CONTROL_INTERVAL_FOR_FILES SECOND

static unsigned own_jobs;

static const struct thread *find_parent(pid_t id) {
  char status[STATUS_SIZE];
  return threads_find(proc_field(proc_read(id, "status", status, sizeof status), "\nPPid:", 10, 0));
}

/* A forked process has a copy of its parent's stub and rings. */
static void adopt_forked(struct thread *thread) {
  struct process *process = thread->process;
  const struct thread *parent = find_parent(thread->id);
  if (parent) {
    rings_inherit(process, parent->process);
  }
  struct layout layout;
  if (memory_open(process->id, &process->memory, &layout) || undumpable_open(thread, &layout)) {
    clocks_adopt(process, vdso_find_stub(process, &layout));
  } else {
    process->is_out_of_reach = !parent || parent->process->stub_data || parent->process->is_out_of_reach;
  }
}

/* Returns what went wrong, or null. */
static const char *adopt_executed(struct process *process) {
  struct layout layout;
  if (!memory_open(process->id, &process->memory, &layout)) {
    return "the memory of the program cannot be opened";
  }
  const char *problem = vdso_install_stub(process, &layout);
  if (!problem) {
    clocks_adopt(process, vdso_find_stub(process, &layout));
  }
  return problem;
}

/* Takes a new thread at its first stop, before it has run. */
static struct thread *see_birth(pid_t id) {
  struct thread *thread = threads_add(id);
  if (thread->process->id == id && (own_jobs & CLOCKS)) {
    adopt_forked(thread);
  }
  return thread;
}

/* Starts new records, because exec replaces the memory. The thread that called exec has also taken the ID of its process. */
static struct thread *see_exec(pid_t id) {
  unsigned long former_id;
  if (ptrace(PTRACE_GETEVENTMSG, id, 0, &former_id) == 0) {
    threads_forget(former_id);
  }
  threads_forget(id);
  struct thread *thread = threads_add(id);
  const char *problem = (own_jobs & CLOCKS) ? adopt_executed(thread->process) : NULL;
  /* A helper of the program may keep the true time. */
  if (problem && id == program_id) {
    control_complain(problem);
  }
  return thread;
}

static void see_filtered_call(struct thread *thread) {
  thread->is_in_call = true;
  if (machine_load(thread->id, &thread->registers)) {
    calls_dispatch(thread, own_jobs);
  }
  if (!thread->held_since) {
    threads_resume(thread, 0);
  }
}

static void see_call_end(struct thread *thread) {
  void (*on_return)(struct thread *) = thread->on_return;
  thread->on_return = NULL;
  if (!machine_load(thread->id, &thread->registers) || retiming_rewind(thread)) {
    return;
  }
  if (on_return) {
    on_return(thread);
  }
  waits_see_call_end(thread);
}

static void see_call_stop(struct thread *thread) {
  if (thread->is_in_call) {
    see_call_end(thread);
  } else {
    waits_see_call_start(thread);
  }
  thread->is_in_call = !thread->is_in_call;
  threads_resume(thread, 0);
}

static void see_signal(struct thread *thread, int signal) {
  if (signals_would_spin(thread->process->id, thread->id, signal)) {
    ptrace(PTRACE_DETACH, thread->id, 0, (long)signal);
    return;
  }
  waits_see_signal(thread, signal);
  threads_resume(thread, signal);
}

static void see_event_stop(struct thread *thread, int signal) {
  if (signal == SIGTRAP) {
    waits_see_trap(thread);
    threads_resume(thread, 0);
  } else {
    /* The program is paused. The thread stays so until SIGCONT. */
    waits_see_pause(thread);
    ptrace(PTRACE_LISTEN, thread->id, 0, 0);
  }
}

static void see_fork(struct thread *thread) {
  unsigned long child;
  if (ptrace(PTRACE_GETEVENTMSG, thread->id, 0, &child) == 0) {
    threads_note_fork(thread, child);
  }
  /* The child's SIGCHLD will wake this thread. */
  thread->sleep.is_watched = true;
  threads_resume(thread, 0);
}

static void see_end(pid_t id) {
  const struct thread *forker = threads_take_forker(id);
  if (forker) {
    waits_see_child_end(forker);
  }
  threads_forget(id);
}

static void see_stop(pid_t id, int event, int signal) {
  struct thread *thread = event == PTRACE_EVENT_EXEC ? see_exec(id) : threads_find(id);
  if (!thread) {
    thread = see_birth(id);
  }
  if (event == PTRACE_EVENT_SECCOMP) {
    see_filtered_call(thread);
  } else if (event == PTRACE_EVENT_STOP) {
    see_event_stop(thread, signal);
  } else if (event == PTRACE_EVENT_FORK || event == PTRACE_EVENT_VFORK) {
    see_fork(thread);
  } else if (event) {
    threads_resume(thread, 0);
  } else if (signal == CALL_STOP) {
    see_call_stop(thread);
  } else {
    see_signal(thread, signal);
  }
}

/* Sleeps until a thread stops or ends, but no longer than the given time. */
static void sleep_at_most(int64_t nanoseconds) {
  sigset_t child_signal;
  sigemptyset(&child_signal);
  sigaddset(&child_signal, SIGCHLD);
  struct timespec timeout = {nanoseconds / SECOND, nanoseconds % SECOND};
  sigtimedwait(&child_signal, NULL, &timeout);
}

/* Returns when no traced process is left. */
void tracer_run(unsigned jobs) {
  own_jobs = jobs;
  threads_add(program_id);
  control_begin();
  int64_t control_time = 0;
  for (;;) {
    int64_t now = true_time(CLOCK_MONOTONIC);
    if (now >= control_time) {
      if (jobs & FAST) {
        control_read_speed();
      }
      control_read();
      sleeps_sample(now);
      control_time = now + (jobs == FILES ? CONTROL_INTERVAL_FOR_FILES : CONTROL_INTERVAL);
    }
    int64_t alarm_time = threads_ring_alarms(now);
    int status;
    pid_t id = waitpid(-1, &status, __WALL | WNOHANG);
    if (id < 0) {
      return;
    } else if (id == 0) {
      sleep_at_most((alarm_time < control_time ? alarm_time : control_time) - now);
    } else if (WIFSTOPPED(status)) {
      see_stop(id, status >> 16, WSTOPSIG(status));
    } else {
      see_end(id);
    }
  }
}
