/*
 * The table of the system calls at which a thread stops. Any other call goes to the kernel unseen; if it blocks there, watchdog.c names it.
 * All rows of one call have the same handler.
 */
#include "network.h"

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

/* clang-format off */
static const struct call calls[] = {
  /* Waiting */
  {SYS_futex,             futexes_call},
  {SYS_nanosleep,         waits_sleep},
  {SYS_clock_nanosleep,   waits_sleep},
  {SYS_sched_yield,       turns_yield},
  {SYS_epoll_wait,        polls_epoll,        {EXCEEDS(3, 0)}},
  {SYS_epoll_pwait,       polls_epoll,        {EXCEEDS(3, 0)}},
  {CALL_EPOLL_PWAIT2,     polls_epoll},
  {SYS_poll,              polls_poll},
  {SYS_ppoll,             polls_poll},
  {SYS_select,            polls_select},
  {SYS_pselect6,          polls_select},

  /* Reads and writes */
  {SYS_read,              transfers_read},
  {SYS_readv,             transfers_read},
  {SYS_recvfrom,          transfers_read},
  {SYS_recvmsg,           transfers_read},
  {SYS_recvmmsg,          transfers_read},
  {SYS_write,             transfers_write},
  {SYS_writev,            transfers_write},
  {SYS_pwrite64,          transfers_write},
  {SYS_pwritev,           transfers_write},
  {SYS_sendto,            transfers_write},
  {SYS_sendmsg,           transfers_write},
  {SYS_sendmmsg,          transfers_write},

  /* Sockets */
  {SYS_socket,            sockets_create,     {IS(0, AF_INET)}},
  {SYS_socket,            sockets_create,     {IS(0, AF_INET6)}},
  {SYS_bind,              sockets_bind},
  {SYS_listen,            sockets_listen},
  {SYS_accept,            sockets_accept},
  {SYS_accept4,           sockets_accept},
  {SYS_connect,           sockets_connect},
  {SYS_shutdown,          sockets_shutdown},
  {SYS_getsockname,       sockets_name},
  {SYS_getpeername,       sockets_name},
  {SYS_sendfile,          sockets_sendfile},
  {SYS_setsockopt,        options_set},
  {SYS_getsockopt,        options_get},
  {SYS_ioctl,             options_control,    {IS(1, SIOCINQ)}},
  {SYS_ioctl,             options_control,    {IS(1, SIOCOUTQ)}},
  {SYS_ioctl,             options_control,    {EQUALS(1, ~0xffU, SOCK_IOC_TYPE << 8)}},

  /* Files */
  {SYS_fsync,             disks_sync},
  {SYS_fdatasync,         disks_sync},
  {SYS_sync,              disks_sync_all},
  {SYS_syncfs,            disks_sync_all},
  {SYS_msync,             disks_sync_all,     {HAS(2, MS_SYNC)}},
  {SYS_ftruncate,         disks_change_file},
  {SYS_fallocate,         disks_change_file},
  {SYS_copy_file_range,   disks_change_file},
  {SYS_sync_file_range,   disks_change_file},
  {SYS_open,              disks_change_name,  {HAS(1, O_CREAT | O_TRUNC)}},
  {SYS_openat,            disks_change_name,  {HAS(2, O_CREAT | O_TRUNC)}},
  {SYS_creat,             disks_change_name},
  {SYS_truncate,          disks_change_name},
  {SYS_rename,            disks_change_name},
  {SYS_renameat,          disks_change_name},
  {SYS_renameat2,         disks_change_name},
  {SYS_link,              disks_change_name},
  {SYS_linkat,            disks_change_name},
  {SYS_unlink,            disks_change_name},
  {SYS_unlinkat,          disks_change_name},
  {SYS_mkdir,             disks_change_name},
  {SYS_mkdirat,           disks_change_name},
  {SYS_rmdir,             disks_change_name},
  {SYS_mmap,              map_file,           {HAS(2, PROT_WRITE), EQUALS(3, MAP_SHARED | MAP_ANONYMOUS, MAP_SHARED)}},
  {SYS_mmap,              map_file,           {HAS(2, PROT_EXEC), EQUALS(3, MAP_SHARED | MAP_ANONYMOUS, 0)}},
  {SYS_io_submit,         disks_submit},
  {SYS_flock,             disks_flock,        {EQUALS(1, LOCK_NB | LOCK_UN, 0)}},
  {SYS_fcntl,             disks_lock_range,   {IS(1, F_SETLKW)}},
  {SYS_fcntl,             disks_lock_range,   {IS(1, F_OFD_SETLKW)}},

  /* Processes and signals */
  {SYS_exit,              threads_exit},
  {SYS_exit_group,        .result = PASS},
  {SYS_execve,            .result = PASS},
  {SYS_execveat,          .result = PASS},
  {SYS_wait4,             threads_wait4},
  {SYS_waitid,            threads_waitid},
  {SYS_kill,              interrupts_send},
  {SYS_tkill,             interrupts_send},
  {SYS_tgkill,            interrupts_send},
  {SYS_rt_sigqueueinfo,   interrupts_send},
  {SYS_rt_tgsigqueueinfo, interrupts_send},
  {SYS_pidfd_send_signal, interrupts_send},
  {SYS_pause,             interrupts_suspend},
  {SYS_rt_sigsuspend,     interrupts_suspend},
  {SYS_rt_sigtimedwait,   interrupts_await},

  /* Time and chance */
  {SYS_clock_gettime,     clocks_gettime},
  {SYS_gettimeofday,      clocks_gettimeofday},
  {SYS_time,              clocks_time},
  {SYS_getrusage,         clocks_getrusage},
  {SYS_times,             clocks_times},
  {SYS_timerfd_create,    timers_create},
  {SYS_timerfd_settime,   timers_settime},
  {SYS_timerfd_gettime,   timers_gettime},
  {SYS_alarm,             timers_alarm},
  {SYS_setitimer,         timers_setitimer},
  {SYS_getitimer,         timers_getitimer},
  {SYS_getrandom,         random_call},
  {SYS_sched_getaffinity, processors_get_affinity},
  {SYS_sched_setaffinity, .result = 0},
  {SYS_getcpu,            processors_get_current},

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

bool calls_install_filter(void) {
  for (const struct call *call = calls; call < calls + COUNT_OF(calls); call++) {
    filter_add(call->number, call->conditions);
  }
  return filter_install();
}

bool calls_is_poll(long number) {
  return number == SYS_poll || number == SYS_ppoll || number == SYS_select || number == SYS_pselect6;
}

void calls_refuse(const struct thread *thread, const char *what) {
  fail("%s uses %s, which the scheduler does not support", host_of(thread)->name, what);
}

long calls_handle(struct thread *thread) {
  long number = call_of(thread);
  /* Before its first exec, a process runs the scheduler's own code. */
  for (const struct call *call = calls; call < calls + COUNT_OF(calls) && thread->process->page; call++) {
    if (call->number == number && call->unsupported) {
      calls_refuse(thread, call->unsupported);
    }
    if (call->number == number) {
      return call->handle ? call->handle(thread) : call->result;
    }
  }
  return PASS;
}
