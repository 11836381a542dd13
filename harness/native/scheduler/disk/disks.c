/* The calls that change, sync and lock files. A sync takes time and may fail, and a node may be killed before any change. */
#include "disk.h"

#include <sys/file.h>

#define SYNC_TIME_MAX (5 * TICK)
/* Some syncs take so long that other threads and nodes get far ahead. */
#define LONG_SYNC_TIME_MAX (40 * TICK)
#define SYNCS_PER_LONG_SYNC 8
#define LOCK_RETRY_TIME MILLISECOND

static struct disk disks[HOSTS_MAX];
static const struct disk_observer *observer;

void disks_begin(const struct disk_observer *own_observer) {
  observer = own_observer;
  pagecache_begin();
}

struct disk *disk_of(const struct host *host) {
  return &disks[host - hosts];
}

/* A new program does not inherit the faults that waited for its predecessor. */
void disks_see_start(const struct host *host) {
  disk_of(host)->strike = 0;
  disk_of(host)->fails_next = false;
}

static void tell(const struct host *host, const char *fate, const struct change *change) {
  if (change->verb) {
    observer->change_hit(host, fate, change);
  }
}

/* Tells between which two changes the node was killed. */
void disks_see_kill(const struct host *host) {
  struct disk *disk = disk_of(host);
  if (disk->stopped.verb && disk->begun.number + 1 == disk->stopped.number) {
    tell(host, "BEGUN", &disk->begun);
  }
  tell(host, "PREVENTED", &disk->stopped);
  disk->stopped.verb = NULL;
}

static void tell_undone(const struct host *host, const struct change *change) {
  tell(host, "UNDONE", change);
}

/* Returns how many files have lost data. */
int disks_lose_power(const struct host *host) {
  return pagecache_lose(host, tell_undone);
}

static struct open_file file_of(const struct thread *thread) {
  return (struct open_file){thread->wait.descriptor, thread->wait.status};
}

static void flush_file(const struct thread *thread) {
  struct open_file file = file_of(thread);
  pagecache_flush_file(host_of(thread), &file);
}

static struct change describe(const struct thread *thread) {
  return changes_describe(thread, disk_of(host_of(thread))->change_number);
}

/* Counts one change. Returns true if it must not begin, because the program is killed before it, or because the disk hangs. */
static bool is_stopped(struct thread *thread) {
  struct disk *disk = disk_of(host_of(thread));
  struct wait *wait = &thread->wait;
  if (wait->is_repeat) {
    return false;
  }
  disk->change_number++;
  if (breakpoints_catch_change(thread, disk->change_number)) {
    return true;
  }
  /* Only a node that is about to be killed pays for the names of its files. */
  if (disk->strike == 1 || disk->change_count + 1 == disk->first_hanging) {
    disk->stopped = describe(thread);
  } else if (disk->strike == 2 || disk->change_count + 2 == disk->first_hanging) {
    disk->begun = describe(thread);
  }
  wait->is_hanging = disk->first_hanging > 0 && ++disk->change_count >= disk->first_hanging;
  if (wait->is_hanging) {
    disk->hung_count++;
    wait->wants_news = true;
    thread->due = NEVER;
    return true;
  }
  bool is_struck = disk->strike > 0 && --disk->strike == 0;
  thread->process->program->is_doomed |= is_struck;
  if (is_struck) {
    disks_see_kill(host_of(thread));
  }
  return is_struck;
}

static bool is_log(const struct thread *thread) {
  struct program *program = thread->process->program;
  const struct stat *status = &thread->wait.status;
  bool is_same = status->st_ino == program->log_status.st_ino && status->st_dev == program->log_status.st_dev;
  program->has_logged |= is_same;
  return is_same;
}

/* Returns 0 when the disk has done its work. No signal interrupts that. */
static long await_disk(struct thread *thread) {
  struct disk *disk = disk_of(host_of(thread));
  struct wait *wait = &thread->wait;
  if (!wait->is_repeat) {
    bool is_long = random_between(1, SYNCS_PER_LONG_SYNC) == 1;
    wait->progress = now + random_between(0, is_long ? LONG_SYNC_TIME_MAX : SYNC_TIME_MAX);
    disk->slowed_count += disk->sync_delay > 0;
  }
  /* The lab may change the delay meanwhile. */
  wait->wants_news = true;
  thread->due = tick_after(wait->progress + disk->sync_delay);
  if (thread->due > now) {
    return BLOCKED;
  }
  if (!disk->fails_all && !disk->fails_next) {
    return 0;
  }
  disk->fails_next = false;
  disk->failed_count++;
  observer->sync_failed(host_of(thread));
  return -EIO;
}

