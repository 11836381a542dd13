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

#define IS(index, wanted) EQUALS(index, UINT32_MAX, wanted)

struct call {
  long number;
  handler *handle;
  struct condition conditions[CONDITIONS_MAX];
  /* For a call without a handler. */
  long result;
  const char *unsupported;
};

static long map_file(struct thread *thread) {
  return argument(thread, 3) & MAP_SHARED ? disks_map(thread) : entropy_map_code(thread);
}

static long write_to_any(struct thread *thread) {
  return transfers_write(thread, disks_write);
}

static long send_file(struct thread *thread) {
  bool is_to_file = waits_take_descriptor(thread, 0) && S_ISREG(thread->wait.status.st_mode);
  return is_to_file ? disks_change_file(thread) : streams_sendfile(thread);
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
  {SYS_read,              .handle = transfers_read},
  {SYS_readv,             .handle = transfers_read},
  {SYS_recvfrom,          .handle = transfers_read},
  {SYS_recvmsg,           .handle = transfers_read},
  {SYS_recvmmsg,          .handle = transfers_read},
  {SYS_write,             .handle = write_to_any},
  {SYS_writev,            .handle = write_to_any},
  {SYS_pwrite64,          .handle = write_to_any},
  {SYS_pwritev,           .handle = write_to_any},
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
  {SYS_fsync,             .handle = disks_sync},
  {SYS_fdatasync,         .handle = disks_sync},
  {SYS_sync,              .handle = disks_sync_all},
  {SYS_syncfs,            .handle = disks_sync_all},
  {SYS_msync,             .handle = disks_sync_all,     .conditions = {HAS(2, MS_SYNC)}},
  {SYS_ftruncate,         .handle = disks_change_file},
  {SYS_fallocate,         .handle = disks_change_file},
  {SYS_copy_file_range,   .handle = disks_change_file},
  {SYS_sync_file_range,   .handle = disks_change_file},
  {SYS_open,              .handle = disks_change_name,  .conditions = {HAS(1, O_CREAT | O_TRUNC)}},
  {SYS_openat,            .handle = disks_change_name,  .conditions = {HAS(2, O_CREAT | O_TRUNC)}},
  {SYS_creat,             .handle = disks_change_name},
  {SYS_truncate,          .handle = disks_change_name},
  {SYS_rename,            .handle = disks_change_name},
  {SYS_renameat,          .handle = disks_change_name},
  {SYS_renameat2,         .handle = disks_change_name},
  {SYS_link,              .handle = disks_change_name},
  {SYS_linkat,            .handle = disks_change_name},
  {SYS_unlink,            .handle = disks_change_name},
  {SYS_unlinkat,          .handle = disks_change_name},
  {SYS_mkdir,             .handle = disks_change_name},
  {SYS_mkdirat,           .handle = disks_change_name},
  {SYS_rmdir,             .handle = disks_change_name},
  {SYS_mmap,              .handle = map_file,           .conditions = {HAS(2, PROT_WRITE), EQUALS(3, MAP_SHARED | MAP_ANONYMOUS, MAP_SHARED)}},
  {SYS_mmap,              .handle = map_file,           .conditions = {HAS(2, PROT_EXEC), EQUALS(3, MAP_SHARED | MAP_ANONYMOUS, 0)}},
  {SYS_io_submit,         .handle = disks_submit},
  {SYS_flock,             .handle = disks_flock,        .conditions = {EQUALS(1, LOCK_NB | LOCK_UN, 0)}},
  {SYS_fcntl,             .handle = disks_lock_range,   .conditions = {IS(1, F_SETLKW)}},
  {SYS_fcntl,             .handle = disks_lock_range,   .conditions = {IS(1, F_OFD_SETLKW)}},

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
  {SYS_getrusage,         .handle = clocks_getrusage},
  {SYS_times,             .handle = clocks_times},
  {SYS_timerfd_create,    .handle = timers_create},
  {SYS_timerfd_settime,   .handle = timers_settime},
  {SYS_timerfd_gettime,   .handle = timers_gettime},
  {SYS_alarm,             .handle = timers_alarm},
  {SYS_setitimer,         .handle = timers_setitimer},
  {SYS_getitimer,         .handle = timers_getitimer},
  {SYS_getrandom,         .handle = entropy_getrandom},
  {SYS_sched_getaffinity, .handle = processors_get_affinity},
  {SYS_sched_setaffinity, .result = 0},
  {SYS_getcpu,            .handle = processors_get_current},

  /* Programs do without these, as on an older kernel */
  {SYS_io_uring_setup,    .result = -ENOSYS},
  {SYS_rseq,              .result = -ENOSYS},
  {SYS_preadv2,           .result = -ENOSYS},
  {SYS_pwritev2,          .result = -ENOSYS},
  {CALL_FUTEX_WAITV,      .result = -ENOSYS},
  {SYS_splice,            .result = -EINVAL},

  /* These would use the true time, or wake nobody */
  {SYS_timer_settime,     .unsupported = "POSIX timers (timer_settime)"},
  {SYS_signalfd,          .unsupported = "signalfd"},
  {SYS_signalfd4,         .unsupported = "signalfd"},
  {SYS_mq_timedreceive,   .unsupported = "POSIX message queues"},
  {SYS_semtimedop,        .unsupported = "System V semaphores"},
};
/* clang-format on */

/* Each program installs the filter before its first exec. */
void calls_build_filter(void) {
  for (const struct call *call = calls; call < calls + COUNT_OF(calls); call++) {
    filter_add(call->number, call->conditions);
  }
}

long calls_handle(struct thread *thread) {
  long number = call_of(thread);
  /* Before its first exec, a process runs the scheduler's own code. */
  for (const struct call *call = calls; call < calls + COUNT_OF(calls) && thread->process->page; call++) {
    if (call->number == number && call->unsupported) {
      threads_refuse(thread, call->unsupported);
    }
    if (call->number == number) {
      return call->handle ? call->handle(thread) : call->result;
    }
  }
  return PASS;
}
