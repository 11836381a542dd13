/*
 * A power loss undoes a node's last rename of a file. As with a journal, any sync makes the rename durable.
 * So does a later truncation or change of a name, because those count as synced, and must not overtake it.
 */
#include "scheduler.h"

#include <libgen.h>
#include <linux/openat2.h>
#include <sys/sendfile.h>

/* ext4 commits its journal this often. */
#define COMMIT_TIME (5 * SECOND)

struct place {
  int folder;
  char name[NAME_MAX + 1];
};

struct rename {
  struct place from;
  struct place to;
  ino_t inode;
  /* The file that had the new name before, or -1. */
  int replaced;
  struct change change;
};

/* Follows no link, which could lead out of the node's own folders. The folder is -1 if that fails. */
static struct place find_place(const struct thread *thread, int base, uint64_t address) {
  char path[PATH_MAX] = "";
  char start[NAME_SIZE];
  struct place place = {.folder = -1};
  if (pread(thread->process->memory, path, sizeof path - 1, address) <= 0) {
    return place;
  }
  if (*path == '/' || base == AT_FDCWD) {
    snprintf(start, sizeof start, "/proc/%d/%s", thread->id, *path == '/' ? "root" : "cwd");
  } else {
    snprintf(start, sizeof start, "/proc/%d/fd/%d", thread->id, base);
  }
  struct open_how how = {.flags = O_PATH | O_DIRECTORY | O_CLOEXEC,
                         .resolve = RESOLVE_NO_SYMLINKS | (*path == '/' ? RESOLVE_IN_ROOT : RESOLVE_BENEATH)};
  snprintf(place.name, sizeof place.name, "%s", basename(path));
  int origin = open(start, O_PATH | O_CLOEXEC);
  place.folder = syscall(SYS_openat2, origin, dirname(path), &how, sizeof how);
  close(origin);
  return place;
}

/* Returns 0 unless the place has a plain file with only this name. */
static ino_t file_at(const struct place *place) {
  struct stat status;
  bool exists = fstatat(place->folder, place->name, &status, AT_SYMLINK_NOFOLLOW) == 0;
  return exists && S_ISREG(status.st_mode) && status.st_nlink == 1 ? status.st_ino : 0;
}

static bool is_free(const struct place *place) {
  struct stat status;
  return fstatat(place->folder, place->name, &status, AT_SYMLINK_NOFOLLOW) && errno == ENOENT;
}

void renames_flush(struct host *host) {
  struct rename *last = host->disk.last_rename;
  if (last) {
    close(last->from.folder);
    close(last->to.folder);
    close(last->replaced);
    free(last);
    host->disk.last_rename = NULL;
  }
}

/* Takes any call that is about to change a name. */
void renames_before_change(struct thread *thread) {
  struct host *host = host_of(thread);
  long call = call_of(thread);
  bool has_bases = call == SYS_renameat || (call == SYS_renameat2 && (int)argument(thread, 4) == 0);
  renames_flush(host);
  if (!host->is_node || (call != SYS_rename && !has_bases)) {
    return;
  }
  struct rename *last = host->disk.last_rename = allocate(sizeof *last);
  last->from = find_place(thread, has_bases ? (int)argument(thread, 0) : AT_FDCWD, argument(thread, has_bases ? 1 : 0));
  last->to = find_place(thread, has_bases ? (int)argument(thread, 2) : AT_FDCWD, argument(thread, has_bases ? 3 : 1));
  last->inode = file_at(&last->from);
  last->replaced = file_at(&last->to) ? openat(last->to.folder, last->to.name, O_RDONLY | O_NOFOLLOW | O_CLOEXEC) : -1;
  last->change = changes_describe(thread);
  if (!last->inode || !pagecache_is_in_layer(last->to.folder) || (last->replaced < 0 && !is_free(&last->to))) {
    renames_flush(host);
  }
}

static bool put_back(int replaced, const struct place *place) {
  struct stat old;
  int copy = openat(place->folder, place->name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0);
  bool works = fstat(replaced, &old) == 0 && fchmod(copy, old.st_mode) == 0 && fchown(copy, old.st_uid, old.st_gid) == 0 &&
               sendfile(copy, replaced, NULL, old.st_size) == old.st_size;
  close(copy);
  return works;
}

/* Returns whether there was a rename to undo. The processes of the node must have ended. */
bool renames_lose(struct host *host) {
  const struct rename *last = host->disk.last_rename;
  bool is_lost = last && now - last->change.time < COMMIT_TIME && file_at(&last->to) == last->inode && is_free(&last->from) &&
                 renameat(last->to.folder, last->to.name, last->from.folder, last->from.name) == 0;
  if (is_lost && last->replaced >= 0 && !put_back(last->replaced, &last->to)) {
    fail("the scheduler cannot undo a rename of %s (%s)", host->name, strerror(errno));
  }
  if (is_lost) {
    changes_tell(host, "UNDONE", &last->change);
  }
  renames_flush(host);
  return is_lost;
}
