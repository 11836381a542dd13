/*
 * The stub replaces the functions of the vDSO. exec.c copies its section into each process, so its code must refer to nothing outside:
 * no library, no global variable, no table of constants. The page behind it has the time.
 */
#include "threads.h"

/* A thread that reads the clock this often probably waits for the time to pass. */
#define READS_PER_TURN 1000

static inline __attribute__((always_inline, no_sanitize_undefined)) uint64_t read_clock(bool is_wall) {
  volatile struct shared_page *page = stub_find_page();
  if (page->read_count >= READS_PER_TURN && page->has_spare_reading) {
    page->has_spare_reading = false;
    return peek_page(page, is_wall);
  }
  if (page->read_count >= READS_PER_TURN) {
    stub_call_kernel(SYS_sched_yield, 0, NULL);
  }
  if (count_reading(page, (uintptr_t)__builtin_frame_address(0))) {
    stub_call_kernel(SYS_clock_gettime, SEARCH_CLOCK, NULL);
  }
  return read_page(page, is_wall);
}

IN_STUB long stub_clock_gettime(int clock, struct timespec *time) {
  if (is_processor_clock(clock) || clock > CLOCK_TAI) {
    return stub_call_kernel(SYS_clock_gettime, clock, time);
  }
  uint64_t shown = read_clock(is_wall_clock(clock));
  time->tv_sec = shown / SECOND;
  time->tv_nsec = shown % SECOND;
  return 0;
}

IN_STUB long stub_gettimeofday(struct timeval *time, struct timezone *zone) {
  uint64_t shown = read_clock(true);
  if (time) {
    time->tv_sec = shown / SECOND;
    time->tv_usec = shown % SECOND / MICROSECOND;
  }
  if (zone) {
    *zone = (struct timezone){0};
  }
  return 0;
}

IN_STUB long stub_time(long *seconds) {
  long shown = read_clock(true) / SECOND;
  if (seconds) {
    *seconds = shown;
  }
  return shown;
}

IN_STUB long stub_getcpu(unsigned *processor, unsigned *node) {
  if (processor) {
    *processor = 0;
  }
  if (node) {
    *node = 0;
  }
  return 0;
}

IN_STUB unsigned stub_random_word(void) {
  unsigned word = 0;
  stub_call_kernel(SYS_getrandom, (long)&word, (void *)sizeof word);
  return word;
}

/* Returns where a process has this function of the stub. */
uint64_t stub_address(const struct process *process, uintptr_t function) {
  return process->page->address - LARGEST_PAGE + function - (uintptr_t)__start_stub;
}
