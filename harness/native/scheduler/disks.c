/* The calls that change, sync and lock files. A sync takes time and may fail, and a node may be killed before any change. */
#include "scheduler.h"

#include <sys/file.h>

#define SYNC_TIME_MAX (5 * TICK)
/* Some syncs take so long that other threads and nodes get far ahead. */
#define LONG_SYNC_TIME_MAX (40 * TICK)
#define SYNCS_PER_LONG_SYNC 8
#define LOCK_RETRY_TIME MILLISECOND

/* Counts one change. Returns true if it must not begin, because the program is killed before it, or because the disk hangs. */
static bool is_stopped(struct thread *thread) {
  struct disk *disk = &host_of(thread)->disk;
  struct wait *wait = &thread->wait;
  if (wait->is_repeat) {
    return false;
  }
  disk->change_number++;
  if (breakpoints_catch(thread, NULL)) {
    return true;
  }
  /* Only a node that is about to be killed pays for the names of its files. */
  if (disk->strike == 1 || disk->change_count + 1 == disk->first_hanging) {
    disk->stopped = changes_describe(thread);
  } else if (disk->strike == 2 || disk->change_count + 2 == disk->first_hanging) {
    disk->begun = changes_describe(thread);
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
    changes_tell_gap(host_of(thread));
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
  struct disk *disk = &host_of(thread)->disk;
  struct wait *wait = &thread->wait;
  if (!wait->is_repeat) {
    bool is_long = random_between(1, SYNCS_PER_LONG_SYNC) == 1;
    wait->progress = now + random_between(0, is_long ? LONG_SYNC_TIME_MAX : SYNC_TIME_MAX);
    disk->slowed_count += disk->sync_delay > 0;
  }
  /* The lab may change the delay meanwhile. */
  wait->wants_news = true;
  thread->due = clocks_round(wait->progress + disk->sync_delay);
  if (thread->due > now) {
    return BLOCKED;
  }
  if (!disk->fails_all && !disk->fails_next) {
    return 0;
  }
  disk->fails_next = false;
  disk->failed_count++;
  lab_tell_counts(host_of(thread));
  return -EIO;
}

/* The offset is -1 for the file's position. */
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
  pagecache_before_write(thread, offset < 0 ? lseek(thread->wait.descriptor, 0, SEEK_CUR) : offset, size);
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
    pagecache_flush_file(thread);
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
  pagecache_flush_file(thread);
  return PASS;
}

long disks_change_name(struct thread *thread) {
  if (is_stopped(thread)) {
    return BLOCKED;
  }
  renames_before_change(thread);
  return PASS;
}

long disks_map(struct thread *thread) {
  if (host_of(thread)->is_node && waits_take_descriptor(thread, 4) && S_ISREG(thread->wait.status.st_mode)) {
    pagecache_see_mapping(thread);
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
