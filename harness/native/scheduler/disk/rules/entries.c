/* The changes of names that are not durable. A power loss undoes them from the last on, so each finds the paths as they were. */
#include "rules.h"

#include <dirent.h>
#include <libgen.h>

/* Of more changes, only the first are told. */
#define TOLD_MAX 8

struct entry {
  TAILQ_ENTRY(entry) link;
  int64_t step;
  struct call_stamp call;
  enum entry_kind kind;
  char *path;
  /* The new name after a rename, or null. */
  char *target;
  /* What has lost its name, or -1. */
  int removed;
};

/* A name in a folder. */
struct place {
  struct open_file folder;
  char name[NAME_MAX + 1];
};

static struct open_file with_status(int descriptor) {
  struct open_file opened = {.descriptor = descriptor};
  fstat(descriptor, &opened.status);
  return opened;
}

/* The caller closes the folder. */
static struct place find_place(const struct journal *journal, const char *path) {
  char copy[PATH_MAX];
  struct place place;
  snprintf(copy, sizeof copy, "%s", path);
  snprintf(place.name, sizeof place.name, "%s", basename(copy));
  place.folder = with_status(files_open_in(journal->root, dirname(copy), O_PATH | O_DIRECTORY));
  return place;
}

static struct open_file open_path(const struct journal *journal, const char *path) {
  return with_status(files_open_in(journal->root, path, O_PATH | O_NOFOLLOW));
}

/* Sockets and FIFOs hold no data, and stay as they are. */
static bool is_stored(mode_t mode) {
  return S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode);
}

static bool is_on_disk(const struct journal *journal, const char *path) {
  struct place place = find_place(journal, path);
  bool is_on = files_is_on_disk(journal, &place.folder, path);
  close(place.folder.descriptor);
  return is_on;
}

/* Call it before the change. Returns null if a power loss cannot undo that. */
struct entry *entries_prepare(struct journal *journal, enum entry_kind kind, const char *path, const char *target) {
  struct open_file source = open_path(journal, path);
  struct open_file replaced = target ? open_path(journal, target) : (struct open_file){.descriptor = -1};
  bool is_lasting = is_on_disk(journal, path) && (kind == ENTRY_CREATE || is_stored(source.status.st_mode));
  bool is_target_lasting = target && is_on_disk(journal, target);
  bool is_same = target && source.status.st_ino == replaced.status.st_ino && source.status.st_dev == replaced.status.st_dev;
  if (target && is_lasting != is_target_lasting) {
    /* Earlier changes may concern these names, and could no longer be undone. */
    entries_commit(journal, journal->step_count);
  }
  struct entry *entry = NULL;
  if (is_lasting && !is_same && (!target || is_target_lasting)) {
    entry = allocate(sizeof *entry);
    *entry = (struct entry){.kind = kind, .path = strdup(path), .target = target ? strdup(target) : NULL};
    int removed = kind == ENTRY_DELETE ? source.descriptor : kind == ENTRY_RENAME ? replaced.descriptor : -1;
    entry->removed = removed < 0 ? -1 : fcntl(removed, F_DUPFD_CLOEXEC, 0);
  }
  close(source.descriptor);
  close(replaced.descriptor);
  return entry;
}

void entries_discard(struct entry *entry) {
  close(entry->removed);
  free(entry->path);
  free(entry->target);
  free(entry);
}

/* A sync of the folder, or of the file that now has this name, commits the entry. */
static void mark_changed(struct journal *journal, const struct entry *entry, const char *path) {
  struct place place = find_place(journal, path);
  struct open_file named = open_path(journal, path);
  struct file *folder = files_track(journal, &place.folder);
  struct file *file = S_ISREG(named.status.st_mode) || S_ISDIR(named.status.st_mode) ? files_track(journal, &named) : NULL;
  if (folder) {
    folder->changed_at = folder->resized_at = entry->step;
  }
  if (file) {
    file->changed_at = entry->step;
    file->resized_at = entry->kind == ENTRY_CREATE || S_ISDIR(named.status.st_mode) ? entry->step : file->resized_at;
  }
  if (file && TAILQ_EMPTY(&file->edits)) {
    snprintf(file->path, sizeof file->path, "%s", path);
  }
  close(place.folder.descriptor);
  close(named.descriptor);
}

/* Call it once the change has succeeded. */
void entries_record(struct journal *journal, struct entry *entry, struct call_stamp call) {
  entry->step = ++journal->step_count;
  entry->call = call;
  TAILQ_INSERT_TAIL(&journal->entries, entry, link);
  mark_changed(journal, entry, entry->path);
  if (entry->target) {
    mark_changed(journal, entry, entry->target);
  }
  struct open_file removed = with_status(entry->removed);
  struct file *file = entry->removed < 0 ? NULL : files_find(journal, &removed.status);
  if (file) {
    file->changed_at = file->unlinked_at = entry->step;
  }
}

void entries_commit(struct journal *journal, int64_t step) {
  journal->committed = MAX(journal->committed, step);
  for (struct entry *entry; (entry = TAILQ_FIRST(&journal->entries)) && entry->step <= step;) {
    TAILQ_REMOVE(&journal->entries, entry, link);
    entries_discard(entry);
  }
}

