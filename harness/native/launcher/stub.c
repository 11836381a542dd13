/*
 * The clock functions that run inside a traced process. vdso.c copies the section "stub" there, so its code must refer to nothing
 * outside the section: no library, no global variable, no table of constants.
 */
#include "launcher.h"

#define IN_STUB __attribute__((section("stub"), noinline, used))

/* The assembler reserves the data, because C cannot put data and code into one section. */
__asm__(".pushsection stub,\"ax\"\n.balign 16\n.globl stub_data\n.hidden stub_data\nstub_data: .zero 120\n.popsection");
_Static_assert(sizeof(struct stub_data) == 120, "the size that is reserved above");

/* Finds the data relative to the running code, wherever that was copied to. */
ALWAYS_INLINE const volatile struct stub_data *own_data(void) {
  const volatile struct stub_data *data = NULL;
#if defined(__x86_64__)
  __asm__("lea stub_data(%%rip), %0" : "=r"(data));
#else
  __asm__("adr %0, stub_data" : "=r"(data));
#endif
  return data;
}

IN_STUB long stub_clock_gettime(int clock, struct timespec *time) {
  const volatile struct stub_data *data = own_data();
  enum scale scale = (unsigned)clock < CLOCK_ID_COUNT ? data->scale_of_clock[clock] : NO_SCALE;
  uint8_t sequence;
  int64_t true_time;
  int64_t offset;
  do {
    sequence = data->sequence;
    __atomic_thread_fence(__ATOMIC_ACQUIRE);
    long error = data->true_clock_gettime(clock, time);
    if (error || scale == NO_SCALE) {
      return error;
    }
    true_time = time->tv_sec * SECOND + time->tv_nsec;
    offset = skew_offset(&data->skew, scale, true_time);
    __atomic_thread_fence(__ATOMIC_ACQUIRE);
  } while (sequence % 2 || sequence != data->sequence);
  if (!offset) {
    return 0;
  }
  uint64_t wrong_time = true_time + offset;
  time->tv_sec = wrong_time / SECOND;
  time->tv_nsec = wrong_time % SECOND;
  if (is_wall_scale(scale)) {
    data->reads->wall++;
  } else {
    data->reads->monotonic++;
  }
  return 0;
}

IN_STUB long stub_gettimeofday(struct timeval *time, struct timezone *zone) {
  struct timespec now;
  stub_clock_gettime(CLOCK_REALTIME, &now);
  if (time) {
    time->tv_sec = now.tv_sec;
    time->tv_usec = now.tv_nsec / 1000;
  }
  if (zone) {
    zone->tz_minuteswest = 0;
    zone->tz_dsttime = 0;
  }
  return 0;
}

IN_STUB long stub_time(long *seconds) {
  struct timespec now;
  stub_clock_gettime(CLOCK_REALTIME, &now);
  if (seconds) {
    *seconds = now.tv_sec;
  }
  return now.tv_sec;
}