long disks_write(struct thread *thread, off_t offset, size_t size) {
  if (is_log(thread) || !host_of(thread)->is_node) {
    return PASS;
  }
  int mode = fcntl(thread->wait.descriptor, F_GETFL);
  if ((mode & O_ACCMODE) == O_RDONLY) {
    return PASS;
  }
  if (mode & O_DSYNC) {
    long result = disks_sync(thread);
    return result ? result : PASS;
  }
  if (is_stopped(thread)) {
    return BLOCKED;
  }
  if (mode & O_APPEND) {
    offset = thread->wait.status.st_size;
  }
  struct open_file file = file_of(thread);
  struct change *first = pagecache_before_write(host_of(thread), &file, offset < 0 ? lseek(file.descriptor, 0, SEEK_CUR) : offset, size);
  if (first) {
    *first = describe(thread);
  }
  return PASS;
}

long disks_sync(struct thread *thread) {
  const struct stat *status = &thread->wait.status;
  if (!waits_take_descriptor(thread, 0) || !(S_ISREG(status->st_mode) || S_ISDIR(status->st_mode))) {
    return PASS;
  }
  if (is_log(thread)) {
    return 0;
  }
  long result = is_stopped(thread) ? BLOCKED : await_disk(thread);
  if (result == 0) {
    flush_file(thread);
  }
  return result;
}

long disks_sync_all(struct thread *thread) {
  long result = is_stopped(thread) ? BLOCKED : await_disk(thread);
  /* The call sync cannot report an error. */
  if (result == 0 || (result == -EIO && call_of(thread) == SYS_sync)) {
    pagecache_flush(host_of(thread));
    return 0;
  }
  return result;
}

/* A change other than a plain write reaches the disk at once, with all before it. */
long disks_change_file(struct thread *thread) {
  if (!waits_take_descriptor(thread, call_of(thread) == SYS_copy_file_range ? 2 : 0) || is_log(thread)) {
    return PASS;
  }
  if (is_stopped(thread)) {
    return BLOCKED;
  }
  flush_file(thread);
  return PASS;
}

static void before_rename(const struct thread *thread, bool has_bases) {
  struct place from = changes_find_place(thread, has_bases ? (int)argument(thread, 0) : AT_FDCWD, argument(thread, has_bases ? 1 : 0));
  struct place to = changes_find_place(thread, has_bases ? (int)argument(thread, 2) : AT_FDCWD, argument(thread, has_bases ? 3 : 1));
  renames_before_rename(host_of(thread), from, to, describe(thread));
}

long disks_change_name(struct thread *thread) {
  if (is_stopped(thread)) {
    return BLOCKED;
  }
  long call = call_of(thread);
  bool has_bases = call == SYS_renameat || (call == SYS_renameat2 && (int)argument(thread, 4) == 0);
  if (host_of(thread)->is_node && (call == SYS_rename || has_bases)) {
    before_rename(thread, has_bases);
  } else {
    renames_flush(host_of(thread));
  }
  return PASS;
}

long disks_map(struct thread *thread) {
  if (host_of(thread)->is_node && waits_take_descriptor(thread, 4) && S_ISREG(thread->wait.status.st_mode)) {
    struct open_file file = file_of(thread);
    pagecache_see_mapping(host_of(thread), &file);
  }
  return PASS;
}

/* Asynchronous writes count as synced. On the nodes' disks in memory, they are complete when the call returns. */
long disks_submit(struct thread *thread) {
  if (is_stopped(thread)) {
    return BLOCKED;
  }
  pagecache_flush(host_of(thread));
  return PASS;
}

static long try_lock(struct thread *thread, int without_waiting) {
  long result = injection_change(thread, 1, without_waiting);
  if (result != -EAGAIN && result != -EACCES) {
    return result;
  }
  thread->wait.deadline = clocks_after(thread, LOCK_RETRY_TIME);
  return waits_block(thread, BLOCKED, -ERESTARTSYS);
}

long disks_flock(struct thread *thread) {
  return try_lock(thread, argument(thread, 1) | LOCK_NB);
}

long disks_lock_range(struct thread *thread) {
  return try_lock(thread, (int)argument(thread, 1) == F_SETLKW ? F_SETLK : F_OFD_SETLK);
}
