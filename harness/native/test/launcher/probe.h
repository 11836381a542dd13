/* What the files of the probe share. probe.c says what the probe does. */
#ifndef PROBE_H
#define PROBE_H

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000L
#define MILLISECOND 1000000L
#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

/* A wait that ends this long after its deadline is wrong, however busy the machine is. */
#define LATE (30 * SECOND)

/* Waits until the deadline. Returns 0 after a timeout, or else an error number. */
typedef int (*deadline_wait)(int clock, const struct timespec *deadline);

int64_t now(int clock);
struct timespec to_timespec(int64_t time);
const char *punctuality(int clock, int64_t deadline);
int timeout_if(int expected_error, long result);
void report_deadline(const char *name, int clock, deadline_wait wait);

void probe_deadlines(void);
void probe_rings(void);
void probe_polled_ring(void);
void probe_signals(void);
void probe_children(void);

#endif
