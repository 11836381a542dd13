/* Tries waits while signals arrive, and looks at the probe's children. */
#include "probe.h"

#include <poll.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#define SHORT_MILLIS 40
#define ENDLESS_MILLIS 60000
#define SIGNAL_INTERVAL_MICROS 5000

/* Waits for the given time. Returns 0 after a timeout, or else an error number. */
typedef int (*relative_wait)(int millis);

static int wait_epoll(int millis) {
  struct epoll_event event;
  int poller = epoll_create1(0);
  int error = epoll_wait(poller, &event, 1, millis) ? errno : 0;
  close(poller);
  return error;
}

static int wait_epoll_with_mask(int millis) {
  struct epoll_event event;
  sigset_t none;
  sigemptyset(&none);
  int poller = epoll_create1(0);
  int error = epoll_pwait(poller, &event, 1, millis, &none) ? errno : 0;
  close(poller);
  return error;
}

static int wait_poll(int millis) {
  return poll(NULL, 0, millis) ? errno : 0;
}

static int wait_signal(int millis) {
  sigset_t none;
  sigemptyset(&none);
  struct timespec timeout = to_timespec(millis * MILLISECOND);
  return timeout_if(EAGAIN, sigtimedwait(&none, NULL, &timeout));
}

static int wait_socket(int millis) {
  int sockets[2];
  char byte;
  /* The kernel counts this timeout in ticks, so it may end one tick early. */
  int with_tick = millis + 10;
  struct timeval timeout = {with_tick / 1000, with_tick % 1000 * 1000};
  socketpair(AF_UNIX, SOCK_STREAM, 0, sockets);
  setsockopt(sockets[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  int error = timeout_if(EAGAIN, recv(sockets[0], &byte, 1, 0));
  close(sockets[0]);
  close(sockets[1]);
  return error;
}

static char state_of(pid_t process) {
  char text[256];
  snprintf(text, sizeof text, "/proc/%d/stat", process);
  int file = open(text, O_RDONLY);
  ssize_t count = read(file, text, sizeof text - 1);
  close(file);
  if (count <= 0) {
    _exit(1);
  }
  text[count] = '\0';
  const char *end_of_name = strrchr(text, ')');
  return end_of_name ? end_of_name[2] : '?';
}

static void await_state(pid_t process, const char *states) {
  while (!strchr(states, state_of(process))) {
    usleep(500);
  }
}

/* Starts a child that sends the two signals in turn, each time when the probe is asleep. */
static pid_t start_sender(int first, int second) {
  pid_t probe = getpid();
  pid_t sender = fork();
  if (sender) {
    return sender;
  }
  for (;;) {
    await_state(probe, "S");
    kill(probe, first);
    usleep(SIGNAL_INTERVAL_MICROS);
    kill(probe, second);
    usleep(SIGNAL_INTERVAL_MICROS);
  }
}

static void stop_child(pid_t child) {
  kill(child, SIGKILL);
  while (waitpid(child, NULL, 0) < 0 && errno == EINTR) {
    continue;
  }
}

static void report_wait(const char *name, relative_wait wait, int millis, pid_t child) {
  /* The kernel's tick may lag on a busy machine, so half the time is enough. */
  int64_t end = now(CLOCK_MONOTONIC) + millis * MILLISECOND / 2;
  int error = wait(millis);
  const char *answer = error ? strerror(error) : punctuality(CLOCK_MONOTONIC, end);
  stop_child(child);
  printf("%s: %s\n", name, answer);
}

static pid_t start_short_lived_child(void) {
  pid_t probe = getpid();
  pid_t child = fork();
  if (!child) {
    await_state(probe, "S");
    _exit(0);
  }
  return child;
}

static void do_nothing(int signal) {
  (void)signal;
}

/* A pause interrupts epoll_wait even without a tracer. The child is the one that waits, because process 1 cannot be paused from inside. */
static void report_pause(void) {
  pid_t child = fork();
  if (!child) {
    _exit(wait_epoll(ENDLESS_MILLIS));
  }
  int status;
  await_state(child, "S");
  kill(child, SIGSTOP);
  waitpid(child, &status, WUNTRACED);
  printf("child is paused: %d\n", WIFSTOPPED(status));
  kill(child, SIGCONT);
  waitpid(child, &status, 0);
  printf("epoll_wait, pause: %s\n", strerror(WEXITSTATUS(status)));
}

static void report_mask(void) {
  sigset_t blocked;
  sigprocmask(SIG_BLOCK, NULL, &blocked);
  printf("still blocked: %d\n", sigismember(&blocked, SIGWINCH) + sigismember(&blocked, SIGHUP) + sigismember(&blocked, SIGCHLD));
}

void probe_signals(void) {
  signal(SIGHUP, SIG_IGN);
  signal(SIGUSR1, do_nothing);
  report_wait("epoll_wait, SIGCHLD", wait_epoll, SHORT_MILLIS, start_short_lived_child());
  report_wait("recv, SIGCHLD", wait_socket, SHORT_MILLIS, start_short_lived_child());
  report_wait("epoll_wait, ignored", wait_epoll, SHORT_MILLIS, start_sender(SIGWINCH, SIGHUP));
  report_wait("epoll_wait, SIGCONT", wait_epoll, SHORT_MILLIS, start_sender(SIGCONT, SIGURG));
  report_wait("epoll_pwait, ignored", wait_epoll_with_mask, SHORT_MILLIS, start_sender(SIGWINCH, SIGHUP));
  report_wait("poll, ignored", wait_poll, SHORT_MILLIS, start_sender(SIGWINCH, SIGHUP));
  report_wait("sigtimedwait, ignored", wait_signal, SHORT_MILLIS, start_sender(SIGWINCH, SIGHUP));
  report_wait("recv, ignored", wait_socket, SHORT_MILLIS, start_sender(SIGWINCH, SIGHUP));
  report_wait("epoll_wait, handled", wait_epoll, ENDLESS_MILLIS, start_sender(SIGWINCH, SIGUSR1));
  report_wait("recv, handled", wait_socket, ENDLESS_MILLIS, start_sender(SIGWINCH, SIGUSR1));
  report_pause();
  report_mask();
}

void probe_children(void) {
  int is_subreaper = 0;
  prctl(PR_GET_CHILD_SUBREAPER, &is_subreaper);
  printf("subreaper: %d, process 1: %d\n", is_subreaper, getpid() == 1);
  pid_t child = fork();
  if (!child) {
    _exit(7);
  }
  int status;
  bool is_own_child = wait(&status) == child;
  printf("own child: %d, status %d\n", is_own_child, WEXITSTATUS(status));
  printf("other children: %s\n", waitpid(-1, NULL, WNOHANG) < 0 && errno == ECHILD ? "none" : "SOME");
}
