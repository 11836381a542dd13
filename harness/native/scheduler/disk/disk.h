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
  bool fails_writes;
  int64_t failure;
  int64_t slowed_count;
  int64_t failed_count;
  /* The program is killed before this many-th change of a file, unless that is 0. */
  int64_t strike;
  /* The power fails just before the end of this many-th sync, unless that is 0. */
  int64_t cut;
  /* Unless this is 0, that many-th change of a file hangs, and so do all later ones. */
  int64_t first_hanging;
  /* Whether that count waits for a change of a name: a file is created, renamed or deleted. */
  bool awaits_name;
  int64_t change_count;
  int64_t hung_count;
  /* A true time. A file that is younger was made for this run. */
  int64_t true_start;
};

/* Is told what the faults of a disk have done. */
struct disk_observer {
  void (*sync_failed)(const struct host *);
  void (*change_hit)(const struct host *, const char *fate, const struct change *);
  void (*power_cut)(const struct host *);
};

/* changes.c */
struct call_stamp changes_stamp(const struct thread *thread);
struct change changes_describe(const struct thread *thread);
bool changes_is_of_name(const struct thread *thread);

/* disks.c */
void disks_begin(const struct disk_observer *observer);
void disks_add(const struct host *host);
struct disk *disk_of(const struct host *host);
void disks_see_start(const struct host *host);
void disks_see_kill(const struct host *host);
int disks_lose_power(const struct host *host, enum severity severity, uint64_t seed);
bool disks_stop_change(struct thread *thread);
bool disks_fail_write(const struct thread *thread);
long disks_await(struct thread *thread);
struct file *disks_track(const struct thread *thread, const struct open_file *opened);

static inline struct open_file file_of(const struct thread *thread) {
  return (struct open_file){thread->wait.descriptor, thread->wait.status};
}

/* fifos.c */
long fifos_open(struct thread *thread, int flags_index);

/* folders.c */
void folders_see_creation(struct thread *thread, const char *path);
handler folders_create, folders_delete, folders_rename;

/* locks.c */
long locks_retry(struct thread *thread);
handler locks_flock, locks_range;

/* opens.c */
handler opens_call, opens_truncate;

/* paths.c */
struct path_argument {
  /* The indexes of the call's arguments. Without a folder, the first is -1. */
  int base;
  int name;
};

bool paths_resolve(const struct thread *thread, struct path_argument given, bool follows_link, char path[PATH_MAX]);
struct open_file paths_open(const struct thread *thread, const char *path);
mode_t paths_peek(const struct thread *thread, struct path_argument given);

/* stats.c */
enum touch {
  TOUCH_INODE,
  TOUCH_CONTENT,
  TOUCH_BIRTH
};

void stats_touch(const struct thread *thread, const struct stat *status, enum touch touch);
handler stats_get, stats_get_extended, stats_set_times;

/* syncs.c */
long syncs_await(struct thread *thread, const struct stat *status, bool is_only_data);
handler syncs_file, syncs_mapping, syncs_all;

/* writes.c */
file_writer writes_plain;
long writes_resize(struct thread *thread, const struct open_file *opened, off_t size);
handler writes_with_flags, writes_truncate, writes_allocate, writes_copy, writes_map, writes_submit;

#endif
