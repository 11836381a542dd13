/* Traced programs and their threads: how they start, wait, read the time, get signals, and end. */
#ifndef THREADS_H
#define THREADS_H

#include "../base/base.h"

#include <poll.h>
#include <sys/uio.h>

#define ARGUMENT_COUNT 6

/* The sizes that the kernel's pages may have. */
#define SMALLEST_PAGE 4096L
#if defined(__x86_64__)
#define LARGEST_PAGE SMALLEST_PAGE
#else
#define LARGEST_PAGE 65536L

/* The old calls that arm64 lacks. Their numbers are negative, so no thread stops at them. */
/* clang-format off */
enum {
  SYS_alarm = INT_MIN, SYS_creat, SYS_epoll_wait, SYS_futimesat, SYS_link, SYS_lstat, SYS_mkdir, SYS_open, SYS_pause, SYS_poll, SYS_rename,
  SYS_rmdir, SYS_select, SYS_signalfd, SYS_stat, SYS_symlink, SYS_time, SYS_unlink, SYS_utime, SYS_utimes
};
/* clang-format on */
#endif

/* A handler returns the result of its system call, or one of these. */
#define PASS LONG_MIN /* The kernel runs the call, which will not block. */
#define BLOCKED (LONG_MIN + 1) /* The thread waits. The handler runs again, from its start, when the thread wakes. */

/* The kernel's own result for a call that a signal interrupts. The handler's SA_RESTART decides what the program sees. */
#define ERESTARTSYS 512

/* A time on one of a host's clocks. */
struct deadline {
  int64_t time;
  bool is_wall;
};

#define NO_DEADLINE ((struct deadline){.time = NEVER})

struct clock {
  /* At the virtual time 'since', the monotonic clock showed 'shown'. */
  int64_t since;
  int64_t shown;
  int rate_percent;
  /* Only the wall clock has these two offsets. */
  int64_t jump;
  int64_t correction;
  /* No later reading of the monotonic clock is lower. The second is for the wall clock, without its offset. */
  int64_t floor;
  int64_t wall_floor;
  int64_t wall_reads;
  int64_t monotonic_reads;
};

/* A command that the lab has started, with all its processes. */
struct program {
  TAILQ_ENTRY(program) link;
  int number;
  struct host *host;
  uint64_t random;
  int process_count;
  int exit_status;
  bool is_paused;
  /* Whether all its processes must be killed after this turn. */
  bool is_doomed;
  /* Whether it got a signal, or one of its processes ended. */
  bool has_news;
  /* Its pipes to the lab, or -1. */
  int input;
  int output;
  char *unsent;
  size_t unsent_size;
  int log;
  struct stat log_status;
};

/* Readings of a clock with no other call between them, each with the same stack pointer as the last but one (calibrations.c). */
struct reading_loop {
  uint64_t stack_pointers[2];
  uint32_t length;
  uint32_t next_search;
  bool is_searched;
};

/* How often a search has found nothing in the loops at this stack pointer. */
struct loop_site {
  uint64_t stack_pointer;
  int failures;
};

#define LOOP_SITE_COUNT 61

/* The memory that a process shares with the scheduler. */
struct shared_page {
  /* The last readings. They go on within a turn, while the virtual time stands still. */
  int64_t monotonic;
  int64_t wall;
  int64_t wall_offset;
  /* The time that work on files has taken since the last reading. */
  int64_t file_time;
  /* In this turn. */
  uint32_t read_count;
  uint32_t wall_read_count;
  /* Whether this turn has one more reading than usual, which takes no time. */
  bool has_spare_reading;
  /* What each reading of this turn takes in addition. */
  int64_t slowness;
  struct reading_loop loop;
  /* A hash table, in which a site replaces any other. */
  struct loop_site sites[LOOP_SITE_COUNT];
  int process_count;
  /* The page's address in the processes. */
  uint64_t address;
  /* Arguments of the calls that the scheduler makes in a process. */
  int descriptors[2];
  struct timespec no_time;
};

