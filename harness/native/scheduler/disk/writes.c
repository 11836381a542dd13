/* The calls that change the content of an open file. */
#include "disk.h"

static int mode_of(const struct thread *thread) {
  return fcntl(thread->wait.descriptor, F_GETFL);
}

static bool is_writable(const struct thread *thread) {
  return S_ISREG(thread->wait.status.st_mode) && (mode_of(thread) & O_ACCMODE) != O_RDONLY;
}

static struct file *track(const struct thread *thread) {
  struct open_file opened = file_of(thread);
  return disks_track(thread, &opened);
}

static void before_write(struct thread *thread, int mode, off_t offset, size_t size) {
  const struct stat *status = &thread->wait.status;
  struct file *file = track(thread);
  if (size > 0) {
    stats_touch(thread, status, TOUCH_CONTENT);
  }
  if (file) {
    offset = mode & O_APPEND ? status->st_size : offset < 0 ? lseek(thread->wait.descriptor, 0, SEEK_CUR) : offset;
    pagecache_before_write(file, status->st_size, offset, size, changes_stamp(thread));
  }
}

/* Such a write is in the disk's own cache, which any later sync empties. */
static long write_directly(struct thread *thread) {
  long result = injection_pass(thread);
  struct file *file = track(thread);
  if (file) {
    notice(host_of(thread), "writes with O_DIRECT; a power loss in virtual time keeps such writes");
    writeback_flush_file(file);
  }
  return result;
}

/* The mode has the flags of open. A write with O_DSYNC happens first, and then waits like a sync. */
static long write_file(struct thread *thread, int mode, off_t offset, size_t size) {
  struct wait *wait = &thread->wait;
  /* Such a call copies or has flags. The program then uses a plain write, which programs_log takes. */
  if (programs_is_log(thread)) {
    return call_of(thread) == SYS_pwritev2 ? -EOPNOTSUPP : -EINVAL;
  }
  if ((mode & O_ACCMODE) == O_RDONLY) {
    return PASS;
  }
  if (!host_of(thread)->is_node) {
    before_write(thread, mode, offset, size);
    return PASS;
  }
  if (!wait->is_repeat) {
    if (disks_stop_change(thread)) {
      return BLOCKED;
    }
    if (disks_fail_write(thread)) {
      return -EIO;
    }
    /* The file may have grown while the disk hung. */
    fstat(wait->descriptor, &wait->status);
    before_write(thread, mode, offset, size);
    if (!(mode & O_DSYNC)) {
      return mode & O_DIRECT ? write_directly(thread) : PASS;
    }
    wait->result = injection_pass(thread);
  }
  long error = wait->result > 0 ? syncs_await(thread, &wait->status, (mode & O_SYNC) != O_SYNC) : 0;
  return error ? error : wait->result;
}

long writes_plain(struct thread *thread, off_t offset, size_t size) {
  return write_file(thread, mode_of(thread), offset, size);
}

/* pwritev2. On other descriptors than files, programs do without it, as on an older kernel. */
long writes_with_flags(struct thread *thread) {
  if (!waits_take_descriptor(thread, 0)) {
    return PASS;
  }
  if (!S_ISREG(thread->wait.status.st_mode)) {
    return -ENOSYS;
  }
  size_t size = 0;
  struct iovec part;
  for (size_t index = 0; index < MIN(argument(thread, 2), IOV_MAX) && LOAD(thread, argument(thread, 1) + index * sizeof part, part);
       index++) {
    size += part.iov_len;
  }
  int flags = argument(thread, 5);
  if (flags & ~(RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND)) {
    return -EOPNOTSUPP;
  }
  int mode = (flags & RWF_DSYNC ? O_DSYNC : 0) | (flags & RWF_SYNC ? O_SYNC : 0) | (flags & RWF_APPEND ? O_APPEND : 0);
  return write_file(thread, mode_of(thread) | mode, argument(thread, 3), size);
}

/* copy_file_range, and sendfile to a file */
long writes_copy(struct thread *thread) {
  bool has_offset = call_of(thread) == SYS_copy_file_range;
  off_t offset = -1;
  if (!waits_take_descriptor(thread, has_offset ? 2 : 0) || !S_ISREG(thread->wait.status.st_mode) ||
      (has_offset && argument(thread, 3) && !LOAD(thread, argument(thread, 3), offset))) {
    return PASS;
  }
  /* Programs ask for far more than there is. */
  size_t size = argument(thread, has_offset ? 4 : 3);
  struct stat status;
  int source = waits_borrow(thread, argument(thread, has_offset ? 0 : 1));
  if (fstat(source, &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0) {
    size = MIN(size, (size_t)status.st_size);
  }
  close(source);
  return writes_plain(thread, offset, size);
}

/* Runs the thread's call, which gives the file this size. */
long writes_resize(struct thread *thread, const struct open_file *opened, off_t size) {
  struct file *file = disks_track(thread, opened);
  struct call_stamp call = changes_stamp(thread);
  call.verb = size < opened->status.st_size ? "truncate" : "extend";
  if (file) {
    pagecache_before_resize(file, opened->status.st_size, size, call);
  }
  long result = injection_pass(thread);
  if (file) {
    mappings_see_resize(file);
  }
  if (result >= 0) {
    stats_touch(thread, &opened->status, TOUCH_CONTENT);
  }
  return result;
}

/* Returns 0 if the call can go on. */
static long begin_change(struct thread *thread) {
  if (!waits_take_descriptor(thread, 0) || programs_is_log(thread) || !is_writable(thread)) {
    return PASS;
  }
  if (disks_stop_change(thread)) {
    return BLOCKED;
  }
  fstat(thread->wait.descriptor, &thread->wait.status);
  return 0;
}

long writes_truncate(struct thread *thread) {
  long result = begin_change(thread);
  struct open_file opened = file_of(thread);
  return result ? result : writes_resize(thread, &opened, argument(thread, 1));
}

long writes_allocate(struct thread *thread) {
  long result = begin_change(thread);
  struct open_file opened = file_of(thread);
  int mode = argument(thread, 1);
  if (result || mode == FALLOC_FL_KEEP_SIZE) {
    return result ? result : PASS;
  }
  if (mode == 0) {
    return writes_resize(thread, &opened, MAX(opened.status.st_size, (off_t)(argument(thread, 2) + argument(thread, 3))));
  }
  /* A hole, or a range of zeros. */
  result = injection_pass(thread);
  struct file *file = result == 0 ? track(thread) : NULL;
  if (file) {
    notice(host_of(thread), "punches holes into a file; a power loss in virtual time keeps them, with all earlier writes to that file");
    mappings_see_unknown_change(file);
  }
  return result;
}

/* For a shared mapping that is writable. */
long writes_map(struct thread *thread) {
  struct file *file = waits_take_descriptor(thread, 4) && is_writable(thread) ? track(thread) : NULL;
  if (file) {
    mappings_add(file);
  }
  return PASS;
}

/* On the nodes' disks in memory, asynchronous writes are complete when the call returns. */
long writes_submit(struct thread *thread) {
  struct journal *journal = journal_of(host_of(thread));
  if (disks_stop_change(thread)) {
    return BLOCKED;
  }
  long result = injection_pass(thread);
  if (journal) {
    notice(host_of(thread), "uses io_submit; in virtual time, each such call syncs all files");
    writeback_flush(journal);
  }
  return result;
}
