/* The calls that wait for several descriptors. */
#include "threads.h"

#define DESCRIPTORS_MAX (1 << 20)
#define SET_COUNT 3
#define WORD_BITS 64

static int64_t in_milliseconds(int count) {
  return count < 0 ? NEVER : count * MILLISECOND;
}

/* Returns -1 if the timeout is invalid. */
static int64_t in_timespec(struct thread *thread, int index) {
  struct timespec span;
  return !argument(thread, index) ? NEVER : LOAD(thread, argument(thread, index), span) ? from_timespec(span) : -1;
}

static int64_t in_timeval(struct thread *thread, int index) {
  struct timeval span;
  return !argument(thread, index) ? NEVER : LOAD(thread, argument(thread, index), span) ? from_timeval(span) : -1;
}

/* Returns false if the thread has no such descriptor. The kernel then answers at once. */
static bool watch(struct thread *thread, int descriptor, short events) {
  int copy = waits_borrow(thread, descriptor);
  if (copy >= 0) {
    waits_watch(thread, copy, events);
  }
  return copy >= 0;
}

/* A call that does not wait must still see a socket that was closed in this turn. */
static void see_closes_if(bool is_hurried) {
  if (is_hurried) {
    tokens_reap_closed();
  }
}

long polls_epoll(struct thread *thread) {
  long call = call_of(thread);
  int64_t timeout = call == SYS_epoll_wait || call == SYS_epoll_pwait ? in_milliseconds(argument(thread, 3)) : in_timespec(thread, 3);
  if (timeout <= 0 || (int)argument(thread, 2) <= 0 || !waits_take_descriptor(thread, 0)) {
    return PASS;
  }
  thread->wait.signal_mask = call == SYS_epoll_wait ? 0 : argument(thread, 4);
  waits_limit(thread, timeout);
  waits_watch(thread, thread->wait.descriptor, POLLIN);
  return waits_is_ready(thread) ? PASS : waits_block(thread, 0, -EINTR);
}

/* Answers a poll of which a token cannot show the whole result. Returns the number of ready descriptors, or 0 if there is no such token. */
static long poll_corrected(struct thread *thread, struct pollfd *list, size_t count) {
  bool is_corrected = false;
  long ready_count = 0;
  const struct pollfd *watched = thread->wait.watched;
  for (struct pollfd *one = list; one < list + count; one++) {
    if (one->fd >= 0) {
      short correction = tokens_correction_of(watched->fd);
      one->revents = (watched++->revents & ~(correction == POLLERR ? POLLIN : 0)) | correction;
      is_corrected |= correction != 0;
      ready_count += one->revents != 0;
    }
  }
  return is_corrected ? ready_count : 0;
}

static long poll_list(struct thread *thread, struct pollfd *list, size_t count, bool may_wait) {
  if (!memory_read(thread->process->memory, argument(thread, 0), list, count * sizeof *list)) {
    return PASS;
  }
  for (size_t index = 0; index < count; index++) {
    list[index].revents = 0;
    if (list[index].fd >= 0 && !watch(thread, list[index].fd, list[index].events)) {
      return PASS;
    }
  }
  bool is_ready = waits_is_ready(thread);
  long result = poll_corrected(thread, list, count);
  result = result ? result : is_ready || !may_wait ? PASS : waits_block(thread, 0, -EINTR);
  if (result >= 0 || result == -EINTR) {
    memory_write(thread->process->memory, argument(thread, 0), list, count * sizeof *list);
  }
  return result;
}

long polls_poll(struct thread *thread) {
  bool is_plain = call_of(thread) == SYS_poll;
  int64_t timeout = is_plain ? in_milliseconds(argument(thread, 2)) : in_timespec(thread, 2);
  size_t count = (unsigned)argument(thread, 1);
  see_closes_if(timeout == 0);
  if (timeout < 0 || (timeout == 0 && !tokens_have_corrections()) || count > DESCRIPTORS_MAX) {
    return PASS;
  }
  thread->wait.signal_mask = is_plain ? 0 : argument(thread, 3);
  waits_limit(thread, timeout);
  struct pollfd *list = allocate(count * sizeof *list);
  long result = poll_list(thread, list, count, timeout > 0);
  free(list);
  return result;
}

/* Returns whether select would return at once. */
static bool watch_set(struct thread *thread, uint64_t set, int count, short events) {
  uint64_t word = 0;
  for (int descriptor = 0; set && descriptor < count; descriptor++) {
    if (descriptor % WORD_BITS == 0 && !LOAD(thread, set + descriptor / CHAR_BIT, word)) {
      return true;
    }
    if ((word >> descriptor % WORD_BITS & 1) && !watch(thread, descriptor, events)) {
      return true;
    }
  }
  return false;
}

/* Unlike poll, select overlooks a hang-up unless it is asked for input. Such a descriptor is not watched any longer. */
static bool is_selected(struct thread *thread) {
  struct wait *wait = &thread->wait;
  size_t count = waits_is_ready(thread) ? wait->watched_count : 0;
  for (struct pollfd *one = wait->watched; one < wait->watched + count; one++) {
    if (one->revents & one->events) {
      return true;
    }
    if (one->revents) {
      close(one->fd);
      one->fd = -1;
    }
  }
  return false;
}

static void clear_set(struct thread *thread, uint64_t set, int count) {
  uint64_t word = 0;
  for (int descriptor = 0; set && descriptor < count; descriptor += WORD_BITS) {
    STORE(thread, set + descriptor / CHAR_BIT, word);
  }
}

static void tell_time_left(struct thread *thread) {
  int64_t left = clocks_left(host_of(thread), thread->wait.deadline);
  struct timeval coarse = to_timeval(left);
  struct timespec fine = to_timespec(left);
  if (call_of(thread) == SYS_select) {
    STORE(thread, argument(thread, 4), coarse);
  } else {
    STORE(thread, argument(thread, 4), fine);
  }
}

long polls_select(struct thread *thread) {
  static const short events[SET_COUNT] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  bool is_plain = call_of(thread) == SYS_select;
  int64_t timeout = is_plain ? in_timeval(thread, 4) : in_timespec(thread, 4);
  int count = argument(thread, 0);
  see_closes_if(timeout == 0);
  if (timeout <= 0 || count < 0) {
    return PASS;
  }
  if (!is_plain && argument(thread, 5)) {
    LOAD(thread, argument(thread, 5), thread->wait.signal_mask);
  }
  waits_limit(thread, timeout);
  for (int set = 0; set < SET_COUNT; set++) {
    if (watch_set(thread, argument(thread, 1 + set), count, events[set])) {
      return PASS;
    }
  }
  /* The kernel would write the true time that is left. */
  long result = is_selected(thread) ? injection_pass(thread) : waits_block(thread, 0, -EINTR);
  for (int set = 0; set < SET_COUNT && result == 0; set++) {
    clear_set(thread, argument(thread, 1 + set), count);
  }
  if (result != BLOCKED && timeout != NEVER) {
    tell_time_left(thread);
  }
  return result;
}
