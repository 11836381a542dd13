/*
 * Injects disk faults into a node. This library is preloaded into the node's process and wraps the write and sync calls of libc.
 *
 * For every file under /data it records how many bytes were written and how many were synced. So the harness knows exactly what a
 * power loss would destroy: the bytes between "synced" and "written", and unsynced bytes that were written over zeros. The records are
 * in a file that is mapped into memory, so they survive SIGKILL. The harness sets flags in the same file to block or slow down syncs,
 * or to make writes fail like on a full or broken disk.
 *
 * Covers: files that grow at their end, and preallocated files whose zeros are overwritten from front to back (logs, snapshots).
 * Does not cover: renames and deletions without a sync of the folder, writes through mmap, and other bytes overwritten in place.
 * These overwrites are only counted, in word 9.
 *
 * Layout of the file /raftlab/disk, in words of 8 bytes:
 *   0 magic  1 flag: block syncs  2 delay of each sync in ms  3 flag: disk full  4 flag: disk broken
 *   5 syncs blocked now  6 syncs slowed  7 writes refused (full)  8 calls failed (broken)  9 overwrites of synced data
 *   10 flag: the next sync fails once  11 bytes lost by such syncs
 *   from 16 on, 256 slots of 4 words: inode, synced bytes, written bytes, begin and end (32 bits each) of unsynced bytes written over zeros
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <unistd.h>

#define CONTROL "/raftlab/disk"
#define DATA "/data"
#define HEAD 16
#define SLOTS 256
#define OVERWRITE_MAX (4 << 20)
#define WORDS (HEAD + 4 * SLOTS)

enum { MAGIC, HOLD, SLOW, FULL, BROKEN, HELD, SLOWED, REFUSED, FAILED, OVERWRITTEN, FAIL_NEXT_SYNC, LOST_BYTES };

static volatile uint64_t *control;
static dev_t data_device;
static pthread_once_t once = PTHREAD_ONCE_INIT;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static ssize_t (*real_write)(int, const void *, size_t);
static ssize_t (*real_pwrite)(int, const void *, size_t, off_t);
static ssize_t (*real_writev)(int, const struct iovec *, int);
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static int (*real_ftruncate)(int, off_t);

static void begin(void) {
  real_write = dlsym(RTLD_NEXT, "write");
  real_pwrite = dlsym(RTLD_NEXT, "pwrite64");
  real_writev = dlsym(RTLD_NEXT, "writev");
  real_fsync = dlsym(RTLD_NEXT, "fsync");
  real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  real_ftruncate = dlsym(RTLD_NEXT, "ftruncate64");
  struct stat data;
  int folder = open(DATA, O_PATH | O_CLOEXEC);
  int found = folder >= 0 && fstat(folder, &data) == 0;
  if (folder >= 0)
    close(folder);
  int fd = found ? open(CONTROL, O_RDWR | O_CLOEXEC) : -1;
  if (fd < 0)
    return; /* Without a control file, all calls pass through unchanged. */
  void *at = mmap(0, WORDS * 8, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  close(fd);
  if (at == MAP_FAILED)
    return;
  data_device = data.st_dev;
  control = at;
  control[MAGIC] = 0x72616674;
  control[HELD] = 0;
}

/* Whether this is a regular file on the node's data volume. */
static int ours(int fd, struct stat *st) {
  pthread_once(&once, begin);
  return control && fstat(fd, st) == 0 && S_ISREG(st->st_mode) && st->st_dev == data_device;
}

/* Returns the file's slot. An empty file counts as new: it may have the inode of a deleted file. */
static volatile uint64_t *slot(const struct stat *st) {
  for (int i = 0; i < SLOTS; i++) {
    volatile uint64_t *s = control + HEAD + 4 * i;
    if (s[0] == (uint64_t)st->st_ino) {
      if (st->st_size == 0)
        s[1] = s[2] = s[3] = 0;
      return s;
    }
    if (s[0] == 0) {
      s[1] = s[2] = st->st_size;
      s[3] = 0;
      s[0] = st->st_ino;
      return s;
    }
  }
  control[OVERWRITTEN]++; /* No slot is free, so the records are incomplete. */
  return 0;
}

