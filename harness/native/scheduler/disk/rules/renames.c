/*
 * A power loss undoes a node's last rename of a file. As with a journal, any sync makes the rename durable.
 * So does a later truncation or change of a name, because those count as synced, and must not overtake it.
 */
#include "rules.h"

#include <sys/sendfile.h>

/* ext4 commits its journal this often. */
#define COMMIT_TIME (5 * SECOND)

struct rename {
  struct place from;
  struct place to;
  ino_t inode;
  /* The file that had the new name before, or -1. */
  int replaced;
  struct change change;
};

/* The rename of each host that is not durable yet, or null. */
static struct rename *last_renames[HOSTS_MAX];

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

void renames_flush(const struct host *host) {
  struct rename *last = last_renames[host - hosts];
  if (last) {
    close(last->from.folder);
    close(last->to.folder);
    close(last->replaced);
    free(last);
    last_renames[host - hosts] = NULL;
  }
}

/* Takes over the folders of both places. */
void renames_before_rename(const struct host *host, struct place from, struct place to, struct change change) {
  renames_flush(host);
  struct rename *last = last_renames[host - hosts] = allocate(sizeof *last);
  *last = (struct rename){.from = from, .to = to, .change = change};
  last->inode = file_at(&last->from);
  last->replaced = file_at(&last->to) ? openat(last->to.folder, last->to.name, O_RDONLY | O_NOFOLLOW | O_CLOEXEC) : -1;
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
bool renames_lose(const struct host *host, undo_observer *tell) {
  const struct rename *last = last_renames[host - hosts];
  bool is_lost = last && now - last->change.time < COMMIT_TIME && file_at(&last->to) == last->inode && is_free(&last->from) &&
                 renameat(last->to.folder, last->to.name, last->from.folder, last->from.name) == 0;
  if (is_lost && last->replaced >= 0 && !put_back(last->replaced, &last->to)) {
    fail("the scheduler cannot undo a rename of %s (%s)", host->name, strerror(errno));
  }
  if (is_lost) {
    tell(host, &last->change);
  }
  renames_flush(host);
  return is_lost;
}
