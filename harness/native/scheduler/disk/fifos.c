/* The open of a FIFO waits for the other side. The kernel gets it with O_NONBLOCK, and the scheduler waits. */
#include "disk.h"

/* Whether the FIFO has had a writer since this reader opened it. */
static bool has_writer(int reader) {
  char byte = 0;
  return poll(&(struct pollfd){.fd = reader, .events = POLLIN}, 1, 0) > 0 || read(reader, &byte, 1) < 0;
}

long fifos_open(struct thread *thread, int flags_index) {
  struct wait *wait = &thread->wait;
  int flags = argument(thread, flags_index);
  if (!wait->descriptor) {
    wait->result = injection_change(thread, flags_index, flags | O_NONBLOCK);
    if (wait->result < 0) {
      return wait->result == -ENXIO ? locks_retry(thread) : wait->result;
    }
    wait->descriptor = waits_borrow(thread, wait->result);
  }
  if ((flags & O_ACCMODE) == O_RDONLY && !has_writer(wait->descriptor)) {
    long result = locks_retry(thread);
    if (result != BLOCKED) {
      INJECT(thread, SYS_close, wait->result);
    }
    return result;
  }
  fcntl(wait->descriptor, F_SETFL, fcntl(wait->descriptor, F_GETFL) & ~O_NONBLOCK);
  waits_stir(host_of(thread));
  return wait->result;
}
