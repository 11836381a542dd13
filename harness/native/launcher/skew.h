/* How wrong the clocks are. The tracer and the stub in each traced process (stub.c) compute with the same code. */
#ifndef SKEW_H
#define SKEW_H

#include <stdint.h>
#include <sys/time.h>
#include <time.h>

#define SECOND 1000000000L
#define MILLISECOND 1000000L

/* A gain is (rate - 1) in units of 1/1024: 0 for a correct clock, 1024 for double speed, -512 for half speed. */
#define GAIN_BITS 10
#define GAIN_UNIT (1 << GAIN_BITS)

#define CLOCK_ID_COUNT (CLOCK_TAI + 1)

/* Clocks that count from the same origin share a scale, for example CLOCK_MONOTONIC and CLOCK_MONOTONIC_COARSE. */
enum scale {
  NO_SCALE = -1,
  SCALE_REALTIME,
  SCALE_TAI,
  SCALE_MONOTONIC,
  SCALE_RAW,
  SCALE_BOOTTIME,
  SCALE_COUNT
};

/* The true time at which the rate changes, and the clock's offset at that time. Both are in nanoseconds. */
struct bend {
  int64_t time;
  int64_t offset;
};

/*
 * A wrong time is a rising function of the true time of the same clock, and of nothing else. So a monotonic clock never goes back.
 * The gain before the bend matters to coarse clocks, which lag by a few milliseconds.
 */
struct skew {
  struct bend bends[SCALE_COUNT];
  int32_t gain_before;
  int32_t gain_after;
};

/* The stub cannot call a function outside itself. */
#define ALWAYS_INLINE static inline __attribute__((always_inline))

ALWAYS_INLINE int is_wall_scale(enum scale scale) {
  return scale == SCALE_REALTIME || scale == SCALE_TAI;
}

ALWAYS_INLINE int64_t skew_offset(const volatile struct skew *skew, enum scale scale, int64_t true_time) {
  int64_t since_bend = true_time - skew->bends[scale].time;
  int64_t gain = since_bend < 0 ? skew->gain_before : skew->gain_after;
  return skew->bends[scale].offset + ((since_bend * gain) >> GAIN_BITS);
}

/* How often a process has read a wrong clock. Threads may lose an increment, because only growth matters. */
struct read_counts {
  uint32_t wall;
  uint32_t monotonic;
};

/* The stub's data. The program can only read it; the tracer writes it through /proc/ID/mem. */
struct stub_data {
  uint16_t magic;
  /* A sequence lock: the number is odd while the tracer changes the skew. */
  uint8_t sequence;
  int8_t scale_of_clock[CLOCK_ID_COUNT];
  struct read_counts *reads;
  int (*true_clock_gettime)(int, struct timespec *);
  struct skew skew;
};

long stub_clock_gettime(int clock, struct timespec *time);
long stub_gettimeofday(struct timeval *time, struct timezone *zone);
long stub_time(long *seconds);

#endif
