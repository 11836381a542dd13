/*
 * What a node would lose with its power. Before a write, the scheduler saves the bytes that it replaces. A sync drops them, and a power
 * loss puts them back. All else counts as synced at once: most names (renames.c), truncations, and files that are mapped for writing. Linux may do that too,
 * so a correct program never loses more here than it could there.
 */
#include "rules.h"

#include <linux/magic.h>
#include <sys/vfs.h>

/* Linux writes a file back after this time, or if much of it is dirty. */
#define DIRTY_TIME_MAX (30 * SECOND)
#define SAVED_SIZE_MAX (16 << 20)

struct old_bytes {
  struct old_bytes *earlier;
  off_t offset;
  ssize_t size;
  char bytes[];
};

struct dirty_file {
  TAILQ_ENTRY(dirty_file) link;
  /* It is not open for writing, which would keep the node from running the file. */
  int handle;
  struct stat synced;
  /* Another size shows a change that the scheduler has not seen, such as O_TRUNC. */
  off_t expected_size;
  int64_t since;
  bool is_mapped;
  size_t saved_size;
  struct old_bytes *latest;
  /* The first write since the last sync. */
  struct change oldest;
};

static TAILQ_HEAD(dirty_file_list, dirty_file) dirty_files[HOSTS_MAX];

void pagecache_begin(void) {
  for (int index = 0; index < HOSTS_MAX; index++) {
    TAILQ_INIT(&dirty_files[index]);
  }
}

static int reopen(int descriptor, int flags) {
  char path[NAME_SIZE];
  snprintf(path, sizeof path, "/proc/self/fd/%d", descriptor);
  return open(path, flags | O_CLOEXEC);
}

static void flush(struct dirty_file *file, off_t size) {
  while (file->latest) {
    struct old_bytes *old = file->latest;
    file->latest = old->earlier;
    free(old);
  }
  file->saved_size = 0;
  file->oldest.verb = NULL;
  file->synced.st_size = size;
  file->expected_size = size;
  file->since = now;
}

static void forget(const struct host *host, struct dirty_file *file) {
  flush(file, 0);
  close(file->handle);
  TAILQ_REMOVE(&dirty_files[host - hosts], file, link);
  free(file);
}

static struct dirty_file *find(const struct host *host, const struct open_file *opened) {
  FOREACH (dirty_file, file, &dirty_files[host - hosts]) {
    if (file->synced.st_ino == opened->status.st_ino && file->synced.st_dev == opened->status.st_dev) {
      return file;
    }
  }
  return NULL;
}

bool pagecache_is_in_layer(int descriptor) {
  struct statfs system;
  return fstatfs(descriptor, &system) == 0 && (system.f_type == TMPFS_MAGIC || system.f_type == OVERLAYFS_SUPER_MAGIC);
}

/* Returns null for a file that is not in one of the node's layers. */
static struct dirty_file *find_or_add(const struct host *host, const struct open_file *opened) {
  struct dirty_file *file = find(host, opened);
  if (file || !pagecache_is_in_layer(opened->descriptor)) {
    return file;
  }
  file = allocate(sizeof *file);
  file->handle = reopen(opened->descriptor, O_PATH);
  file->synced = opened->status;
  flush(file, file->synced.st_size);
  TAILQ_INSERT_HEAD(&dirty_files[host - hosts], file, link);
  return file;
}

static void save(struct dirty_file *file, off_t offset, size_t size) {
  struct old_bytes *old = reallocate(NULL, sizeof *old + size);
  int reader = reopen(file->handle, O_RDONLY);
  *old = (struct old_bytes){.earlier = file->latest, .offset = offset, .size = size};
  if (pread(reader, old->bytes, size, offset) != old->size) {
    fail("the scheduler cannot read a node's file (%s)", strerror(errno));
  }
  close(reader);
  file->latest = old;
  file->saved_size += sizeof *old + size;
}

/* For the first write since the last sync, returns where the caller must describe it. Returns null for any other write. */
struct change *pagecache_before_write(const struct host *host, const struct open_file *opened, off_t offset, size_t size) {
  struct dirty_file *file = find_or_add(host, opened);
  if (!file || file->is_mapped || size == 0) {
    return NULL;
  }
  if (file->expected_size != opened->status.st_size || file->saved_size > SAVED_SIZE_MAX) {
    flush(file, opened->status.st_size);
  }
  if (offset < file->synced.st_size) {
    save(file, offset, MIN(size, (size_t)(file->synced.st_size - offset)));
  }
  file->expected_size = MAX(file->expected_size, offset + (off_t)size);
  return file->oldest.verb ? NULL : &file->oldest;
}

void pagecache_see_mapping(const struct host *host, const struct open_file *opened) {
  struct dirty_file *file = find_or_add(host, opened);
  if (file) {
    file->is_mapped = true;
  }
}

void pagecache_flush_file(const struct host *host, const struct open_file *opened) {
  renames_flush(host);
  struct dirty_file *file = find(host, opened);
  if (file) {
    flush(file, file->expected_size);
  }
}

void pagecache_flush(const struct host *host) {
  renames_flush(host);
  FOREACH (dirty_file, file, &dirty_files[host - hosts]) {
    flush(file, file->expected_size);
  }
}

/* Also lets go of deleted files, which would fill the disk. */
void pagecache_write_back(void) {
  static int64_t last;
  int64_t period = 100 * MILLISECOND;
  if (now / period == last / period) {
    return;
  }
  last = now;
  for (struct host *host = hosts; host < hosts + host_count; host++) {
    FOREACH (dirty_file, file, &dirty_files[host - hosts]) {
      struct stat status;
      bool is_old = !file->is_mapped && now / period * period - file->since > DIRTY_TIME_MAX;
      if (is_old || fstat(file->handle, &status) || status.st_nlink == 0) {
        forget(host, file);
      }
    }
  }
}

static bool restore(const struct dirty_file *file) {
  int writer = reopen(file->handle, O_WRONLY);
  bool works = ftruncate(writer, file->synced.st_size) == 0;
  for (const struct old_bytes *old = file->latest; old && works; old = old->earlier) {
    works = pwrite(writer, old->bytes, old->size, old->offset) == old->size;
  }
  close(writer);
  return works;
}

/* Returns how many files have lost data. The processes of the node must have ended. */
int pagecache_lose(const struct host *host, undo_observer *tell) {
  int count = 0;
  FOREACH (dirty_file, file, &dirty_files[host - hosts]) {
    struct stat status;
    bool is_dirty = !file->is_mapped && (file->latest || file->expected_size != file->synced.st_size);
    if (is_dirty && fstat(file->handle, &status) == 0 && status.st_nlink > 0 && status.st_size == file->expected_size) {
      if (!restore(file)) {
        fail("the scheduler cannot take the unsynced data from a file of %s (%s)", host->name, strerror(errno));
      }
      tell(host, &file->oldest);
      count++;
    }
    forget(host, file);
  }
  return count + renames_lose(host, tell);
}
