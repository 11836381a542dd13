/*
 * Ends a replay by giving one process to a debugger. All other processes stand still.
 *
 * A process has only one tracer, and its filter fails each call that no tracer takes. So it gets a second filter, which asks the scheduler
 * through a descriptor. Most calls then go to the kernel. Sockets still give what has arrived, and no long wait runs out.
 * A handler may sleep briefly, so the clocks creep while the process runs, but only by a fraction of any timeout.
 */
#include "scheduler.h"

#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>

/* Older kernel headers lack these. */
#define FILTER_ALL_THREADS_WITH_LISTENER (SECCOMP_FILTER_FLAG_TSYNC | SECCOMP_FILTER_FLAG_NEW_LISTENER | 1UL << 4)
#define CALL_CLONE3 435
#define IOCTL_ADD_DESCRIPTOR _IOW('!', 3, struct added_descriptor)
#define ADD_AT_NUMBER 1

struct added_descriptor {
  uint64_t id;
  uint32_t flags;
  uint32_t source;
  uint32_t number;
  uint32_t number_flags;
};

#define WAITING_MAX 4096
#define RETRY_MILLIS 5
/* Runtimes wait for their own threads with such sleeps, so they run out. */
#define NAP_MAX (5 * MILLISECOND)
#define CREEP_MAX (20 * MILLISECOND)
#define CREEP_DIVISOR 25

static struct process *process;
static int listener;
static struct seccomp_notif waiting[WAITING_MAX];
static size_t waiting_count;

/* The thread at the breakpoint repeats its call, and gets the same result. It runs alone until its next call. */
static pid_t first_thread;
static long first_result;
static enum {
  FIRST_IS_HELD,
  FIRST_MAY_RUN,
  FIRST_RUNS,
  ALL_RUN
} phase;

/* A debug agent needs the other threads before the first may run. Its port leads to this socket of the machine. */
static uint16_t agent_port;
static int agent_socket;

static void install_filter(struct thread *thread) {
  static struct sock_filter code[BPF_MAXINSNS];
  struct sock_fprog filter = {.len = filter_copy(code, SECCOMP_RET_USER_NOTIF)};
  uint64_t room = INJECT(thread, SYS_mmap, 0, sizeof filter + sizeof code, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1);
  filter.filter = (void *)(room + sizeof filter);
  STORE(thread, room, filter);
  STORE(thread, room + sizeof filter, code);
  long descriptor = INJECT(thread, SYS_seccomp, SECCOMP_SET_MODE_FILTER, FILTER_ALL_THREADS_WITH_LISTENER, room);
  if (descriptor < 0) {
    fail("a debugger needs Linux 5.7 or later (%s)", strerror(-descriptor));
  }
  listener = waits_borrow(thread, descriptor);
}

/* Lets it read the counter of cycles again. A thread in a call is put back before that call. */
static void prepare(struct thread *thread) {
  bool is_in_call = thread->stop != OUTSIDE_CALL;
  if (!is_in_call) {
    machine_load(thread->id, &thread->registers);
  }
  long call = call_of(thread);
  if (is_in_call || call == SYS_clone || call == CALL_CLONE3) {
    INJECT(thread, SYS_prctl, PR_SET_TSC, PR_TSC_ENABLE);
  }
  thread->stop = is_in_call ? AT_CALL_END : OUTSIDE_CALL;
}

static void let_go(struct thread *thread) {
  if (thread->stop != OUTSIDE_CALL) {
    machine_rewind(&thread->registers, call_of(thread));
  }
  machine_store(thread->id, &thread->registers);
  ptrace(PTRACE_DETACH, thread->id, 0, 0);
}

/* Returns the port on the machine's 127.0.0.1. */
static uint16_t open_agent_socket(void) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  agent_socket = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (bind(agent_socket, (void *)&address, sizeof address) || listen(agent_socket, 1) ||
      getsockname(agent_socket, (void *)&address, &(socklen_t){sizeof address})) {
    fail("the scheduler cannot listen for a debugger (%s)", strerror(errno));
  }
  return ntohs(address.sin_port);
}

static long accept_or_connect(struct thread *thread, uint64_t id) {
  const struct socket *socket = sockets_find(thread);
  if (!socket) {
    return PASS;
  }
  if (socket->state == LISTENING && socket->local.port == agent_port) {
    struct added_descriptor added = {.id = id, .flags = ADD_AT_NUMBER, .source = agent_socket, .number = argument(thread, 0)};
    return ioctl(listener, IOCTL_ADD_DESCRIPTOR, &added) < 0 ? BLOCKED : PASS;
  }
  return call_of(thread) == SYS_connect || waits_may_block(thread, 0) ? BLOCKED : -EAGAIN;
}

static long nap(const struct thread *thread, int index) {
  struct timespec time;
  return LOAD(thread, argument(thread, index), time) && from_timespec(time) > NAP_MAX ? BLOCKED : PASS;
}

static long wait_for_futex(const struct thread *thread) {
  int operation = argument(thread, 1) & FUTEX_CMD_MASK;
  uint32_t value = 0;
  struct timespec time;
  bool is_timed = (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) && LOAD(thread, argument(thread, 3), time);
  if (!is_timed || !LOAD(thread, argument(thread, 0), value) || value != (uint32_t)argument(thread, 2)) {
    return PASS;
  }
  if (operation == FUTEX_WAIT) {
    return nap(thread, 3);
  }
  const struct shared_page *page = process->page;
  int64_t shown = page->monotonic + (argument(thread, 1) & FUTEX_CLOCK_REALTIME ? page->wall_offset : 0);
  return from_timespec(time) <= shown ? -ETIMEDOUT : BLOCKED;
}

