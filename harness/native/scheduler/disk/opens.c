/* The calls that open a file by its path, and may create or empty it. */
#include "disk.h"

/* The first write to a file of an overlay's lower layer may give it another inode. So that happens here, before it is tracked. */
static struct open_file open_for_change(const struct thread *thread, const char *path) {
  struct open_file opened = paths_open(thread, path);
  if (S_ISREG(opened.status.st_mode) && journal_of(host_of(thread))) {
    close(files_reopen(opened.descriptor, O_WRONLY));
    fstat(opened.descriptor, &opened.status);
  }
  return opened;
}

static void see_opened(struct thread *thread, int descriptor, int flags, const struct open_file *before) {
  struct open_file opened = {.descriptor = waits_borrow(thread, descriptor)};
  bool is_unnamed = (flags & O_TMPFILE) == O_TMPFILE;
  if (fstat(opened.descriptor, &opened.status) == 0 && S_ISREG(opened.status.st_mode) && (before->descriptor < 0 || is_unnamed)) {
    char path[PATH_MAX];
    files_name(opened.descriptor, path, sizeof path);
    stats_touch(thread, &opened.status, TOUCH_BIRTH);
    if (!is_unnamed) {
      folders_see_creation(thread, path);
    }
  }
  close(opened.descriptor);
}

/* For a path through /proc, such as /dev/stdout. */
static void see_opened_blindly(struct thread *thread, int descriptor) {
  struct open_file opened = {.descriptor = waits_borrow(thread, descriptor)};
  struct file *file = fstat(opened.descriptor, &opened.status) == 0 ? disks_track(thread, &opened) : NULL;
  if (file) {
    mappings_see_unknown_change(file);
  }
  close(opened.descriptor);
}

static long open_and_change(struct thread *thread, struct path_argument given, int flags) {
  char path[PATH_MAX];
  bool is_resolved = paths_resolve(thread, given, !(flags & O_NOFOLLOW), path);
  bool empties = (flags & O_TRUNC) && !(flags & O_EXCL);
  struct open_file before = {.descriptor = -1};
  if (is_resolved) {
    before = empties ? open_for_change(thread, path) : paths_open(thread, path);
  }
  long result = empties && S_ISREG(before.status.st_mode) ? writes_resize(thread, &before, 0) : injection_pass(thread);
  if (result >= 0 && is_resolved) {
    see_opened(thread, result, flags, &before);
  }
  if (result >= 0 && empties && (!is_resolved || S_ISLNK(before.status.st_mode))) {
    see_opened_blindly(thread, result);
  }
  close(before.descriptor);
  return result;
}

/* open, openat and creat */
long opens_call(struct thread *thread) {
  long call = call_of(thread);
  struct path_argument given = call == SYS_openat ? (struct path_argument){0, 1} : (struct path_argument){-1, 0};
  int flags = call == SYS_creat ? O_CREAT | O_WRONLY | O_TRUNC : (int)argument(thread, given.name + 1);
  bool may_wait = call != SYS_creat && !(flags & (O_NONBLOCK | O_PATH)) && (flags & O_ACCMODE) != O_RDWR;
  if (thread->wait.descriptor || (may_wait && S_ISFIFO(paths_peek(thread, given)))) {
    return fifos_open(thread, given.name + 1);
  }
  if (!(flags & (O_CREAT | O_TRUNC)) && (flags & O_TMPFILE) != O_TMPFILE) {
    return PASS;
  }
  return disks_stop_change(thread) ? BLOCKED : open_and_change(thread, given, flags);
}

long opens_truncate(struct thread *thread) {
  char path[PATH_MAX];
  if (disks_stop_change(thread)) {
    return BLOCKED;
  }
  if (!paths_resolve(thread, (struct path_argument){-1, 0}, true, path)) {
    long result = injection_pass(thread);
    if (result == 0 && journal_of(host_of(thread))) {
      writeback_flush(journal_of(host_of(thread)));
    }
    return result;
  }
  struct open_file opened = open_for_change(thread, path);
  long result = writes_resize(thread, &opened, argument(thread, 1));
  close(opened.descriptor);
  return result;
}
