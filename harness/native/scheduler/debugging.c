/* Tells the lab that a thread has reached the debugger's breakpoint, and does what the lab replies. */
#include "scheduler.h"

/* In this time, a program's first thread prepares a debugger for the others. */
#define PREPARING_TIME MILLISECOND

enum reply {
  /* The text is that of a new breakpoint. */
  REPLY_BREAK,
  /* The text is a signal that starts a debugger inside the process. */
  REPLY_SIGNAL,
  /* The text is the port of a debug agent in the process, or 0. */
  REPLY_HAND_OVER
};

/* The thread's call has run, and still needs its result. Returns whether it may run on at once. */
bool debugging_stop(struct thread *thread, long result, const struct catch *caught) {
  struct process *process = thread->process;
  char text[256];
  int size = snprintf(text, sizeof text, "%d %d", thread->id, caught->is_datagram);
  lab_tell(EVENT_STOP, host_of(thread) - hosts, namespaces_outer_id(process), text, size);
  struct lab_reply reply = lab_await_reply(text, sizeof text - 1);
  text[reply.size] = '\0';
  if (reply.number == REPLY_HAND_OVER) {
    handover_run(thread, result, atoi(text));
  }
  watchdog_watch(thread);
  if (reply.number == REPLY_BREAK) {
    lab_set_breakpoint(host_of(thread), 0, text);
    return true;
  }
  syscall(SYS_tgkill, process->id, process->id, atoi(text));
  if (thread->id == process->id) {
    return true;
  }
  process->program->has_news = true;
  thread->held_until = now + PREPARING_TIME;
  return false;
}
