/* The births and ends of threads and processes. The kernel reports ends in any order, so nothing here may depend on that. */
#include "threads.h"

#include <sys/resource.h>
#include <sys/wait.h>

#define STATUS_OF_SIGNAL 128

struct thread_list all_threads = TAILQ_HEAD_INITIALIZER(all_threads);
static bool has_ended_threads;
/* A new thread whose first stop came before its parent's report. */
static pid_t early_child;

static void open_memory(struct process *process) {
  struct layout layout;
  if (!memory_open(process->id, &process->memory, &layout)) {
    fail("the scheduler may not open the memory of %s (%s)", process->program->host->name, strerror(errno));
  }
}

struct process *threads_add_process(pid_t id, struct program *program) {
  struct process *process = allocate(sizeof *process);
  *process = (struct process){.id = id, .program = program, .handle = syscall(SYS_pidfd_open, id, 0)};
  process->start_time = clocks_read(program->host, false);
  open_memory(process);
  program->process_count++;
  return process;
}

/* Waits for its first stop. */
struct thread *threads_add(pid_t id, struct process *process) {
  if (id != early_child) {
    waitpid(id, NULL, __WALL);
  }
  early_child = 0;
  struct thread *thread = allocate(sizeof *thread);
  *thread = (struct thread){.id = id, .process = process, .due = now, .wait.deadline = NO_DEADLINE};
  process->thread_count++;
  TAILQ_INSERT_TAIL(&all_threads, thread, link);
  return thread;
}

struct thread *threads_find(pid_t id) {
  FOREACH (thread, thread, &all_threads) {
    if (thread->id == id && thread->process) {
      return thread;
    }
  }
  return NULL;
}

/* The line has the thread's ID in each of its namespaces, the innermost last. */
static pid_t seen_id_of(struct thread *thread) {
  char status[STATUS_SIZE];
  char *line = thread->seen_id ? NULL : strstr(proc_read(thread->id, "status", status, sizeof status), "\nNSpid:");
  if (line) {
    *strchrnul(line + 1, '\n') = '\0';
    thread->seen_id = atoi(strrchr(line, '\t'));
  }
  return thread->seen_id;
}

/* Takes an ID that a thread of the same program has named. A node has its own namespace, whose threads are the youngest. */
struct thread *threads_find_seen(const struct thread *asker, pid_t id) {
  struct thread *found = NULL;
  FOREACH (thread, thread, &all_threads) {
    found = is_in(thread, asker->process->program) && seen_id_of(thread) == id ? thread : found;
  }
  return found;
}

void threads_see_birth(struct thread *parent, bool is_vfork) {
  unsigned long id = 0;
  ptrace(PTRACE_GETEVENTMSG, parent->id, 0, &id);
  struct process *process = parent->process;
  bool is_thread = syscall(SYS_tgkill, process->id, id, 0) == 0;
  if (!is_thread) {
    process = threads_add_process(id, process->program);
    process->depth = parent->process->depth + 1;
    process->page = parent->process->page;
    process->page->process_count++;
    process->vforker = is_vfork ? parent->id : 0;
    parent->is_held = is_vfork;
  }
  threads_add(id, process);
}

static void release_vforker(struct process *process) {
  struct thread *vforker = threads_find(process->vforker);
  if (vforker) {
    vforker->is_held = false;
  }
  process->vforker = 0;
}

void threads_see_exec(struct thread *thread) {
  release_vforker(thread->process);
  clocks_end_turn(thread->process);
  posix_timers_forget(thread->process);
  exec_release(thread->process);
  exec_prepare(thread);
  clocks_begin_turn(thread);
}

static void forget_process(struct process *process, int status) {
  struct program *program = process->program;
  if (process->depth == 0) {
    program->exit_status = WIFEXITED(status) ? WEXITSTATUS(status) : STATUS_OF_SIGNAL + WTERMSIG(status);
    program->is_doomed = true;
  }
  program->process_count--;
  program->has_news = true;
  waits_stir(program->host);
  release_vforker(process);
  timers_forget(process);
  exec_release(process);
  close(process->handle);
  free(process);
}

/* The record stays until threads_sweep, because the round may still point to it. */
static void see_end(struct thread *thread, int status) {
  struct process *process = thread->process;
  waits_forget(thread);
  thread->process = NULL;
  has_ended_threads = true;
  if (--process->thread_count == 0) {
    forget_process(process, status);
  }
}