struct process {
  pid_t id;
  int memory;
  int thread_count;
  /* Its pidfd. */
  int handle;
  struct program *program;
  /* The number of forks between the program's first process and this one. */
  int depth;
  struct shared_page *page;
  /* The thread that waits in vfork until this process calls exec, or 0. */
  pid_t vforker;
  int64_t processor_time;
  /* On its host's monotonic clock. */
  int64_t start_time;
  /* When one of its calls last moved data, in virtual time. */
  int64_t data_time;
  struct timer *alarm;
};

/* What a system call keeps while it blocks. */
struct wait {
  bool is_repeat;
  /* Whether the call has not begun, because the disk hangs. */
  bool is_hanging;
  struct deadline deadline;
  /* The scheduler's copy of the call's descriptor, or 0. */
  int descriptor;
  struct stat status;
  struct pollfd *watched;
  size_t watched_count;
  bool wants_news;
  /* The address of the signal mask that holds during the call, or 0. */
  uint64_t signal_mask;
  bool is_signalled;
  uint64_t futex;
  uint32_t futex_value;
  uint32_t futex_bits;
  bool is_futex_shared;
  uint64_t ticket;
  /* The handler's own count, for example of the bytes that it has written. */
  long progress;
  /* Of a call that has run, and still waits. */
  long result;
  /* The last steps that a sync saves. */
  int64_t synced_data;
  int64_t synced_journal;
};

enum stop {
  OUTSIDE_CALL,
  AT_CALL_START,
  AT_CALL_END
};

struct thread {
  TAILQ_ENTRY(thread) link;
  /* When it gets its next turn, in virtual time. */
  int64_t due;
  /* It gets no turn before this time, even if it is due (holds.c). */
  int64_t held_until;
  /* Null once the thread has ended. */
  struct process *process;
  pid_t id;
  /* Its ID in its own namespace, or 0 if nobody has asked yet. */
  pid_t seen_id;
  enum stop stop;
  /* Whether it must not run even for a signal. */
  bool is_held;
  /* How many turns in a row it has ended without waiting for anything. */
  int busy_turns;
  /* When it last waited, or did more in a turn than read clocks. */
  int64_t spin_start;
  int call_count;
  /* Polls in this turn since the last call that moved data. */
  int poll_count;
  /* How often calibrations.c has read its name, and what it has found. */
  int name_looks;
  bool is_dotnet_finalizer;
  struct wait wait;
  struct user_regs_struct registers;
};

/* The buffers of a call that reads or writes. */
struct transfer {
  struct iovec *parts;
  size_t part_count;
  size_t size;
  int flags;
  /* Where the other side's address is, and where its size is. */
  uint64_t name;
  uint64_t name_size_at;
  uint32_t name_size;
  /* Where its msghdr is, or 0. */
  uint64_t header;
};

/* What a program holds in place of a socket or a timer (tokens.c). */
struct token {
  TAILQ_ENTRY(token) link;
  LIST_ENTRY(token) bucket;
  const struct token_kind *kind;
  struct host *host;
  uint32_t number;
  ino_t inode;
  /* The scheduler's end, or 0. */
  int end;
  bool is_choked;
  bool has_ended;
  bool has_hung_up;
  /* An event that poll must report, although the pair cannot show it; or 0. */
  short correction;
};

struct token_kind {
  long (*read)(struct thread *, struct token *, const struct transfer *);
  long (*write)(struct thread *, struct token *, const struct transfer *);
  /* Frees it. */
  void (*close)(struct token *);
};

typedef long handler(struct thread *thread);

static inline long call_of(const struct thread *thread) {
  return machine_call(&thread->registers);
}

static inline uint64_t argument(const struct thread *thread, int index) {
  return machine_argument(&thread->registers, index);
}

static inline struct host *host_of(const struct thread *thread) {
  return thread->process->program->host;
}

/* These copy one variable from and to the memory of a thread. */
#define LOAD(thread, address, variable) memory_read((thread)->process->memory, address, &(variable), sizeof(variable))
#define STORE(thread, address, variable) memory_write((thread)->process->memory, address, &(variable), sizeof(variable))