/* Returns the error with which a write must fail now, or 0. */
static int refusal(void) {
  if (control[BROKEN]) {
    control[FAILED]++;
    return EIO;
  }
  if (control[FULL]) {
    control[REFUSED]++;
    return ENOSPC;
  }
  return 0;
}

static int refused(const struct stat *st) {
  (void)st;
  int error = refusal();
  if (error)
    errno = error;
  return error != 0;
}

/* Takes a slot before the first write, so that bytes already in the file count as synced. */
static void before_write(const struct stat *st) {
  pthread_mutex_lock(&lock);
  slot(st);
  pthread_mutex_unlock(&lock);
}

/*
 * Records a write over zeros that are already in the file, as in a preallocated log. The file does not grow, but a power loss destroys
 * these bytes too. s[3] holds their begin and end, 32 bits each, or 0 if there are none. Other overwritten bytes are only counted,
 * because their old contents are not kept.
 */
static void before_overwrite(int fd, const struct stat *st, const char *bytes, size_t count, off_t from) {
  pthread_mutex_lock(&lock);
  volatile uint64_t *s = slot(st);
  uint64_t known = s ? s[1] : 0;
  pthread_mutex_unlock(&lock);
  if (!s || (uint64_t)from >= known)
    return;
  char *old = count <= OVERWRITE_MAX && (uint64_t)from + count < UINT32_MAX ? malloc(count) : 0;
  /* The program may have opened the file only for writing, so open it again to read. */
  char path[40];
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  int reader = old ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  ssize_t there = reader >= 0 ? pread(reader, old, count, from) : -1;
  if (reader >= 0)
    close(reader);
  int zeros = there == (ssize_t)count;
  size_t same = 0;
  if (zeros) {
    while (same < count && old[same] == bytes[same])
      same++;
    for (size_t i = same; i < count && zeros; i++)
      zeros = old[i] == 0;
  }
  free(old);
  if (zeros && same == count)
    return;
  pthread_mutex_lock(&lock);
  if (zeros) {
    uint64_t begin = from + same, end = from + count;
    if (s[3]) {
      begin = s[3] >> 32 < begin ? s[3] >> 32 : begin;
      end = (s[3] & UINT32_MAX) > end ? s[3] & UINT32_MAX : end;
    }
    s[3] = begin << 32 | end;
  } else {
    control[OVERWRITTEN]++;
  }
  pthread_mutex_unlock(&lock);
}

static void after_write(int fd, const struct stat *st, off_t from, ssize_t count) {
  if (count <= 0)
    return;
  int at_once = fcntl(fd, F_GETFL) & (O_SYNC | O_DSYNC);
  pthread_mutex_lock(&lock);
  volatile uint64_t *s = slot(st);
  if (s) {
    if ((uint64_t)from + count > s[2])
      s[2] = from + count;
    if (at_once) { /* With O_SYNC or O_DSYNC, every write is synced before it returns. */
      s[1] = s[2];
      s[3] = 0;
    }
  }
  pthread_mutex_unlock(&lock);
}

ssize_t write(int fd, const void *bytes, size_t count) {
  struct stat st;
  if (!ours(fd, &st))
    return real_write(fd, bytes, count);
  if (refused(&st))
    return -1;
  before_write(&st);
  if (!(fcntl(fd, F_GETFL) & O_APPEND))
    before_overwrite(fd, &st, bytes, count, lseek(fd, 0, SEEK_CUR));
  ssize_t done = real_write(fd, bytes, count);
  int error = errno;
  /* With O_APPEND, the position is known only after the write. Update st_size, or slot() would treat the file as new. */
  off_t end = lseek(fd, 0, SEEK_CUR);
  st.st_size = end;
  after_write(fd, &st, end - done, done);
  errno = error;
  return done;
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  struct stat st;
  if (!ours(fd, &st))
    return real_writev(fd, parts, count);
  if (refused(&st))
    return -1;
  before_write(&st);
  ssize_t done = real_writev(fd, parts, count);
  int error = errno;
  off_t end = lseek(fd, 0, SEEK_CUR);
  st.st_size = end;
  after_write(fd, &st, end - done, done);
  errno = error;
  return done;
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off_t at) {
  struct stat st;
  if (!ours(fd, &st))
    return real_pwrite(fd, bytes, count, at);
  if (refused(&st))
    return -1;
  before_write(&st);
  before_overwrite(fd, &st, bytes, count, at);
  ssize_t done = real_pwrite(fd, bytes, count, at);
  int error = errno;
  st.st_size = at + (done > 0 ? done : 0);
  if (st.st_size)
    after_write(fd, &st, at, done);
  errno = error;
  return done;
}

