/* What all layers need: the hosts, the virtual time, chance and memory. All times are nanoseconds. */
#ifndef BASE_H
#define BASE_H

#include "../../tracing/tracing.h"

#include <sys/param.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>

#define MICROSECOND 1000L
#define MILLISECOND 1000000L
#define SECOND 1000000000L
/* A longer span never ends. This keeps all sums from overflowing. */
#define SECONDS_MAX 6000000000L

/*
 * All waits end at a multiple of this. So one more reading of the clock, as for a line in a log, shifts nothing.
 * With a round number, two turns would often be exactly one timeout apart, and that nanosecond would decide.
 */
#define TICK 100618L

#define HOSTS_MAX 64
#define NAME_SIZE 64

/* Loops over a TAILQ whose entries have the field 'link'. The body may remove the present entry. */
#define FOREACH(type, entry, list) \
  for (struct type *entry = TAILQ_FIRST(list), *entry##_next; entry && (entry##_next = TAILQ_NEXT(entry, link), true); entry = entry##_next)

/* A machine of the simulation. Each layer keeps its own state of a host, in an array like 'hosts'. */
struct host {
  char name[NAME_SIZE];
  /* A process in the host's namespaces, as the lab numbers it; or 0 for those of the scheduler. */
  pid_t namespaces;
  uint32_t address;
  /* The port that the user has declared for the node, or 0. */
  uint16_t port;
  /* Only nodes have faults. */
  bool is_node;
  /* Whether its 127.0.0.1 also leads to the ports of other hosts. */
  bool forwards;
  /* Whether all connections seem to come from 127.0.0.1. */
  bool hides_callers;
  /* From the loss of its power until its next start. */
  bool is_off;
};

/* failure.c */
_Noreturn void fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
void *allocate(size_t size);
void *reallocate(void *memory, size_t size);

/* hosts.c */
extern struct host hosts[HOSTS_MAX];
extern int host_count;
struct host *add_host(const char *name);

/* notices.c */
typedef void notice_observer(const struct host *host, const char *text);
void notices_begin(notice_observer *observer);
void notice(const struct host *host, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* random.c */
void random_begin(uint64_t seed);
uint64_t random_next(uint64_t *state);
int64_t random_between(int64_t least, int64_t most);

/* time.c */
extern int64_t now;
extern int64_t start_date;
void time_begin(void);
int64_t tick_after(int64_t time);
int64_t from_timespec(struct timespec time);
int64_t from_timeval(struct timeval time);
struct timespec to_timespec(int64_t time);
struct timeval to_timeval(int64_t time);

#endif
