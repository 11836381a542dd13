/* Starts and ends programs, and carries their input and output. A node prints to its log; any other program talks to the lab. */
#include "threads.h"

#include <dirent.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/wait.h>

#define STATUS_NOT_FOUND 127
/* The least is longer than any latency, so no packet for an ended program reaches its successor unseen by the lab. */
#define START_TIME_MIN (5 * MILLISECOND)
#define START_TIME_MAX (25 * MILLISECOND)

struct program_list all_programs = TAILQ_HEAD_INITIALIZER(all_programs);
int last_exit_status;
static const struct program_observer *observer;

void programs_begin(const struct program_observer *own_observer) {
  observer = own_observer;
}

/* The child lives for a while before exec, and must not keep a socket or a pipe of another program open. */
static void close_inherited(void) {
  DIR *all = opendir("/proc/self/fd");
  for (const struct dirent *entry; all && (entry = readdir(all));) {
    int descriptor = atoi(entry->d_name);
    if (descriptor > STDERR_FILENO && descriptor != dirfd(all)) {
      close(descriptor);
    }
  }
  if (all) {
    closedir(all);
  }
}

static void reset_signals(void) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  for (int number = 1; number < NSIG; number++) {
    signal(number, SIG_DFL);
  }
}

static _Noreturn void become(const struct host *host, const struct command *command, const int streams[3]) {
  if (!namespaces_enter(host) || chdir(command->folder)) {
    fail("%s cannot enter its namespaces and %s (%s)", host->name, command->folder, strerror(errno));
  }
  if (personality(ADDR_NO_RANDOMIZE) < 0) {
    fail("this machine does not allow fixed addresses (personality)");
  }
  for (int stream = 0; stream <= STDERR_FILENO; stream++) {
    dup2(streams[stream], stream);
  }
  close_inherited();
  reset_signals();
  setsid();
  raise(SIGSTOP);
  environ = command->environment;
  if (filter_install()) {
    execvp(command->words[0], command->words);
  }
  fprintf(stderr, "%s: %s\n", command->words[0], strerror(errno));
  _exit(STATUS_NOT_FOUND);
}

/* Returns the program's end, and stores the scheduler's. */
static int open_pipe(int *own, bool is_input) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC)) {
    fail("the scheduler cannot create a pipe (%s)", strerror(errno));
  }
  *own = ends[is_input];
  fcntl(*own, F_SETFL, O_NONBLOCK);
  return ends[!is_input];
}

/* The log is a file that stays empty, because the lab gets what is written there. */
static void open_streams(struct program *program, int streams[3]) {
  program->log = memfd_create("log", MFD_CLOEXEC);
  if (fcntl(program->log, F_SETFL, O_APPEND) || fstat(program->log, &program->log_status)) {
    fail("the scheduler cannot create a log (%s)", strerror(errno));
  }
  streams[STDIN_FILENO] = open_pipe(&program->input, true);
  streams[STDOUT_FILENO] = program->host->is_node ? dup(program->log) : open_pipe(&program->output, false);
  streams[STDERR_FILENO] = program->log;
}

static void attach(pid_t id) {
  int status = 0;
  if (id < 0 || waitpid(id, &status, WUNTRACED) < 0 || !WIFSTOPPED(status)) {
    fail("the scheduler could not start a process");
  }
  if (ptrace(PTRACE_SEIZE, id, 0, TRACE_OPTIONS)) {
    fail("tracing a process (ptrace) is not allowed");
  }
}

void programs_start(int number, struct host *host, const struct command *command) {
  struct program *program = allocate(sizeof *program);
  *program = (struct program){.number = number, .host = host, .input = -1, .output = -1, .log = -1};
  program->random = random_between(0, INT64_MAX);
  TAILQ_INSERT_TAIL(&all_programs, program, link);
  int streams[] = {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO};
  if (command->is_of_lab) {
    open_streams(program, streams);
  }
  pid_t id = fork();
  if (id == 0) {
    become(host, command, streams);
  }
  if (command->is_of_lab) {
    close(streams[STDIN_FILENO]);
    close(streams[STDOUT_FILENO]);
  }
  attach(id);
  struct thread *first = threads_add(id, threads_add_process(id, program));
  kill(id, SIGCONT);
  first->due = tick_after(now + random_between(START_TIME_MIN, START_TIME_MAX));
}

static void send_input(struct program *program) {
  ssize_t count = program->unsent_size ? write(program->input, program->unsent, program->unsent_size) : 0;
  if (count > 0) {
    program->unsent_size -= count;
    memmove(program->unsent, program->unsent + count, program->unsent_size);
  }
  waits_stir(program->host);
}

void programs_feed(struct program *program, const char *bytes, size_t size) {
  program->unsent = reallocate(program->unsent, program->unsent_size + size);
  memcpy(program->unsent + program->unsent_size, bytes, size);
  program->unsent_size += size;
  send_input(program);
}

static void report_output(struct program *program) {
  static char bytes[1 << 16];
  for (ssize_t count = sizeof bytes; program->output >= 0 && count == sizeof bytes;) {
    count = read(program->output, bytes, sizeof bytes);
    if (count > 0) {
      observer->printed(program, bytes, count);
    }
  }
}

/* Takes a write to the program's log. */
long programs_log(const struct thread *thread, const struct transfer *transfer) {
  static char bytes[1 << 16];
  for (size_t offset = 0; offset < transfer->size; offset += sizeof bytes) {
    size_t size = MIN(sizeof bytes, transfer->size - offset);
    if (!transfers_load(thread, transfer, offset, bytes, size)) {
      return offset > 0 ? (long)offset : -EFAULT;
    }
    observer->logged(thread->process->program, bytes, size);
  }
  return transfer->size;
}

/* SIGQUIT asks for the stacks of the threads. A process without a handler would dump its core. */
static bool takes(const struct thread *thread, int signal) {
  char status[STATUS_SIZE];
  return signal != SIGQUIT || (proc_field(proc_read(thread->id, "status", status, sizeof status), "\nSigCgt:", 16, 0) >> (signal - 1) & 1);
}

/* Sends a signal to all processes from this depth on. */
void programs_signal(struct program *program, int signal, int least_depth) {
  FOREACH (thread, thread, &all_threads) {
    if (is_in(thread, program) && thread->id == thread->process->id && thread->process->depth >= least_depth && takes(thread, signal)) {
      kill(thread->id, signal);
    }
  }
  program->has_news = true;
  threads_reap_killed(program);
}

void programs_after_turn(struct program *program) {
  if (program->is_doomed && program->process_count > 0) {
    programs_signal(program, SIGKILL, 0);
  }
  report_output(program);
  send_input(program);
}

void programs_sweep(void) {
  FOREACH (program, program, &all_programs) {
    if (program->process_count == 0) {
      last_exit_status = program->exit_status;
      observer->ended(program);
      TAILQ_REMOVE(&all_programs, program, link);
      close(program->input);
      close(program->output);
      close(program->log);
      free(program->unsent);
      free(program);
    }
  }
}

/* Whether the descriptor of the thread's call is that of its program's log. */
bool programs_is_log(const struct thread *thread) {
  const struct stat *log = &thread->process->program->log_status;
  return thread->wait.descriptor && thread->wait.status.st_ino == log->st_ino && thread->wait.status.st_dev == log->st_dev;
}
