/*
 * The table of all system calls that the launcher knows. The seccomp filter is built from it, and the tracer dispatches by it.
 *
 * A row with a handler stops the program if the launcher has the row's job and all conditions hold. The first such row counts. Each
 * stop costs the program two context switches, so the conditions are as narrow as possible.
 *
 * A row with a timeout stops nothing. It tells waits.c how to repeat a call that the kernel does not repeat after a signal.
 */
#include "launcher.h"

#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/timerfd.h>

#define REGISTER_RING_DESCRIPTORS 20
#define REGISTER_RESIZE_RINGS 33
#define REGISTER_OPERATION_MASK 0x7fffffffU
#define SIGN_BIT 0x80000000U
#define RING_ENTRIES_OFFSET 0x10000000U

/* clang-format off */
#define FUTEX_OPERATION(operation) EQUALS(1, FUTEX_CMD_MASK, operation)

static const struct call calls[] = {
  /* Readings of the wall clock that the vDSO lacks */
  {SYS_adjtimex,          CLOCKS, .on_start = ntp_read},
  {SYS_clock_adjtime,     CLOCKS, ntp_read,                .conditions = {EQUALS(0, ~0U, CLOCK_REALTIME)}},

  /* Waits and timers with an absolute deadline */
  {SYS_futex,             CLOCKS, deadlines_futex,         .conditions = {FUTEX_OPERATION(FUTEX_WAIT_BITSET), IS_SET(3)}},
  {SYS_futex,             CLOCKS, deadlines_futex,         .conditions = {FUTEX_OPERATION(FUTEX_WAIT_REQUEUE_PI), IS_SET(3)}},
  {SYS_futex,             CLOCKS, deadlines_futex,         .conditions = {FUTEX_OPERATION(OPERATION_LOCK_PI2), IS_SET(3)}},
  {SYS_futex,             CLOCKS, deadlines_futex_lock_pi, .conditions = {FUTEX_OPERATION(FUTEX_LOCK_PI), IS_SET(3)}},
  {CALL_FUTEX_WAIT,       CLOCKS, deadlines_futex_wait,    .conditions = {IS_SET(4)}},
  {CALL_FUTEX_WAITV,      CLOCKS, deadlines_futex_waitv,   .conditions = {IS_SET(3)}},
  {SYS_clock_nanosleep,   CLOCKS, deadlines_nanosleep,     .conditions = {HAS(1, TIMER_ABSTIME)}},
  {SYS_timer_create,      CLOCKS, .on_start = deadlines_timer_create},
  {SYS_timer_settime,     CLOCKS, deadlines_timer_settime, .conditions = {HAS(1, TIMER_ABSTIME)}},
  {SYS_timer_delete,      CLOCKS, .on_start = deadlines_timer_delete},
  {SYS_timerfd_settime,   CLOCKS, deadlines_timerfd,       .conditions = {HAS(1, TFD_TIMER_ABSTIME)}},
  {SYS_mq_timedsend,      CLOCKS, deadlines_message_queue, .conditions = {IS_SET(4)}},
  {SYS_mq_timedreceive,   CLOCKS, deadlines_message_queue, .conditions = {IS_SET(4)}},

  /* io_uring, whose deadlines are in shared memory */
  {SYS_io_uring_setup,    CLOCKS, .on_start = rings_setup},
  {SYS_mmap,              CLOCKS, rings_map,               .conditions = {HAS(3, MAP_SHARED), EQUALS(5, ~RING_ENTRIES_OFFSET, 0)}},
  {SYS_io_uring_register, CLOCKS, rings_register,          .conditions = {EQUALS(1, REGISTER_OPERATION_MASK, REGISTER_RING_DESCRIPTORS)}},
  {SYS_io_uring_register, CLOCKS, rings_resize,            .conditions = {EQUALS(1, REGISTER_OPERATION_MASK, REGISTER_RESIZE_RINGS)}},
  {SYS_io_uring_enter,    CLOCKS, rings_enter,             .conditions = {EXCEEDS(1, 0)}},
  {SYS_io_uring_enter,    CLOCKS, rings_enter,             .conditions = {HAS(3, ENTER_ABSOLUTE_TIMER)}},

  /* Waits and timers with a relative timeout. The rows above have taken the absolute ones. */
#if defined(__x86_64__)
  {SYS_poll,              FAST, haste_poll,                .conditions = {EXCEEDS(2, 1), EQUALS(2, SIGN_BIT, 0)}},
  {SYS_epoll_wait,        FAST, haste_epoll,               .conditions = {EXCEEDS(3, 1), EQUALS(3, SIGN_BIT, 0)}},
  {SYS_select,            FAST, haste_select,              .conditions = {IS_SET(4)}},
#endif
  {SYS_epoll_pwait,       FAST, haste_epoll,               .conditions = {EXCEEDS(3, 1), EQUALS(3, SIGN_BIT, 0)}},
  {CALL_EPOLL_PWAIT2,     FAST, haste_fourth,              .conditions = {IS_SET(3)}},
  {SYS_ppoll,             FAST, haste_ppoll,               .conditions = {IS_SET(2)}},
  {SYS_pselect6,          FAST, haste_select,              .conditions = {IS_SET(4)}},
  {SYS_futex,             FAST, haste_fourth,              .conditions = {FUTEX_OPERATION(FUTEX_WAIT), IS_SET(3)}},
  {SYS_rt_sigtimedwait,   FAST, haste_third,               .conditions = {IS_SET(2)}},
  /* Go's monitor thread calls this thousands of times per second, and never asks for the time that is left. */
  {SYS_nanosleep,         FAST, haste_sleep,               .conditions = {IS_SET(1)}},
  {SYS_clock_nanosleep,   FAST, .on_start = haste_sleep},
  {SYS_timerfd_settime,   FAST, .on_start = haste_timer},
  {SYS_timer_settime,     FAST, .on_start = haste_timer},
  {SYS_setitimer,         FAST, haste_interval_timer,      .conditions = {EQUALS(0, ~0U, ITIMER_REAL), IS_SET(1)}},
  {SYS_setsockopt,        FAST, haste_socket_option,       .conditions = {EQUALS(1, ~0U, SOL_SOCKET), EQUALS(2, ~0U, SO_RCVTIMEO)}},
  {SYS_setsockopt,        FAST, haste_socket_option,       .conditions = {EQUALS(1, ~0U, SOL_SOCKET), EQUALS(2, ~0U, SO_SNDTIMEO)}},

  /* Syncs that may be slow or fail */
  {SYS_fsync,             SYNCS, .on_start = syncs_start},
  {SYS_fdatasync,         SYNCS, .on_start = syncs_start},
  {SYS_msync,             SYNCS, .on_start = syncs_start},

  /* Calls that may change or sync a file, except writes to the standard streams */
  {SYS_write,             FILES, files_write_at_position,  .conditions = {EXCEEDS(0, STDERR_FILENO)}},
  {SYS_writev,            FILES, files_write_at_position,  .conditions = {EXCEEDS(0, STDERR_FILENO)}},
  {SYS_mmap,              FILES, files_map,                .conditions = {HAS(3, MAP_SHARED)}},
  {SYS_pwrite64,          FILES, .on_start = files_write_at_offset},
  {SYS_pwritev,           FILES, .on_start = files_write_at_offset},
  {SYS_pwritev2,          FILES, .on_start = files_write_with_flags},
  {SYS_ftruncate,         FILES, .on_start = files_truncate},
  {SYS_fsync,             FILES, .on_start = files_sync},
  {SYS_fdatasync,         FILES, .on_start = files_sync},
  {SYS_renameat,          FILES, .on_start = files_change_name},
  {SYS_renameat2,         FILES, .on_start = files_change_name},
  {SYS_unlinkat,          FILES, .on_start = files_change_name},
#if defined(__x86_64__)
  {SYS_rename,            FILES, .on_start = files_change_name},
  {SYS_unlink,            FILES, .on_start = files_change_name},
#endif
  {SYS_sync,              FILES, .on_start = files_lose_track},
  {SYS_syncfs,            FILES, .on_start = files_lose_track},
  {SYS_io_uring_setup,    FILES, .on_start = files_lose_track},

  /* Waits that fail with EINTR even if no signal handler runs; see signal(7) */
#if defined(__x86_64__)
  {SYS_epoll_wait,        .timeout = {IN_MILLISECONDS,   3, 0}},
#endif
  {SYS_epoll_pwait,       .timeout = {IN_MILLISECONDS,   3, 0}},
  {CALL_EPOLL_PWAIT2,     .timeout = {IN_TIMESPEC,       3, 0}},
  {SYS_rt_sigtimedwait,   .timeout = {IN_TIMESPEC,       2, -EAGAIN}},
  {SYS_semop,             .timeout = {NO_TIMEOUT,        0, 0}},
  {SYS_semtimedop,        .timeout = {IN_TIMESPEC,       3, -EAGAIN}},
  {SYS_io_getevents,      .timeout = {IN_TIMESPEC,       4, 0}},
  {SYS_io_uring_enter,    .timeout = {IN_RING_WAIT,      4, -ETIME}},
  {SYS_accept,            .timeout = {IN_RECEIVE_OPTION, 0, -EAGAIN}},
  {SYS_accept4,           .timeout = {IN_RECEIVE_OPTION, 0, -EAGAIN}},
  {SYS_read,              .timeout = {IN_RECEIVE_OPTION, 0, -EAGAIN}},
  {SYS_readv,             .timeout = {IN_RECEIVE_OPTION, 0, -EAGAIN}},
  {SYS_recvfrom,          .timeout = {IN_RECEIVE_OPTION, 0, -EAGAIN}},
  {SYS_recvmsg,           .timeout = {IN_RECEIVE_OPTION, 0, -EAGAIN}},
  {SYS_recvmmsg,          .timeout = {IN_RECEIVE_OPTION, 0, -EAGAIN}},
  {SYS_connect,           .timeout = {IN_SEND_OPTION,    0, -EINPROGRESS}},
  {SYS_write,             .timeout = {IN_SEND_OPTION,    0, -EAGAIN}},
  {SYS_writev,            .timeout = {IN_SEND_OPTION,    0, -EAGAIN}},
  {SYS_sendto,            .timeout = {IN_SEND_OPTION,    0, -EAGAIN}},
  {SYS_sendmsg,           .timeout = {IN_SEND_OPTION,    0, -EAGAIN}},
  {SYS_sendmmsg,          .timeout = {IN_SEND_OPTION,    0, -EAGAIN}},
  {SYS_sendfile,          .timeout = {IN_SEND_OPTION,    0, -EAGAIN}},
};
/* clang-format on */

