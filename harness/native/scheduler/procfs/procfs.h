/* What a program learns about its machine and itself. The kernel's figures differ in each run, so these are fixed. */
#ifndef PROCFS_H
#define PROCFS_H

#include "../threads/threads.h"

#define MEMORY_KILOBYTES (8L << 20)
#define FREE_KILOBYTES (6L << 20)
/* The unit of processor times. */
#define JIFFY (10 * MILLISECOND)

/* A read of a file whose text is replaced. */
struct reading {
  struct thread *thread;
  const char *path;
  /* What the kernel shows. */
  const char *true_text;
  FILE *text;
};

struct fixed_file {
  /* For fnmatch. */
  const char *pattern;
  /* One of these two. */
  const char *text;
  void (*print)(const struct reading *);
};

/* machine.c */
extern const struct fixed_file machine_files[];
handler machine_sysinfo;

/* processes.c */
extern const struct fixed_file process_files[];

/* reads.c */
struct field {
  const char *label;
  long value;
};

void reads_print_fields(const struct reading *reading, const struct field *fields, long others);
handler reads_file;

#endif
