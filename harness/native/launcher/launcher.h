/* What the files of the launcher share. main.c says what the launcher does, and which file does what. */
#ifndef LAUNCHER_H
#define LAUNCHER_H

#include "../tracing/tracing.h"
#include "skew.h"

#include <sys/select.h>

/* Older kernel headers lack these numbers. They are the same on x86-64 and arm64. */
#define CALL_EPOLL_PWAIT2 441
#define CALL_FUTEX_WAITV 449
#define CALL_FUTEX_WAIT 455
#define OPERATION_LOCK_PI2 13

/* Flags of io_uring_enter. Older kernel headers lack some of them. */
#define ENTER_EXTENDED_ARGUMENT (1U << 3)
#define ENTER_REGISTERED_RING (1U << 4)
#define ENTER_ABSOLUTE_TIMER (1U << 5)
#define ENTER_REGISTERED_ARGUMENT (1U << 6)

/* The extended argument of io_uring_enter. */
struct ring_wait {
  uint64_t other_fields[2];
  uint64_t timeout_address;
};

/* The jobs that the command line can ask for, as bits. */
enum job {
  CLOCKS = 1,
  SYNCS = 2,
  FILES = 4,
  FAST = 8
};

struct process {
  LIST_ENTRY(process) link;
  pid_t id;
  int thread_count;
  /* The open file /proc/ID/mem, or -1. It keeps working if the process changes its user or forbids access later. */
  int memory;
  /* The address of the stub's data, or 0 if the process has no stub that the tracer can reach. */
  uint64_t stub_data;
  /* Whether the process has inherited a stub that the tracer cannot reach. */
  bool is_out_of_reach;
  struct read_counts counted;
  struct ring *rings;
  struct timer *timers;
};

/* What the tracer must undo when the current call returns (edits.c). */
struct edits {
  bool has_argument;
  int argument;
  uint64_t argument_value;
  size_t stack_used;
  struct memory_edit *memory;
};

enum wait_state {
  NOT_FOLLOWED,
  /* The thread is about to repeat its call. */
  REWOUND,
  REPEATING,
  /* The call would also fail with EINTR without a tracer. */
  RIGHTLY_INTERRUPTED
};

/* A wait that only tracing has interrupted (waits.c). */
struct repeated_wait {
  enum wait_state state;
  int64_t end;
  bool is_end_unknown;
  long timeout_result;
  /* The ignored signals that have interrupted the wait, as a mask. */
  uint64_t signals_seen;
  /* The registers with which the call fails, and those with which it starts again. */
  struct user_regs_struct interrupted;
  struct user_regs_struct rewound;
  bool has_saved_mask;
  uint64_t saved_mask;
};

enum timed_state {
  NOT_TIMED,
  TIMED_WAITING,
  TIMED_INTERRUPTED,
  TIMED_REWOUND
};

/* A wait that must follow a change of speed (retiming.c). */
struct timed_wait {
  enum timed_state state;
  /* The end of a relative timeout, on the program's monotonic clock. */
  int64_t end;
  /* Tells the repeated call from a call of a signal handler. */
  uint64_t stack;
  struct user_regs_struct start;
  /* The three sets of a select, which the kernel clears at a timeout. */
  fd_set sets[3];
  bool has_sets;
};

/* Since when a thread has been asleep (sleeps.c). */
struct sleep {
  bool is_watched;
  long number;
  int64_t since;
};

struct thread {
  LIST_ENTRY(thread) link;
  pid_t id;
  struct process *process;
  /* The registers at the current stop, once machine_load has read them. */
  struct user_regs_struct registers;
  /* Whether the next CALL_STOP is the end of a call, and not a start. */
  bool is_in_call;
  void (*on_return)(struct thread *);
  void (*on_alarm)(struct thread *);
  int64_t alarm_time;
  /* When the tracer began to hold the thread before a sync, or 0. */
  int64_t held_since;
  struct edits edits;
  struct repeated_wait wait;
  struct timed_wait timed;
  struct sleep sleep;
  struct ring *registered_rings;
  /* The first argument of a running timer_create, which its result overwrites on arm64. */
  int clock_of_new_timer;
  /* The same for adjtimex. */
  uint64_t address_of_timex;
};

/* calls.c */
enum timeout_form {
  NOT_A_WAIT,
  NO_TIMEOUT,
  IN_MILLISECONDS,
  IN_TIMESPEC,
  IN_RING_WAIT,
  IN_RECEIVE_OPTION,
  IN_SEND_OPTION
};

/* Where a call has its relative timeout, and what the call returns when that has passed. */
struct timeout {
  enum timeout_form form;
  int argument;
  long result;
};

struct call {
  long number;
  enum job job;
  void (*on_start)(struct thread *);
  struct condition conditions[CONDITIONS_MAX];
  struct timeout timeout;
};

bool calls_install_filter(unsigned jobs);
void calls_dispatch(struct thread *thread, unsigned jobs);
const struct timeout *calls_timeout(long number);

/* clocks.c */
struct clock_report {
  int process_count;
  int current_count;
  uint64_t wall_reads;
  uint64_t monotonic_reads;
};