/* A thread that calls exec takes the place of the first thread. */
static void replace_first(struct thread *first, struct thread *thread) {
  thread->id = first->id;
  thread->seen_id = first->seen_id;
  see_end(first, 0);
}

static void after_own_end(struct thread *thread, int status) {
  struct program *program = thread->process->program;
  pid_t process = thread->process->id;
  bool ends_alone = call_of(thread) == SYS_exit && WIFEXITED(status) && thread->process->thread_count > 1;
  clocks_end_turn(thread->process);
  see_end(thread, status);
  if (!ends_alone) {
    threads_reap_killed(program);
    return;
  }
  struct thread *first = threads_find(process);
  futexes_see_end(first->process);
  first->is_held &= first->stop == OUTSIDE_CALL || first->process->thread_count > 1;
}

/*
 * Returns the status of the thread's next stop, or of its end. The kernel holds back the end of a first thread until all others are
 * reaped. But a wait for any thread is slow, so it is used only if needed.
 */
int threads_await(struct thread *thread, bool may_end_others) {
  for (;;) {
    int status = 0;
    pid_t id = waitpid(may_end_others ? -1 : thread->id, &status, __WALL);
    if (id < 0) {
      fail("the scheduler has lost a thread of %s (%s)", host_of(thread)->name, strerror(errno));
    }
    struct thread *found = id == thread->id ? thread : threads_find(id);
    if (!found) {
      early_child = WIFSTOPPED(status) ? id : early_child;
    } else if (found == thread) {
      if (!WIFSTOPPED(status)) {
        after_own_end(thread, status);
      }
      return status;
    } else if (WIFSTOPPED(status)) {
      replace_first(found, thread);
      return status;
    } else {
      see_end(found, status);
    }
  }
}

/* SIGKILL takes a thread out of its stop at once. */
static bool has_killed_thread(const struct program *program) {
  unsigned long ignored;
  FOREACH (thread, thread, &all_threads) {
    if (is_in(thread, program) && ptrace(PTRACE_GETEVENTMSG, thread->id, 0, &ignored)) {
      return true;
    }
  }
  return false;
}

/* Call this only while no thread runs. */
void threads_reap_killed(const struct program *program) {
  while (has_killed_thread(program)) {
    int status = 0;
    struct thread *thread = threads_find(waitpid(-1, &status, __WALL));
    if (thread && !WIFSTOPPED(status)) {
      see_end(thread, status);
    }
  }
}

void threads_sweep(void) {
  if (!has_ended_threads) {
    return;
  }
  has_ended_threads = false;
  FOREACH (thread, thread, &all_threads) {
    if (!thread->process) {
      TAILQ_REMOVE(&all_threads, thread, link);
      free(thread);
    }
  }
}

void threads_refuse(const struct thread *thread, const char *what) {
  fail("%s uses %s, which the scheduler does not support", host_of(thread)->name, what);
}

/* The first thread must end last, because the scheduler reaches the process's descriptors through it. */
long threads_exit(struct thread *thread) {
  thread->is_held = thread->id == thread->process->id && thread->process->thread_count > 1;
  return thread->is_held ? BLOCKED : PASS;
}

static long await_child(struct thread *thread) {
  thread->wait.wants_news = true;
  return waits_block(thread, 0, -ERESTARTSYS);
}

/* The true use of resources differs in each run. */
static void clear_usage(struct thread *thread, int index) {
  struct rusage none = {0};
  STORE(thread, argument(thread, index), none);
}

long threads_wait4(struct thread *thread) {
  int options = argument(thread, 2);
  long result = injection_change(thread, 2, options | WNOHANG);
  clear_usage(thread, 3);
  return result || (options & WNOHANG) ? result : await_child(thread);
}

long threads_waitid(struct thread *thread) {
  int options = argument(thread, 3);
  long result = injection_change(thread, 3, options | WNOHANG);
  clear_usage(thread, 4);
  siginfo_t child;
  bool is_none = result == 0 && LOAD(thread, argument(thread, 2), child) && child.si_pid == 0;
  return !is_none || (options & WNOHANG) ? result : await_child(thread);
}