ssize_t pwrite(int fd, const void *bytes, size_t count, off_t at) {
  return pwrite64(fd, bytes, count, at);
}

int ftruncate64(int fd, off_t length) {
  struct stat st;
  int known = ours(fd, &st);
  if (known && refused(&st))
    return -1;
  int result = real_ftruncate(fd, length);
  if (known && result == 0) {
    pthread_mutex_lock(&lock);
    volatile uint64_t *s = slot(&st);
    if (s) {
      if ((uint64_t)length < s[1])
        s[1] = length;
      s[2] = length;
    }
    pthread_mutex_unlock(&lock);
  }
  return result;
}

int ftruncate(int fd, off_t length) {
  return ftruncate64(fd, length);
}

/*
 * Removes everything that was written to the file since its last sync. Linux loses data in the same way after a writeback error: it
 * marks the pages as clean, so the next sync succeeds, and drops them later. The caller must hold the lock.
 */
static void lose_unsynced(int fd, volatile uint64_t *s) {
  static const char zeros[4096];
  uint64_t from = s[3] >> 32, end = s[3] & UINT32_MAX;
  control[LOST_BYTES] += end - from;
  while (from < end) {
    ssize_t done = real_pwrite(fd, zeros, end - from < sizeof zeros ? end - from : sizeof zeros, from);
    if (done <= 0)
      break;
    from += done;
  }
  if (s[2] > s[1] && real_ftruncate(fd, s[1]) == 0) {
    control[LOST_BYTES] += s[2] - s[1];
    s[2] = s[1];
  }
  s[3] = 0;
}

static int synced(int fd, int (*real)(int)) {
  struct stat st;
  if (!ours(fd, &st))
    return real(fd);
  if (control[HOLD]) {
    control[HELD]++;
    while (control[HOLD])
      usleep(500);
    control[HELD]--;
  }
  if (control[BROKEN]) {
    control[FAILED]++;
    errno = EIO;
    return -1;
  }
  pthread_mutex_lock(&lock);
  volatile uint64_t *s = slot(&st);
  if (control[FAIL_NEXT_SYNC]) {
    control[FAIL_NEXT_SYNC] = 0;
    if (s)
      lose_unsynced(fd, s);
    control[FAILED]++;
    pthread_mutex_unlock(&lock);
    errno = EIO;
    return -1;
  }
  uint64_t written = s ? s[2] : 0, overwritten = s ? s[3] : 0;
  pthread_mutex_unlock(&lock);
  int result = real(fd);
  int error = errno;
  uint64_t slow = control[SLOW];
  if (slow) {
    usleep(slow * 1000);
    control[SLOWED]++;
  }
  if (result == 0 && s) {
    pthread_mutex_lock(&lock);
    if (written > s[1])
      s[1] = written;
    if (s[3] == overwritten)
      s[3] = 0;
    else if (s[3]) /* More was written during the sync. Logs are written from front to back, so the rest is unsynced. */
      s[3] = (overwritten & UINT32_MAX) << 32 | (s[3] & UINT32_MAX);
    pthread_mutex_unlock(&lock);
  }
  errno = error;
  return result;
}

int fsync(int fd) {
  pthread_once(&once, begin);
  return synced(fd, real_fsync);
}

int fdatasync(int fd) {
  pthread_once(&once, begin);
  return synced(fd, real_fdatasync);
}