void entries_commit_older(struct journal *journal, int64_t time) {
  for (const struct entry *entry; (entry = TAILQ_FIRST(&journal->entries)) && entry->call.time < time;) {
    entries_commit(journal, entry->step);
  }
}

/* A folder that the node has made may still hold sockets and caches. It follows no link. */
static bool remove_name(int folder, const char *name) {
  if (unlinkat(folder, name, 0) == 0 || errno == ENOENT) {
    return true;
  }
  DIR *content = fdopendir(openat(folder, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  for (const struct dirent *child; content && (child = readdir(content));) {
    if (strcmp(child->d_name, ".") != 0 && strcmp(child->d_name, "..") != 0) {
      remove_name(dirfd(content), child->d_name);
    }
  }
  if (content) {
    closedir(content);
  }
  return unlinkat(folder, name, AT_REMOVEDIR) == 0;
}

static bool copy_content(const struct open_file *removed, const struct place *place) {
  static char block[BLOCK_BYTES];
  int reader = files_reopen(removed->descriptor, O_RDONLY);
  int writer = openat(place->folder.descriptor, place->name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0);
  bool works = reader >= 0 && ftruncate(writer, removed->status.st_size) == 0;
  for (off_t offset = 0; works && (offset = lseek(reader, offset, SEEK_DATA)) >= 0; offset += sizeof block) {
    ssize_t count = pread(reader, block, sizeof block, offset);
    works = count > 0 && (is_zero(block, count) || pwrite(writer, block, count, offset) == count);
  }
  close(reader);
  close(writer);
  return works;
}

/* Linux cannot give a name to a file that has none left. So such a file is copied. */
static bool make_again(const struct open_file *removed, const struct place *place) {
  char text[PATH_MAX] = "";
  int folder = place->folder.descriptor;
  if (S_ISDIR(removed->status.st_mode)) {
    return mkdirat(folder, place->name, 0) == 0;
  }
  if (S_ISLNK(removed->status.st_mode)) {
    return readlinkat(removed->descriptor, "", text, sizeof text - 1) > 0 && symlinkat(text, folder, place->name) == 0;
  }
  snprintf(text, sizeof text, "/proc/self/fd/%d", removed->descriptor);
  return linkat(AT_FDCWD, text, folder, place->name, AT_SYMLINK_FOLLOW) == 0 || copy_content(removed, place);
}

static bool put_back(int descriptor, const struct place *place) {
  struct open_file removed = with_status(descriptor);
  const struct stat *old = &removed.status;
  int folder = place->folder.descriptor;
  struct stat made;
  if (!is_stored(old->st_mode)) {
    return true;
  }
  if (!remove_name(folder, place->name) || !make_again(&removed, place) || fstatat(folder, place->name, &made, AT_SYMLINK_NOFOLLOW)) {
    return false;
  }
  const struct file_times *known = times_find(old->st_dev, old->st_ino);
  times_add(made.st_dev, made.st_ino, known ? *known : (struct file_times){old->st_mtim, old->st_mtim, old->st_mtim, old->st_mtim});
  return fchownat(folder, place->name, old->st_uid, old->st_gid, AT_SYMLINK_NOFOLLOW) == 0 &&
         (S_ISLNK(old->st_mode) || fchmodat(folder, place->name, old->st_mode & ALLPERMS, 0) == 0);
}

static bool undo_at(const struct entry *entry, const struct place *from, const struct place *to) {
  switch (entry->kind) {
  case ENTRY_CREATE:
    return remove_name(from->folder.descriptor, from->name);
  case ENTRY_DELETE:
    return put_back(entry->removed, from);
  default: {
    int flags = entry->kind == ENTRY_EXCHANGE ? RENAME_EXCHANGE : 0;
    return syscall(SYS_renameat2, to->folder.descriptor, to->name, from->folder.descriptor, from->name, flags) == 0 &&
           (entry->removed < 0 || put_back(entry->removed, to));
  }
  }
}

static void undo(const struct journal *journal, const struct entry *entry) {
  struct place from = find_place(journal, entry->path);
  struct place to = find_place(journal, entry->target ? entry->target : entry->path);
  bool is_safe = files_is_on_disk(journal, &from.folder, "") && files_is_on_disk(journal, &to.folder, "");
  if (!is_safe || !undo_at(entry, &from, &to)) {
    fail("the scheduler cannot undo a change of %s on %s (%s)", entry->path, journal->host->name, strerror(errno));
  }
  close(from.folder.descriptor);
  close(to.folder.descriptor);
}

/* Returns how many changes were undone. */
int entries_undo(struct journal *journal, int64_t last_kept, undo_observer *tell) {
  entries_commit(journal, last_kept);
  int count = 0;
  FOREACH (entry, entry, &journal->entries) {
    struct change change = {.call = entry->call};
    snprintf(change.path, sizeof change.path, "%s", entry->path);
    if (count++ < TOLD_MAX) {
      tell(journal->host, &change);
    }
  }
  for (const struct entry *entry = TAILQ_LAST(&journal->entries, entry_list); entry; entry = TAILQ_PREV(entry, entry_list, link)) {
    undo(journal, entry);
  }
  entries_commit(journal, journal->step_count);
  return count;
}
