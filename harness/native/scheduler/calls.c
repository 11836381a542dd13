/*
 * The table of the system calls at which a thread stops. Any other call goes to the kernel unseen; if it blocks there, watchdog.c names it.
 * All rows of one call have the same handler.
 */
#include "scheduler.h"

#include <linux/sockios.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>

/* Older kernel headers lack these numbers. */
#define CALL_EPOLL_PWAIT2 441
#define CALL_FUTEX_WAITV 449

#define OPEN_CHANGES (O_CREAT | O_TRUNC | (O_TMPFILE & ~O_DIRECTORY))
#define OPEN_NEVER_WAITS (O_NONBLOCK | O_DIRECTORY | O_PATH | O_RDWR)

#define IS(index, wanted) EQUALS(index, UINT32_MAX, wanted)

struct call {
  long number;
  handler *handle;
  struct condition conditions[CONDITIONS_MAX];
  /* For a call without a handler. */
  long result;
  const char *unsupported;
  /* For a call that has no descriptor to show it. */
  bool is_on_files;
};

static long map_file(struct thread *thread) {
  return argument(thread, 3) & MAP_SHARED ? writes_map(thread) : entropy_map_code(thread);
}

static long read_from_any(struct thread *thread) {
  long result = reads_file(thread);
  if (result == PASS) {
    return transfers_read(thread);
  }
  thread->call_count--;
  return result;
}

static long write_to_any(struct thread *thread) {
  return transfers_write(thread, writes_plain);
}

static long send_file(struct thread *thread) {
  bool is_to_file = waits_take_descriptor(thread, 0) && S_ISREG(thread->wait.status.st_mode);
  return is_to_file ? writes_copy(thread) : streams_sendfile(thread);
}