bool calls_install_filter(unsigned jobs) {
  for (size_t row = 0; row < COUNT_OF(calls); row++) {
    if (calls[row].job & jobs) {
      filter_add(calls[row].number, calls[row].conditions);
    }
  }
  return filter_install();
}

static bool holds(const struct condition *condition, struct thread *thread) {
  uint64_t argument = machine_argument(&thread->registers, condition->argument);
  switch (condition->test) {
  case MASKED_EQUALS:
    return (argument & condition->mask) == condition->value;
  case HAS_BITS:
    return argument & condition->value;
  case ABOVE:
    return (uint32_t)argument > condition->value;
  case NOT_NULL:
    return argument != 0;
  default:
    return true;
  }
}

static bool matches(const struct call *call, struct thread *thread) {
  return call->number == machine_call(&thread->registers) && holds(&call->conditions[0], thread) && holds(&call->conditions[1], thread);
}

/* Runs the handler for a thread that the filter has stopped. */
void calls_dispatch(struct thread *thread, unsigned jobs) {
  for (size_t row = 0; row < COUNT_OF(calls); row++) {
    if ((calls[row].job & jobs) && matches(&calls[row], thread)) {
      calls[row].on_start(thread);
      return;
    }
  }
}

/* Returns null if the call is not one of the waits. */
const struct timeout *calls_timeout(long number) {
  for (size_t row = 0; row < COUNT_OF(calls); row++) {
    if (calls[row].number == number && calls[row].timeout.form != NOT_A_WAIT) {
      return &calls[row].timeout;
    }
  }
  return NULL;
}
