/* Which files a power loss can hit. */
#include "rules.h"

#include <linux/magic.h>
#include <linux/openat2.h>
#include <sys/vfs.h>

/* Runtimes write these without a sync. Their loss says nothing about the node's program. */
static const char *const caches[] = {"/__pycache__", "/hsperfdata_"};

static struct journal journals[HOSTS_MAX];

void files_begin(const struct host *host, int root) {
  struct journal *journal = &journals[host - hosts];
  struct stat status = {0};
  fstatat(root, "dev/shm", &status, 0);
  *journal = (struct journal){.host = host, .root = root, .shared_memory = status.st_dev};
  TAILQ_INIT(&journal->files);
  TAILQ_INIT(&journal->entries);
}

/* Returns null for a host that cannot lose its power. */
struct journal *journal_of(const struct host *host) {
  return journals[host - hosts].host ? &journals[host - hosts] : NULL;
}

int files_reopen(int descriptor, int flags) {
  char link[NAME_SIZE];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  return open(link, flags | O_CLOEXEC);
}

void files_name(int descriptor, char *path, size_t size) {
  char link[NAME_SIZE];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, path, size - 1);
  path[MAX(length, 0)] = '\0';
}

/* No link leads out of the root. */
int files_open_in(int root, const char *path, int flags) {
  struct open_how how = {.flags = flags | O_CLOEXEC, .resolve = RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS};
  return syscall(SYS_openat2, root, path, &how, sizeof how);
}

/* A node's disk consists of its layers, which are in memory. All other mounts are read-only for it. */
bool files_is_on_disk(const struct journal *journal, const struct open_file *opened, const char *path) {
  for (size_t index = 0; index < COUNT_OF(caches); index++) {
    if (strstr(path, caches[index])) {
      return false;
    }
  }
  struct statfs system;
  return opened->status.st_dev != journal->shared_memory && fstatfs(opened->descriptor, &system) == 0 &&
         (system.f_type == TMPFS_MAGIC || system.f_type == OVERLAYFS_SUPER_MAGIC);
}

struct file *files_find(const struct journal *journal, const struct stat *status) {
  FOREACH (file, file, &journal->files) {
    if (file->inode == status->st_ino && file->device == status->st_dev) {
      return file;
    }
  }
  return NULL;
}

/* Returns null for a file that is not on the node's disk, or has no name there. */
struct file *files_track(struct journal *journal, const struct open_file *opened) {
  struct file *file = files_find(journal, &opened->status);
  if (file || opened->status.st_nlink == 0) {
    return file;
  }
  char path[SHORT_PATH_SIZE];
  files_name(opened->descriptor, path, sizeof path);
  if (!files_is_on_disk(journal, opened, path)) {
    return NULL;
  }
  file = allocate(sizeof *file);
  *file = (struct file){.journal = journal, .device = opened->status.st_dev, .inode = opened->status.st_ino};
  file->handle = files_reopen(opened->descriptor, O_PATH);
  if (file->handle < 0) {
    fail("the scheduler cannot keep track of the files of %s (%s)", journal->host->name, strerror(errno));
  }
  memcpy(file->path, path, sizeof path);
  TAILQ_INIT(&file->edits);
  TAILQ_INSERT_HEAD(&journal->files, file, link);
  return file;
}

void files_forget(struct file *file) {
  pagecache_drop(file, NEVER);
  TAILQ_REMOVE(&file->journal->files, file, link);
  close(file->handle);
  free(file->shadow);
  free(file);
}

/* Behind the end of the file, it reads zeros. */
void files_read(const struct file *file, int reader, char *bytes, off_t offset, off_t length) {
  for (ssize_t count = 1; length > 0 && count > 0; bytes += count, offset += count, length -= count) {
    count = pread(reader, bytes, length, offset);
    if (count < 0) {
      fail("the scheduler cannot read %s of %s (%s)", file->path, file->journal->host->name, strerror(errno));
    }
  }
  memset(bytes, 0, length);
}

bool is_zero(const char *bytes, size_t size) {
  return size == 0 || (bytes[0] == 0 && memcmp(bytes, bytes + 1, size - 1) == 0);
}