int64_t true_time(int clock);
enum scale clocks_scale(int clock);
bool clocks_are_true(void);
int clocks_nearest(int64_t wrong_time);
int64_t clocks_to_wrong(int clock, int64_t time);
int64_t clocks_to_true(int clock, int64_t wrong_time);
void clocks_adopt(struct process *process, uint64_t stub_data);
void clocks_set_speed(int wanted_speed, struct bend since);
bool clocks_have_speed(void);
int64_t clocks_monotonic(void);
int clocks_speed(void);
void clocks_set(long jump_ms, int rate_percent);
void clocks_give_up(const char *reason);
void clocks_give_up_for_reach(void);
struct clock_report clocks_report(void);

/* control.c */
extern const char *control_folder;
void control_begin(void);
void control_read(void);
long control_first_hanging(void);
void control_read_speed(void);
void control_answer(void);
void control_tell_synced(const char *files);
void control_complain(const char *problem);
void control_refuse_clocks(const char *reason);

/* deadlines.c */
bool deadlines_apply_to(const struct thread *thread);
bool deadlines_convert(const struct thread *thread, uint64_t address, int clock, struct timespec *converted);
void deadlines_futex(struct thread *thread);
void deadlines_futex_lock_pi(struct thread *thread);
void deadlines_futex_wait(struct thread *thread);
void deadlines_futex_waitv(struct thread *thread);
void deadlines_nanosleep(struct thread *thread);
void deadlines_message_queue(struct thread *thread);
void deadlines_timerfd(struct thread *thread);
void deadlines_timer_create(struct thread *thread);
void deadlines_timer_settime(struct thread *thread);
void deadlines_timer_delete(struct thread *thread);
void deadlines_forget(struct process *process);
/* Stands for a clock that a call does not name. */
#define UNKNOWN_CLOCK INT_MIN

/* edits.c */
uint64_t edits_push(struct thread *thread, const void *bytes, size_t size);
void edits_set_argument(struct thread *thread, int argument, uint64_t value);
void edits_point_argument(struct thread *thread, int argument, const void *bytes, size_t size);
void edits_overwrite(struct thread *thread, uint64_t address, const void *bytes, size_t size);
bool edits_cover(const struct thread *thread, uint64_t address);
void edits_undo(struct thread *thread);
void edits_forget(struct thread *thread);

/* files.c */
void files_write_at_position(struct thread *thread);
void files_write_at_offset(struct thread *thread);
void files_write_with_flags(struct thread *thread);
void files_truncate(struct thread *thread);
void files_sync(struct thread *thread);
void files_map(struct thread *thread);
void files_change_name(struct thread *thread);
void files_lose_track(struct thread *thread);

/* haste.c */
void haste_shorten(struct timespec *interval);
void haste_poll(struct thread *thread);
void haste_epoll(struct thread *thread);
void haste_third(struct thread *thread);
void haste_fourth(struct thread *thread);
void haste_socket_option(struct thread *thread);
void haste_timer(struct thread *thread);
void haste_interval_timer(struct thread *thread);
void haste_select(struct thread *thread);
void haste_ppoll(struct thread *thread);
void haste_sleep(struct thread *thread);

/* main.c */
extern pid_t program_id;

/* ntp.c */
void ntp_read(struct thread *thread);

/* retiming.c */
bool retiming_is_repetition(const struct thread *thread);
bool retiming_follow(struct thread *thread);
int64_t retiming_time_left(struct thread *thread, int64_t timeout);
void retiming_skip(struct thread *thread);
void retiming_interrupt_all(void);
bool retiming_rewind(struct thread *thread);

/* rings.c */
void rings_setup(struct thread *thread);
void rings_map(struct thread *thread);
void rings_register(struct thread *thread);
void rings_resize(struct thread *thread);
void rings_enter(struct thread *thread);
void rings_inherit(struct process *child, const struct process *parent);
void rings_forget(struct process *process);

/* sleeps.c */
void sleeps_sample(int64_t now);
int64_t sleeps_start(const struct thread *thread);

/* syncs.c */
extern long syncs_slowed;
extern long syncs_failed;
extern long syncs_hung;
void syncs_set(long delay_ms, bool fail_all, long hang_from);
void syncs_fail_next(bool fails);
void syncs_start(struct thread *thread);

/* threads.c */
LIST_HEAD(process_list, process);
LIST_HEAD(thread_list, thread);
extern struct process_list all_processes;
extern struct thread_list all_threads;
void *allocate(size_t size);
struct thread *threads_find(pid_t id);
struct thread *threads_add(pid_t id);
void threads_note_fork(const struct thread *forker, pid_t child);
struct thread *threads_take_forker(pid_t child);
void threads_forget(pid_t id);
void threads_set_alarm(struct thread *thread, int64_t time, void (*on_alarm)(struct thread *));
int64_t threads_ring_alarms(int64_t now);
void threads_resume(struct thread *thread, int signal);

/* tracer.c */
void tracer_run(unsigned jobs);

/* undumpable.c */
bool undumpable_open(struct thread *thread, struct layout *layout);

/* vdso.c */
uint64_t vdso_find_stub(const struct process *process, const struct layout *layout);
const char *vdso_install_stub(const struct process *process, const struct layout *layout);

/* waits.c */
void waits_see_signal(struct thread *thread, int signal);
void waits_see_child_end(const struct thread *forker);
void waits_see_trap(struct thread *thread);
void waits_see_pause(struct thread *thread);
void waits_see_call_start(struct thread *thread);
void waits_see_call_end(struct thread *thread);

#endif
