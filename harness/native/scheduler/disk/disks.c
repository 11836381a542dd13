/* The faults of a disk. A sync takes time, a sync or a write may fail, and a node may be killed before any change. */
#include "disk.h"

#include <sys/mman.h>

#define SYNC_TIME_MAX (5 * TICK)
/* Some syncs take so long that other threads and nodes get far ahead. */
#define LONG_SYNC_TIME_MAX (40 * TICK)
#define SYNCS_PER_LONG_SYNC 8

static struct disk disks[HOSTS_MAX];
static const struct disk_observer *observer;

void disks_begin(const struct disk_observer *own_observer) {
  observer = own_observer;
}

/* The lab mounts /dev/shm before it makes any other file of a host. The scheduler must not read a clock, so it makes a file. */
static int64_t find_true_start(const struct host *host, int root) {
  struct stat status = {0};
  if (!host->namespaces || fstatat(root, "dev/shm", &status, 0)) {
    int probe = memfd_create("", MFD_CLOEXEC);
    fstat(probe, &status);
    close(probe);
  }
  return from_timespec(status.st_ctim);
}

void disks_add(const struct host *host) {
  int root = namespaces_open_root(host);
  disk_of(host)->true_start = find_true_start(host, root);
  if (host->is_node) {
    files_begin(host, root);
  } else {
    close(root);
  }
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
  if (change->call.verb) {
    observer->change_hit(host, fate, change);
  }
}

/* Tells between which two changes the node was killed. */
void disks_see_kill(const struct host *host) {
  struct disk *disk = disk_of(host);
  if (disk->stopped.call.verb && disk->begun.call.number + 1 == disk->stopped.call.number) {
    tell(host, "BEGUN", &disk->begun);
  }
  tell(host, "PREVENTED", &disk->stopped);
  disk->stopped.call.verb = NULL;
}

static void tell_undone(const struct host *host, const struct change *change) {
  tell(host, "UNDONE", change);
}

/* Returns how many files and names have lost something. */
int disks_lose_power(const struct host *host, enum severity severity, uint64_t seed) {
  return power_lose(journal_of(host), severity, seed, tell_undone);
}

/* Counts one change. Returns true if it must not begin, because the program is killed before it, or because the disk hangs. */
bool disks_stop_change(struct thread *thread) {
  struct disk *disk = disk_of(host_of(thread));
  struct wait *wait = &thread->wait;
  if (wait->is_repeat) {
    return false;
  }
  disk->change_number++;
  if (breakpoints_catch_change(thread, disk->change_number)) {
    return true;
  }
  disk->awaits_name &= !changes_is_of_name(thread);
  /* Only a node that is about to be killed pays for the names of its files. */
  if (disk->strike == 1 || disk->change_count + 1 == disk->first_hanging) {
    disk->stopped = changes_describe(thread);
  } else if (disk->strike == 2 || disk->change_count + 2 == disk->first_hanging) {
    disk->begun = changes_describe(thread);
  }
  wait->is_hanging = disk->first_hanging > 0 && !disk->awaits_name && ++disk->change_count >= disk->first_hanging;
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

/* Returns whether this write must fail. */
bool disks_fail_write(const struct thread *thread) {
  struct disk *disk = disk_of(host_of(thread));
  if (disk->fails_writes) {
    disk->failed_count++;
    observer->sync_failed(host_of(thread));
  }
  return disk->fails_writes;
}

/* Returns 0 when the disk has done its work. No signal interrupts that. */
long disks_await(struct thread *thread) {
  struct disk *disk = disk_of(host_of(thread));
  struct wait *wait = &thread->wait;
  if (!wait->is_repeat) {
    /* Before a power loss, each is long, so that more happens meanwhile. */
    bool is_long = random_between(1, SYNCS_PER_LONG_SYNC) == 1 || disk->cut > 0;
    wait->progress = now + random_between(0, is_long ? LONG_SYNC_TIME_MAX : SYNC_TIME_MAX);
    disk->slowed_count += disk->sync_delay > 0;
  }
  /* The lab may change the delay meanwhile. */
  wait->wants_news = true;
  thread->due = tick_after(wait->progress + disk->sync_delay);
  if (thread->due > now) {
    return BLOCKED;
  }
  if (disk->cut > 0 && --disk->cut == 0) {
    host_of(thread)->is_off = true;
    thread->process->program->is_paused = true;
    observer->power_cut(host_of(thread));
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

/* Returns null if a power loss cannot hit the file. */
struct file *disks_track(const struct thread *thread, const struct open_file *opened) {
  struct journal *journal = journal_of(host_of(thread));
  return journal && S_ISREG(opened->status.st_mode) ? files_track(journal, opened) : NULL;
}
