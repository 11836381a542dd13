/* The tracer's records of threads and processes, and the threads' alarms. */
#include "launcher.h"

/* The kernel's PID_MAX_LIMIT. Only the used pages of an index take memory. */
#define THREAD_ID_LIMIT (1 << 22)

struct process_list all_processes;
struct thread_list all_threads;
static struct thread *by_id[THREAD_ID_LIMIT];
/* The tracer may see a fork before it sees the child, so this is not a part of the child's record. */
static pid_t forker_by_id[THREAD_ID_LIMIT];
static int64_t next_alarm_time = NEVER;

/* Returns zeroed memory. Without memory the tracer ends, and the kernel kills the program. */
void *allocate(size_t size) {
  void *memory = calloc(1, size);
  if (!memory) {
    control_complain("the ptrace shim has run out of memory");
    _exit(1);
  }
  return memory;
}

struct thread *threads_find(pid_t id) {
  return by_id[id];
}

static struct process *add_process(pid_t id) {
  struct process *process = allocate(sizeof *process);
  process->id = id;
  process->memory = -1;
  LIST_INSERT_HEAD(&all_processes, process, link);
  return process;
}

static void forget_process(struct process *process) {
  if (process->memory >= 0) {
    close(process->memory);
  }
  rings_forget(process);
  deadlines_forget(process);
  LIST_REMOVE(process, link);
  free(process);
}

/* Signal 0 is never sent. Asking this way is much faster than reading /proc. */
static bool is_thread_of(pid_t process, pid_t thread) {
  return syscall(SYS_tgkill, process, thread, 0) == 0 || errno != ESRCH;
}

static struct process *find_or_add_process(pid_t thread) {
  if (!is_thread_of(thread, thread)) {
    for (struct process *process = LIST_FIRST(&all_processes); process; process = LIST_NEXT(process, link)) {
      if (is_thread_of(process->id, thread)) {
        return process;
      }
    }
  }
  return add_process(thread);
}

struct thread *threads_add(pid_t id) {
  struct thread *thread = allocate(sizeof *thread);
  thread->id = id;
  thread->process = find_or_add_process(id);
  thread->process->thread_count++;
  /* A signal for the whole process wakes its first thread. */
  thread->sleep.is_watched = thread->process->id == id;
  LIST_INSERT_HEAD(&all_threads, thread, link);
  by_id[id] = thread;
  return thread;
}

void threads_note_fork(const struct thread *forker, pid_t child) {
  forker_by_id[child] = forker->id;
}

/* Returns the thread that has forked the child, or null, and forgets that. */
struct thread *threads_take_forker(pid_t child) {
  struct thread *forker = threads_find(forker_by_id[child]);
  if (forker) {
    forker_by_id[child] = 0;
  }
  return forker;
}

/* The record of a process goes with its last thread. */
void threads_forget(pid_t id) {
  struct thread *thread = threads_find(id);
  if (!thread) {
    return;
  }
  thread->process->thread_count--;
  if (thread->process->thread_count == 0) {
    forget_process(thread->process);
  }
  edits_forget(thread);
  free(thread->registered_rings);
  LIST_REMOVE(thread, link);
  free(thread);
  by_id[id] = NULL;
}

/* Replaces the thread's alarm. The time is a true monotonic time. */
void threads_set_alarm(struct thread *thread, int64_t time, void (*on_alarm)(struct thread *)) {
  thread->alarm_time = time;
  thread->on_alarm = on_alarm;
  if (time < next_alarm_time) {
    next_alarm_time = time;
  }
}

/* Runs the alarms that are due, and returns the time of the next one. */
int64_t threads_ring_alarms(int64_t now) {
  if (now < next_alarm_time) {
    return next_alarm_time;
  }
  next_alarm_time = NEVER;
  for (struct thread *thread = LIST_FIRST(&all_threads); thread; thread = LIST_NEXT(thread, link)) {
    void (*on_alarm)(struct thread *) = thread->on_alarm;
    if (on_alarm && thread->alarm_time <= now) {
      thread->on_alarm = NULL;
      on_alarm(thread);
    } else if (on_alarm && thread->alarm_time < next_alarm_time) {
      next_alarm_time = thread->alarm_time;
    }
  }
  return next_alarm_time;
}

/* Lets a stopped thread run. It stops at the next start or end of a call only if the tracer has work to do there. */
void threads_resume(struct thread *thread, int signal) {
  bool is_followed = thread->on_return || thread->wait.state != NOT_FOLLOWED;
  if (!is_followed) {
    thread->is_in_call = false;
  }
  ptrace(is_followed ? PTRACE_SYSCALL : PTRACE_CONT, thread->id, 0, (long)signal);
}