/* clang-format off */
static const struct call calls[] = {
  /* Waiting */
  {SYS_futex,             .handle = futexes_call},
  {SYS_nanosleep,         .handle = waits_sleep},
  {SYS_clock_nanosleep,   .handle = waits_sleep},
  {SYS_sched_yield,       .handle = waits_yield},
  {SYS_epoll_wait,        .handle = polls_epoll,        .conditions = {EXCEEDS(3, 0)}},
  {SYS_epoll_pwait,       .handle = polls_epoll,        .conditions = {EXCEEDS(3, 0)}},
  {CALL_EPOLL_PWAIT2,     .handle = polls_epoll},
  {SYS_poll,              .handle = polls_poll},
  {SYS_ppoll,             .handle = polls_poll},
  {SYS_select,            .handle = polls_select},
  {SYS_pselect6,          .handle = polls_select},

  /* Reads and writes */
  {SYS_read,              .handle = read_from_any},
  {SYS_readv,             .handle = read_from_any},
  {SYS_recvfrom,          .handle = transfers_read},
  {SYS_recvmsg,           .handle = transfers_read},
  {SYS_recvmmsg,          .handle = transfers_read},
  {SYS_write,             .handle = write_to_any},
  {SYS_writev,            .handle = write_to_any},
  {SYS_pwrite64,          .handle = write_to_any},
  {SYS_pwritev,           .handle = write_to_any},
  {SYS_pwritev2,          .handle = writes_with_flags},
  {SYS_sendto,            .handle = write_to_any},
  {SYS_sendmsg,           .handle = write_to_any},
  {SYS_sendmmsg,          .handle = write_to_any},

  /* Sockets */
  {SYS_socket,            .handle = sockets_create,     .conditions = {IS(0, AF_INET)}},
  {SYS_socket,            .handle = sockets_create,     .conditions = {IS(0, AF_INET6)}},
  {SYS_bind,              .handle = sockets_bind},
  {SYS_listen,            .handle = sockets_listen},
  {SYS_accept,            .handle = sockets_accept},
  {SYS_accept4,           .handle = sockets_accept},
  {SYS_connect,           .handle = sockets_connect},
  {SYS_shutdown,          .handle = sockets_shutdown},
  {SYS_getsockname,       .handle = sockets_name},
  {SYS_getpeername,       .handle = sockets_name},
  {SYS_sendfile,          .handle = send_file},
  {SYS_setsockopt,        .handle = options_set},
  {SYS_getsockopt,        .handle = options_get},
  {SYS_ioctl,             .handle = options_control,    .conditions = {IS(1, SIOCINQ)}},
  {SYS_ioctl,             .handle = options_control,    .conditions = {IS(1, SIOCOUTQ)}},
  {SYS_ioctl,             .handle = options_control,    .conditions = {EQUALS(1, ~0xffU, SOCK_IOC_TYPE << 8)}},

  /* Files */
  {SYS_fsync,             .handle = syncs_file},
  {SYS_fdatasync,         .handle = syncs_file},
  {SYS_sync,              .handle = syncs_all},
  {SYS_syncfs,            .handle = syncs_all},
  {SYS_msync,             .handle = syncs_mapping,       .conditions = {HAS(2, MS_SYNC)}},
  {SYS_ftruncate,         .handle = writes_truncate},
  {SYS_fallocate,         .handle = writes_allocate},
  {SYS_copy_file_range,   .handle = writes_copy},
  {SYS_io_submit,         .handle = writes_submit},
  {SYS_mmap,              .handle = map_file,            .conditions = {HAS(2, PROT_WRITE), EQUALS(3, MAP_SHARED | MAP_ANONYMOUS, MAP_SHARED)}},
  {SYS_mmap,              .handle = map_file,            .conditions = {HAS(2, PROT_EXEC), EQUALS(3, MAP_SHARED | MAP_ANONYMOUS, 0)}},
  {SYS_flock,             .handle = locks_flock,         .conditions = {EQUALS(1, LOCK_NB | LOCK_UN, 0)}},
  {SYS_fcntl,             .handle = locks_range,         .conditions = {IS(1, F_SETLKW)}},
  {SYS_fcntl,             .handle = locks_range,         .conditions = {IS(1, F_OFD_SETLKW)}},

  /* Paths */
  {SYS_open,              .handle = opens_call,          .is_on_files = true, .conditions = {HAS(1, OPEN_CHANGES)}},
  {SYS_open,              .handle = opens_call,          .is_on_files = true, .conditions = {EQUALS(1, OPEN_NEVER_WAITS, 0)}},
  {SYS_openat,            .handle = opens_call,          .is_on_files = true, .conditions = {HAS(2, OPEN_CHANGES)}},
  {SYS_openat,            .handle = opens_call,          .is_on_files = true, .conditions = {EQUALS(2, OPEN_NEVER_WAITS, 0)}},
  {SYS_creat,             .handle = opens_call,          .is_on_files = true},
  {SYS_truncate,          .handle = opens_truncate,      .is_on_files = true},
  {SYS_rename,            .handle = folders_rename,      .is_on_files = true},
  {SYS_renameat,          .handle = folders_rename,      .is_on_files = true},
  {SYS_renameat2,         .handle = folders_rename,      .is_on_files = true},
  {SYS_link,              .handle = folders_create,      .is_on_files = true},
  {SYS_linkat,            .handle = folders_create,      .is_on_files = true},
  {SYS_symlink,           .handle = folders_create,      .is_on_files = true},
  {SYS_symlinkat,         .handle = folders_create,      .is_on_files = true},
  {SYS_mkdir,             .handle = folders_create,      .is_on_files = true},
  {SYS_mkdirat,           .handle = folders_create,      .is_on_files = true},
  {SYS_unlink,            .handle = folders_delete,      .is_on_files = true},
  {SYS_unlinkat,          .handle = folders_delete,      .is_on_files = true},
  {SYS_rmdir,             .handle = folders_delete,      .is_on_files = true},
  {SYS_stat,              .handle = stats_get,           .is_on_files = true},
  {SYS_lstat,             .handle = stats_get,           .is_on_files = true},
  {SYS_fstat,             .handle = stats_get,           .is_on_files = true},
  {SYS_newfstatat,        .handle = stats_get,           .is_on_files = true},
  {SYS_statx,             .handle = stats_get_extended,  .is_on_files = true},
  {SYS_utime,             .handle = stats_set_times,     .is_on_files = true},
  {SYS_utimes,            .handle = stats_set_times,     .is_on_files = true},
  {SYS_futimesat,         .handle = stats_set_times,     .is_on_files = true},
  {SYS_utimensat,         .handle = stats_set_times,     .is_on_files = true},

  /* Processes and signals */
  {SYS_exit,              .handle = threads_exit},
  {SYS_exit_group,        .result = PASS},
  {SYS_execve,            .result = PASS},
  {SYS_execveat,          .result = PASS},
  {SYS_wait4,             .handle = threads_wait4},
  {SYS_waitid,            .handle = threads_waitid},
  {SYS_kill,              .handle = interrupts_send},
  {SYS_tkill,             .handle = interrupts_send},
  {SYS_tgkill,            .handle = interrupts_send},
  {SYS_rt_sigqueueinfo,   .handle = interrupts_send},
  {SYS_rt_tgsigqueueinfo, .handle = interrupts_send},
  {SYS_pidfd_send_signal, .handle = interrupts_send},
  {SYS_pause,             .handle = interrupts_suspend},
  {SYS_rt_sigsuspend,     .handle = interrupts_suspend},
  {SYS_rt_sigtimedwait,   .handle = interrupts_await},

  /* Time and chance */
  {SYS_clock_gettime,     .handle = clocks_gettime},
  {SYS_gettimeofday,      .handle = clocks_gettimeofday},
  {SYS_time,              .handle = clocks_time},
  {SYS_adjtimex,          .handle = clocks_adjtimex},
  {SYS_clock_adjtime,     .handle = clocks_adjtimex},
  {SYS_getrusage,         .handle = clocks_getrusage},
  {SYS_times,             .handle = clocks_times},
  {SYS_timerfd_create,    .handle = timers_create},
  {SYS_timerfd_settime,   .handle = timers_settime},
  {SYS_timerfd_gettime,   .handle = timers_gettime},
  {SYS_timer_create,      .handle = posix_timers_create},
  {SYS_timer_delete,      .handle = posix_timers_delete},
  {SYS_timer_settime,     .handle = posix_timers_settime},
  {SYS_timer_gettime,     .handle = posix_timers_gettime},
  {SYS_timer_getoverrun,  .handle = posix_timers_getoverrun},
  {SYS_alarm,             .handle = timers_alarm},
  {SYS_setitimer,         .handle = timers_setitimer},
  {SYS_getitimer,         .handle = timers_getitimer},
  {SYS_getrandom,         .handle = entropy_getrandom},
  {SYS_sched_getaffinity, .handle = processors_get_affinity},
  {SYS_sched_setaffinity, .result = 0},
  {SYS_sysinfo,           .handle = machine_sysinfo},
  {SYS_getcpu,            .handle = processors_get_current},

  /* Programs do without these, as on an older kernel */
  {SYS_io_uring_setup,    .result = -ENOSYS},
  {SYS_rseq,              .result = -ENOSYS},
  {SYS_preadv2,           .result = -ENOSYS},
  {SYS_openat2,           .result = -ENOSYS},
  {CALL_FUTEX_WAITV,      .result = -ENOSYS},
  {SYS_splice,            .result = -EINVAL},

  /* These would use the true time, or wake nobody */
  {SYS_signalfd,          .unsupported = "signalfd"},
  {SYS_signalfd4,         .unsupported = "signalfd"},
  {SYS_mq_timedreceive,   .unsupported = "POSIX message queues"},
  {SYS_semtimedop,        .unsupported = "System V semaphores"},
};
/* clang-format on */

/* Each program installs the filter before its first exec. */
void calls_build_filter(void) {
  for (const struct call *call = calls; call < calls + COUNT_OF(calls); call++) {
    if (call->number >= 0) {
      filter_add(call->number, call->conditions);
    }
  }
}

/* Work on files does not make a thread busy, and a line in a log takes no time. So neither changes the order of the turns. */
static long serve(struct thread *thread, const struct call *call) {
  long result = call->handle ? call->handle(thread) : call->result;
  if (result != BLOCKED && !programs_is_log(thread)) {
    thread->call_count -= call->is_on_files;
    clocks_see_call(thread, call->is_on_files || S_ISREG(thread->wait.status.st_mode));
  }
  return result;
}

long calls_handle(struct thread *thread) {
  long number = call_of(thread);
  /* Before its first exec, a process runs the scheduler's own code. */
  for (const struct call *call = calls; call < calls + COUNT_OF(calls) && thread->process->page; call++) {
    if (call->number == number && call->unsupported) {
      threads_refuse(thread, call->unsupported);
    }
    if (call->number == number) {
      return serve(thread, call);
    }
  }
  return PASS;
}
