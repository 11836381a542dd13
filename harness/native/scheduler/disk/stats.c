/* The calls that read and set the times of files. A file shows its host's clock at its last change. */
#include "disk.h"

#include <sys/sysmacros.h>

/* What the lab has made for this run has the date of the start. Older files keep their times, on which caches rely. */
static struct timespec steady(const struct thread *thread, struct timespec true_time) {
  return from_timespec(true_time) >= disk_of(host_of(thread))->true_start ? to_timespec(start_date) : true_time;
}

/* As with the option noatime, a read changes no time. */
static struct file_times shown(const struct thread *thread, const struct stat *status) {
  const struct file_times *known = times_find(status->st_dev, status->st_ino);
  struct timespec modified = steady(thread, status->st_mtim);
  return known ? *known : (struct file_times){modified, modified, steady(thread, status->st_ctim), modified};
}

static struct file_times *keep(const struct thread *thread, const struct stat *status) {
  return times_add(status->st_dev, status->st_ino, shown(thread, status));
}

void stats_touch(const struct thread *thread, const struct stat *status, enum touch touch) {
  struct file_times *times = keep(thread, status);
  times->changed = to_timespec(clocks_peek_wall(thread));
  if (touch != TOUCH_INODE) {
    times->modified = times->changed;
  }
  if (touch == TOUCH_BIRTH) {
    times->accessed = times->born = times->changed;
  }
}

/* Programs look at the size of a file before they load it. A cache of the runtime does not count. */
static void see_look(struct thread *thread, const struct stat *status) {
  if (breakpoints_wants(thread, CATCH_LOAD) && S_ISREG(status->st_mode) && times_find(status->st_dev, status->st_ino) &&
      waits_take_descriptor(thread, 0) && thread->wait.status.st_ino == status->st_ino) {
    char path[SHORT_PATH_SIZE];
    struct open_file opened = file_of(thread);
    files_name(opened.descriptor, path, sizeof path);
    if (files_is_on_disk(journal_of(host_of(thread)), &opened, path)) {
      breakpoints_see_load(thread);
    }
  }
}

/* stat, lstat, fstat and newfstatat */
long stats_get(struct thread *thread) {
  uint64_t address = argument(thread, call_of(thread) == SYS_newfstatat ? 2 : 1);
  long result = injection_pass(thread);
  struct stat status;
  if (result == 0 && LOAD(thread, address, status)) {
    see_look(thread, &status);
    struct file_times times = shown(thread, &status);
    status.st_atim = times.accessed;
    status.st_mtim = times.modified;
    status.st_ctim = times.changed;
    STORE(thread, address, status);
  }
  return result;
}

static struct timespec from_statx(struct statx_timestamp time) {
  return (struct timespec){time.tv_sec, time.tv_nsec};
}

static struct statx_timestamp to_statx(struct timespec time) {
  return (struct statx_timestamp){.tv_sec = time.tv_sec, .tv_nsec = time.tv_nsec};
}

long stats_get_extended(struct thread *thread) {
  long result = injection_change(thread, 3, argument(thread, 3) | STATX_INO | STATX_MTIME | STATX_CTIME);
  struct statx status;
  if (result == 0 && LOAD(thread, argument(thread, 4), status)) {
    struct stat plain = {.st_dev = makedev(status.stx_dev_major, status.stx_dev_minor), .st_ino = status.stx_ino};
    plain.st_mtim = from_statx(status.stx_mtime);
    plain.st_ctim = from_statx(status.stx_ctime);
    struct file_times times = shown(thread, &plain);
    status.stx_atime = to_statx(times.accessed);
    status.stx_mtime = to_statx(times.modified);
    status.stx_ctime = to_statx(times.changed);
    status.stx_btime = to_statx(times.born);
    STORE(thread, argument(thread, 4), status);
  }
  return result;
}

static bool find_target(struct thread *thread, struct path_argument given, bool follows_link, struct stat *status) {
  char path[PATH_MAX];
  if (!argument(thread, given.name)) {
    bool is_open = waits_take_descriptor(thread, 0);
    *status = thread->wait.status;
    return is_open;
  }
  if (!paths_resolve(thread, given, follows_link, path)) {
    return false;
  }
  struct open_file opened = paths_open(thread, path);
  close(opened.descriptor);
  *status = opened.status;
  return opened.descriptor >= 0;
}

static void set_time(struct timespec *time, long wish, struct timespec present, struct timespec stored) {
  if (wish != UTIME_OMIT) {
    *time = wish == UTIME_NOW ? present : stored;
  }
}

/* utime, utimes, futimesat and utimensat. The kernel stores the times that the program has named. */
long stats_set_times(struct thread *thread) {
  bool is_modern = call_of(thread) == SYS_utimensat;
  struct path_argument given = is_modern || call_of(thread) == SYS_futimesat ? (struct path_argument){0, 1} : (struct path_argument){-1, 0};
  uint64_t address = argument(thread, given.name + 1);
  struct timespec wishes[2] = {{.tv_nsec = address ? 0 : UTIME_NOW}, {.tv_nsec = address ? 0 : UTIME_NOW}};
  struct stat status;
  if (is_modern && address) {
    LOAD(thread, address, wishes);
  }
  long result = injection_pass(thread);
  if (result == 0 && find_target(thread, given, !is_modern || !(argument(thread, 3) & AT_SYMLINK_NOFOLLOW), &status)) {
    stats_touch(thread, &status, TOUCH_INODE);
    struct file_times *times = keep(thread, &status);
    set_time(&times->accessed, wishes[0].tv_nsec, times->changed, status.st_atim);
    set_time(&times->modified, wishes[1].tv_nsec, times->changed, status.st_mtim);
  }
  return result;
}
