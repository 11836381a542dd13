/*
 * Lends the user's terminal to a debugger inside a program, such as pdb. It reads and writes a descriptor that no process can have.
 * While it waits for a line, all programs and clocks stand still.
 */
#include "lab.h"

/* python/raftlab_debugger.py has the same number. */
#define TERMINAL_DESCRIPTOR 0x7fffff00
#define TEXT_SIZE_MAX 4096

static bool is_open;

void terminal_open(void) {
  is_open = true;
}

static long read_line(struct thread *thread, size_t room) {
  char line[TEXT_SIZE_MAX];
  lab_tell(EVENT_PROMPT, host_of(thread) - hosts, MIN(room, sizeof line), NULL, 0);
  size_t size = lab_await_reply(line, sizeof line).size;
  watchdog_watch(thread);
  return memory_write(thread->process->memory, argument(thread, 1), line, size) ? (long)size : -EFAULT;
}

static long write_text(const struct thread *thread, size_t size) {
  char text[TEXT_SIZE_MAX];
  size = MIN(size, sizeof text);
  if (!memory_read(thread->process->memory, argument(thread, 1), text, size)) {
    return -EFAULT;
  }
  lab_tell(EVENT_TERMINAL, host_of(thread) - hosts, 0, text, size);
  return size;
}

/* Returns PASS for any other call. A read of nothing asks whether there is a terminal, and a write of nothing leaves the debugger. */
long terminal_call(struct thread *thread) {
  long call = call_of(thread);
  if (!is_open || (call != SYS_read && call != SYS_write) || argument(thread, 0) != TERMINAL_DESCRIPTOR) {
    return PASS;
  }
  size_t size = argument(thread, 2);
  return call == SYS_write ? write_text(thread, size) : size ? read_line(thread, size) : 0;
}
