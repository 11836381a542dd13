/* The calls on files, and the faults of a disk. The folder 'rules' decides what a power loss keeps. */
#ifndef DISK_H
#define DISK_H

#include "../threads/threads.h"
#include "rules/rules.h"

struct disk {
  /* Counts the changes of files. A replay gives each the same number. */
  int64_t change_number;
  /* The change that a strike or a hanging disk has stopped, and the one before it. */
  struct change stopped;
  struct change begun;
  int64_t sync_delay;
  bool fails_all;
  bool fails_next;
  int64_t failure;
  int64_t slowed_count;
  int64_t failed_count;
  /* The program is killed before this many-th change of a file, unless that is 0. */
  int64_t strike;
  /* Unless this is 0, that many-th change of a file hangs, and so do all later ones. */
  int64_t first_hanging;
  int64_t change_count;
  int64_t hung_count;
};

/* Is told what the faults of a disk have done. */
struct disk_observer {
  void (*sync_failed)(const struct host *);
  void (*change_hit)(const struct host *, const char *fate, const struct change *);
};

/* changes.c */
struct change changes_describe(const struct thread *thread, int64_t number);
struct place changes_find_place(const struct thread *thread, int base, uint64_t address);

/* disks.c */
void disks_begin(const struct disk_observer *observer);
struct disk *disk_of(const struct host *host);
void disks_see_start(const struct host *host);
void disks_see_kill(const struct host *host);
int disks_lose_power(const struct host *host);
file_writer disks_write;
handler disks_sync, disks_sync_all, disks_change_file, disks_change_name, disks_map, disks_submit, disks_flock, disks_lock_range;

#endif