static long handle(struct thread *thread, uint64_t id) {
  switch (call_of(thread)) {
  case SYS_futex:
    return wait_for_futex(thread);
  case SYS_nanosleep:
    return nap(thread, 0);
  case SYS_clock_nanosleep:
    return nap(thread, 2);
  case SYS_accept:
  case SYS_accept4:
  case SYS_connect:
    return accept_or_connect(thread, id);
  case SYS_read:
  case SYS_readv:
  case SYS_recvfrom:
  case SYS_recvmsg:
  case SYS_recvmmsg:
  case SYS_write:
  case SYS_writev:
  case SYS_sendto:
  case SYS_sendmsg:
  case SYS_sendmmsg:
    return tokens_find(thread) ? calls_handle(thread) : PASS;
  default:
    return PASS;
  }
}

static long decide(const struct seccomp_notif *call) {
  bool is_first = (pid_t)call->pid == first_thread;
  if (is_first && phase == FIRST_MAY_RUN) {
    phase = FIRST_RUNS;
    return first_result;
  }
  phase = is_first && phase == FIRST_RUNS ? ALL_RUN : phase;
  if (phase != ALL_RUN && (is_first || !agent_port)) {
    return BLOCKED;
  }
  struct thread thread = {.id = call->pid, .process = process, .wait.deadline = NO_DEADLINE};
  machine_set_call(&thread.registers, call->data.nr);
  for (int index = 0; index < ARGUMENT_COUNT; index++) {
    machine_set_argument(&thread.registers, index, call->data.args[index]);
  }
  long result = handle(&thread, call->id);
  waits_forget(&thread);
  return result;
}

/* Returns false if the call must wait. A signal or a debugger takes a thread out of its call, which then comes again with a new ID. */
static bool answer(struct seccomp_notif *call) {
  if (ioctl(listener, SECCOMP_IOCTL_NOTIF_ID_VALID, &call->id)) {
    return true;
  }
  long result = decide(call);
  struct seccomp_notif_resp response = {.id = call->id};
  if (result == PASS) {
    response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  } else if (result < 0) {
    response.error = result;
  } else {
    response.val = result;
  }
  return result != BLOCKED && ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response) <= 0;
}

/* A debugger that has attached has interrupted all calls. So the first thread's call comes again only when the user goes on. */
static void receive(void) {
  struct seccomp_notif *call = &waiting[waiting_count];
  *call = (struct seccomp_notif){0};
  if (waiting_count + 1 < WAITING_MAX && ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, call) == 0) {
    waiting_count++;
    phase = phase == FIRST_IS_HELD && (pid_t)call->pid == first_thread && namespaces_is_traced(process) ? FIRST_MAY_RUN : phase;
  }
}

/* While the user thinks, the process makes no call and waits in none. An agent does both, so its clocks stand still. */
static void creep(bool has_called) {
  static int64_t last_look;
  static int64_t running_time;
  struct timespec time;
  syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &time);
  if (phase == ALL_RUN && !agent_port && (has_called || waiting_count > 0) && running_time < CREEP_MAX * CREEP_DIVISOR) {
    int64_t span = MIN(from_timespec(time) - last_look, RETRY_MILLIS * MILLISECOND);
    running_time += span;
    process->page->monotonic += span / CREEP_DIVISOR;
  }
  last_look = from_timespec(time);
}

/* The lab lets the first thread of a process with an agent go on by any reply. */
static _Noreturn void serve(void) {
  struct pollfd watched[] = {{.fd = listener, .events = POLLIN}, {.fd = STDIN_FILENO, .events = POLLIN}};
  for (;;) {
    bool has_news = poll(watched, COUNT_OF(watched), RETRY_MILLIS) > 0;
    if (has_news) {
      if (watched[0].revents & POLLIN) {
        receive();
      } else if (watched[0].revents) {
        watched[0].fd = -1;
      }
      if (watched[1].revents) {
        lab_await_reply(NULL, 0);
        phase = MAX(phase, FIRST_MAY_RUN);
      }
    }
    size_t left = 0;
    for (size_t index = 0; index < waiting_count; index++) {
      if (!answer(&waiting[index])) {
        waiting[left++] = waiting[index];
      }
    }
    waiting_count = left;
    creep(has_news);
  }
}

/* The thread's call has run, and still needs its result. The port is that of a debug agent in the process, or 0. */
void handover_run(struct thread *first, long result, uint16_t port) {
  process = first->process;
  first_thread = first->id;
  first_result = result;
  agent_port = port;
  /* The rest of a message may still be on its way. */
  now += MILLISECOND;
  links_deliver();
  FOREACH (thread, thread, &all_threads) {
    if (thread->process == process) {
      prepare(thread);
    }
  }
  install_filter(first);
  FOREACH (thread, thread, &all_threads) {
    if (thread->process == process) {
      let_go(thread);
    }
  }
  lab_tell(EVENT_HANDED_OVER, host_of(first) - hosts, port ? open_agent_socket() : 0, NULL, 0);
  lab_disconnect();
  serve();
}
