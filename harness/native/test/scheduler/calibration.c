/*
 * calibration monotonic|wall|processor|call|counter FACTOR NANOSECONDS
 *
 * Repeats some work more and more often, until this clock shows that it took so long. .NET does that twenty times in a row.
 * With a factor of 1 the work stays the same, and the program prints how long 100 rounds took.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define LOOP_COUNT 4
#define STEADY_ROUNDS 100

static long read_counter(void) {
  unsigned long value = 0;
#if defined(__x86_64__)
  value = __builtin_ia32_rdtsc();
#else
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(value));
#endif
  return value;
}

static long read_clock(const char *name) {
  struct timespec time = {0};
  if (strcmp(name, "counter") == 0) {
    return read_counter();
  } else if (strcmp(name, "call") == 0) {
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &time);
  } else if (strcmp(name, "processor") == 0) {
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  } else {
    clock_gettime(strcmp(name, "wall") == 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC, &time);
  }
  return time.tv_sec * 1000000000 + time.tv_nsec;
}

static long measure(const char *clock, int repetitions) {
  long began = read_clock(clock);
  for (volatile int done = 0; done < repetitions; done++) {
  }
  return read_clock(clock) - began;
}

int main(int count, char **words) {
  if (count != 4) {
    return 2;
  }
  int factor = atoi(words[2]);
  long total = 0;
  for (int round = 0; factor == 1 && round < STEADY_ROUNDS; round++) {
    total += measure(words[1], 1 << 17);
  }
  for (int loop = 0; factor > 1 && loop < LOOP_COUNT; loop++) {
    long span = 0;
    for (int repetitions = 1; span < atol(words[3]); repetitions *= factor) {
      span = measure(words[1], repetitions);
    }
    total += span;
  }
  printf("%ld\n", total);
}