/* breakpoints.c */
enum caught_call {
  CATCH_SEND = 1,
  CATCH_CHANGE = 2,
  CATCH_READ = 4,
  /* A look at a file that a node has changed before. */
  CATCH_LOAD = 8,
  /* Like CATCH_READ, but only of what the link took at the breakpoint's very time. */
  CATCH_MESSAGE = 16
};

struct breakpoint {
  const struct host *host;
  /* Any of enum caught_call. */
  int calls;
  /* Null for any other node, or even for any other host. */
  const struct host *peer;
  bool takes_clients;
  int64_t from;
  /* The first change of a file that counts, or how many datagrams do not count. */
  int64_t number;
  /* The least depth of the processes that get the signal. */
  int depth;
  bool is_for_debugger;
};

struct catch {
  pid_t thread;
  bool is_datagram;
};

void breakpoints_set(struct breakpoint breakpoint);
bool breakpoints_wants(const struct thread *thread, enum caught_call call);
bool breakpoints_catch_send(struct thread *thread, const struct host *peer);
bool breakpoints_catch_change(struct thread *thread, int64_t number);
void breakpoints_see_read(struct thread *thread, const struct host *peer, int64_t carried, bool is_datagram);
void breakpoints_see_load(struct thread *thread);
const struct catch *breakpoints_take(const struct thread *thread);
long breakpoints_hold(struct thread *thread);

/* calibrations.c. The stub asks for a search by reading a clock that Linux lacks. */
#define SEARCH_CLOCK 0x5ea4c4
#define FIRST_SEARCH 4
/* A search costs as much as a thousand readings, so it gives up on a site. */
#define SITE_FAILURES_MAX 16
int64_t calibrations_slowness(struct thread *thread);
void calibrations_search(struct thread *thread);
void calibrations_see_reading(struct thread *thread);
bool calibrations_is_request(const struct thread *thread);

/* Returns whether calibrations_search must run before this reading. */
static inline __attribute__((always_inline, no_sanitize_undefined)) bool count_reading(volatile struct shared_page *page, uint64_t stack) {
  volatile struct reading_loop *loop = &page->loop;
  if (stack != loop->stack_pointers[1]) {
    loop->length = 0;
    loop->next_search = FIRST_SEARCH;
    loop->is_searched = false;
  } else {
    loop->length++;
  }
  loop->stack_pointers[1] = loop->stack_pointers[0];
  loop->stack_pointers[0] = stack;
  volatile struct loop_site *site = &page->sites[stack % LOOP_SITE_COUNT];
  return loop->length == loop->next_search && (site->stack_pointer != stack || site->failures < SITE_FAILURES_MAX);
}

/* clocks.c */
struct clock *clock_of(const struct host *host);
int64_t clocks_read(const struct host *host, bool is_wall);
int64_t clocks_due(const struct host *host, struct deadline deadline);
struct deadline clocks_after(const struct thread *thread, int64_t span);
int64_t clocks_left(const struct host *host, struct deadline deadline);
void clocks_set(struct host *host, int64_t jump, int rate_percent);
void clocks_begin_turn(struct thread *thread);
void clocks_end_turn(struct process *process);
void clocks_see_call(struct thread *thread, bool is_on_files);
int64_t clocks_peek_wall(const struct thread *thread);
handler clocks_gettime, clocks_gettimeofday, clocks_time, clocks_adjtimex, clocks_getrusage, clocks_times;

