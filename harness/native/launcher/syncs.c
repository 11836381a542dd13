/*
 * Delays syncs, or makes them fail, and notes which files get them.
 * A thread waits before its sync begins, so a power loss in that time loses the data.
 */
#include "launcher.h"

#include <sys/stat.h>

#define SYNCED_COUNT 32
/* Two numbers and two separators */
#define SYNCED_TEXT_SIZE 44

struct synced_file {
  ino_t inode;
  time_t second;
};

long syncs_slowed;
long syncs_failed;
long syncs_hung;
static long first_hanging;
/* Since first_hanging has changed. */
static long sync_count;
static int64_t delay;
static bool all_fail;
static bool next_fails;
static struct synced_file synced[SYNCED_COUNT];

static void fail_if_wanted(struct thread *thread) {
  if (!all_fail && !next_fails) {
    return;
  }
  machine_skip_call(thread->id, &thread->registers);
  machine_set_result(&thread->registers, -EIO);
  if (machine_store(thread->id, &thread->registers)) {
    next_fails = false;
    syncs_failed++;
    control_answer();
  }
}

static void release(struct thread *thread) {
  thread->held_since = 0;
  fail_if_wanted(thread);
  threads_resume(thread, 0);
}

static void set_hanging(long first) {
  sync_count = first == first_hanging ? sync_count : 0;
  first_hanging = first;
}

static bool hangs(void) {
  return first_hanging > 0 && sync_count >= first_hanging;
}

static void release_later(struct thread *thread) {
  threads_set_alarm(thread, hangs() ? INT64_MAX : thread->held_since + delay / clocks_speed(), release);
}

/* A new delay also applies to the threads that are already held. */
void syncs_set(long delay_ms, bool fail_all, long hang_from) {
  set_hanging(hang_from);
  delay = delay_ms * MILLISECOND;
  all_fail = fail_all;
  for (struct thread *thread = LIST_FIRST(&all_threads); thread; thread = LIST_NEXT(thread, link)) {
    if (thread->held_since) {
      release_later(thread);
    }
  }
}

void syncs_fail_next(bool fails) {
  next_fails = fails;
}

static void report_synced(void) {
  char line[SYNCED_COUNT * SYNCED_TEXT_SIZE] = "";
  size_t length = 0;
  for (int i = 0; i < SYNCED_COUNT && synced[i].inode; i++) {
    length += snprintf(line + length, sizeof line - length, "%lu:%ld ", (unsigned long)synced[i].inode, (long)synced[i].second);
  }
  control_tell_synced(line);
}

/* Keeps the files that were synced last. An inode stays the same if its file is renamed. */
static void note_file(struct thread *thread) {
  char path[PATH_MAX];
  struct stat file;
  snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->id, (int)machine_argument(&thread->registers, 0));
  if (machine_call(&thread->registers) == SYS_msync || stat(path, &file) || !S_ISREG(file.st_mode)) {
    return;
  }
  struct synced_file *place = synced;
  for (struct synced_file *other = synced; other < synced + SYNCED_COUNT && place->inode != file.st_ino; other++) {
    if (other->inode == file.st_ino || other->second < place->second) {
      place = other;
    }
  }
  time_t now = true_time(CLOCK_REALTIME) / SECOND;
  if (place->inode != file.st_ino || place->second != now) {
    *place = (struct synced_file){file.st_ino, now};
    report_synced();
  }
}

void syncs_start(struct thread *thread) {
  note_file(thread);
  set_hanging(control_first_hanging());
  sync_count++;
  if (!delay && !hangs()) {
    fail_if_wanted(thread);
    return;
  }
  syncs_slowed += delay > 0;
  syncs_hung += hangs();
  thread->held_since = true_time(CLOCK_MONOTONIC);
  release_later(thread);
}