static inline __attribute__((always_inline)) bool is_wall_clock(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

static inline __attribute__((always_inline)) bool is_processor_clock(int clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

/*
 * A reading takes a nanosecond, so that a line in a log shifts no timer. But the wall clock moves by a microsecond, because its seconds
 * are often kept in a float, which cannot show less.
 */
static inline __attribute__((always_inline, no_sanitize_undefined)) int64_t read_page(volatile struct shared_page *page, bool is_wall) {
  page->read_count++;
  page->monotonic += 1 + page->file_time + page->slowness;
  page->file_time = 0;
  if (!is_wall) {
    return page->monotonic;
  }
  page->wall_read_count++;
  page->wall = MAX(page->wall + MICROSECOND, page->monotonic + page->wall_offset);
  return page->wall;
}

/* Returns what a clock shows, without the time of a reading. */
static inline __attribute__((always_inline, no_sanitize_undefined)) int64_t peek_page(volatile struct shared_page *page, bool is_wall) {
  return is_wall ? MAX(page->wall, page->monotonic + page->wall_offset) : page->monotonic;
}

/* countdowns.c */
struct countdown {
  struct deadline deadline;
  int64_t interval;
};

int64_t countdown_expire(struct countdown *countdown, const struct host *host);
int64_t countdown_left(const struct countdown *countdown, const struct host *host);
struct itimerspec countdown_describe(const struct countdown *countdown, const struct host *host);
long countdown_set(struct countdown *countdown, const struct thread *thread, int64_t first, int64_t interval);
long countdown_set_spec(struct countdown *countdown, const struct thread *thread, struct itimerspec wanted, bool is_absolute, bool is_wall);

/* entropy.c */
long entropy_fill(struct thread *thread, uint64_t address, size_t size);
long entropy_read_file(struct thread *thread, const struct transfer *transfer);
handler entropy_getrandom, entropy_map_code;

/* exec.c */
void exec_prepare(struct thread *thread);
void exec_release(struct process *process);

/* futexes.c */
handler futexes_call;
void futexes_see_end(const struct process *process);

/* holds.c */
bool holds_catch(struct thread *thread);
bool holds_catch_waker(struct thread *thread);
void holds_set(struct host *host, int64_t longest);

/* injection.c */
long injection_call(struct thread *thread, long call, const uint64_t arguments[ARGUMENT_COUNT]);
long injection_change(struct thread *thread, int index, uint64_t value);
long injection_pass(struct thread *thread);
#define INJECT(thread, call, ...) injection_call(thread, call, (uint64_t[ARGUMENT_COUNT]){__VA_ARGS__})

/* interrupts.c */
bool interrupts_is_pending(struct thread *thread);
handler interrupts_send, interrupts_suspend, interrupts_await;

/* namespaces.c */
void namespaces_create(void);
bool namespaces_enter(const struct host *host);
int namespaces_open_root(const struct host *host);
pid_t namespaces_outer_id(const struct process *process);
bool namespaces_is_traced(const struct process *process);

/* polls.c */
handler polls_epoll, polls_poll, polls_select;

/* posix_timers.c */
int64_t posix_timers_fire(void);
void posix_timers_forget(const struct process *process);
handler posix_timers_create, posix_timers_delete, posix_timers_settime, posix_timers_gettime, posix_timers_getoverrun;

/* processors.c */
void processors_claim(void);
handler processors_get_affinity, processors_get_current;

/* programs.c */
struct command {
  /* False to keep the scheduler's input and output. */
  bool is_of_lab;
  const char *folder;
  char **environment;
  char **words;
};

/* Is told what programs do. */
struct program_observer {
  void (*printed)(const struct program *, const char *bytes, size_t size);
  void (*logged)(const struct program *, const char *bytes, size_t size);
  void (*ended)(const struct program *);
};

TAILQ_HEAD(program_list, program);
extern struct program_list all_programs;
extern int last_exit_status;
void programs_begin(const struct program_observer *observer);
void programs_start(int number, struct host *host, const struct command *command);
long programs_log(const struct thread *thread, const struct transfer *transfer);
void programs_feed(struct program *program, const char *bytes, size_t size);
void programs_signal(struct program *program, int signal, int least_depth);
void programs_after_turn(struct program *program);
void programs_sweep(void);
bool programs_is_log(const struct thread *thread);

/* stub.c. The checks of a sanitizer would call its library. */
#define IN_STUB __attribute__((section("stub"), noinline, used, no_sanitize_undefined))
extern char __start_stub[];
extern char __stop_stub[];
long stub_clock_gettime(int clock, struct timespec *time);
long stub_gettimeofday(struct timeval *time, struct timezone *zone);
long stub_time(long *seconds);
long stub_getcpu(unsigned *processor, unsigned *node);
unsigned stub_random_word(void);
uint64_t stub_address(const struct process *process, uintptr_t function);

/* threads.c */
TAILQ_HEAD(thread_list, thread);
extern struct thread_list all_threads;
struct process *threads_add_process(pid_t id, struct program *program);
struct thread *threads_add(pid_t id, struct process *process);
struct thread *threads_find(pid_t id);
struct thread *threads_find_seen(const struct thread *asker, pid_t id);
void threads_see_birth(struct thread *parent, bool is_vfork);
void threads_see_exec(struct thread *thread);
int threads_await(struct thread *thread, bool may_end_others);
void threads_reap_killed(const struct program *program);
void threads_sweep(void);
_Noreturn void threads_refuse(const struct thread *thread, const char *what);
handler threads_exit, threads_wait4, threads_waitid;

static inline bool is_in(const struct thread *thread, const struct program *program) {
  return thread->process && thread->process->program == program;
}

/* timers.c */
int64_t timers_fire(void);
void timers_forget(struct process *process);
handler timers_create, timers_settime, timers_gettime, timers_alarm, timers_setitimer, timers_getitimer;

/* tokens.c */
void tokens_init(struct token *token, const struct token_kind *kind, struct host *host);
long tokens_open(struct thread *thread, struct token *token, int flags);
void tokens_renew(struct thread *thread, struct token *token);
struct token *tokens_find(struct thread *thread);
void tokens_show_input(struct token *token);
void tokens_take_input(struct thread *thread, struct token *token, bool is_more_left);
void tokens_show_end(struct token *token);
void tokens_hang_up(struct token *token);
void tokens_correct(struct token *token, short event);
bool tokens_have_corrections(void);
short tokens_correction_of(int copy);
void tokens_choke(struct thread *thread, struct token *token);
void tokens_unchoke(struct token *token);
void tokens_break(struct token *token);
void tokens_reap_closed(void);

/* transfers.c */
bool transfers_load(const struct thread *thread, const struct transfer *transfer, size_t offset, void *bytes, size_t size);
bool transfers_store(const struct thread *thread, const struct transfer *transfer, size_t offset, void *bytes, size_t size);
long transfers_await_kernel(struct thread *thread, short events, int flags);
/* The offset is -1 for the file's position. */
typedef long file_writer(struct thread *thread, off_t offset, size_t size);
long transfers_write(struct thread *thread, file_writer *write_file);
handler transfers_read;

/* waits.c */
int waits_borrow(const struct thread *thread, int descriptor);
bool waits_take_descriptor(struct thread *thread, int index);
bool waits_may_block(const struct thread *thread, int flags);
void waits_watch(struct thread *thread, int copy, short events);
bool waits_is_ready(struct thread *thread);
void waits_limit(struct thread *thread, int64_t span);
long waits_limit_at(struct thread *thread, uint64_t address, bool is_absolute, bool is_wall);
long waits_block(struct thread *thread, long at_deadline, long at_signal);
long waits_for_descriptor(struct thread *thread, short events, int flags);
void waits_unwatch(struct thread *thread);
void waits_forget(struct thread *thread);
void waits_stir(const struct host *host);
bool waits_is_any_host_stirred(void);
void waits_wake_watchers(void);
void waits_pause_busy(struct thread *thread);
bool waits_is_stuck(struct thread *thread);
handler waits_sleep, waits_yield;

/* watchdog.c */
void watchdog_start(bool watches_lab);
void watchdog_watch(const struct thread *thread);

/* x86_64.c or arm64.c */
long stub_call_kernel(long call, long first, void *second);
struct shared_page *stub_find_page(void);
void machine_replace_function(struct thread *thread, uint64_t address, uint64_t target);
void machine_replace_call(struct thread *thread, long call);
uint64_t machine_stack(const struct thread *thread);
bool machine_move_behind_call(struct thread *thread, const void *code, size_t size, uint64_t address);
void machine_trap_counter(void);
void machine_see_exec(struct thread *thread);
bool machine_emulate_counter(struct thread *thread);

#endif
