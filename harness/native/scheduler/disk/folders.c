/* The calls that create, delete and rename the entries of folders. */
#include "disk.h"

#include <libgen.h>

static struct open_file open_folder(const struct thread *thread, const char *path) {
  return paths_open(thread, dirname(strdupa(path)));
}

/* A process with mounts of its own may mean another folder than its host does. */
static bool is_path_of_host(const struct thread *thread, const struct journal *journal, const char *path) {
  struct open_file own = open_folder(thread, path);
  int shared = files_open_in(journal->root, dirname(strdupa(path)), O_PATH);
  struct stat status;
  bool is_same = fstat(shared, &status) == 0 && status.st_dev == own.status.st_dev && status.st_ino == own.status.st_ino;
  close(own.descriptor);
  close(shared);
  return is_same;
}

static struct entry *prepare(const struct thread *thread, enum entry_kind kind, const char *path, const char *target) {
  struct journal *journal = journal_of(host_of(thread));
  return journal && is_path_of_host(thread, journal, path) ? entries_prepare(journal, kind, path, target) : NULL;
}

static void touch(const struct thread *thread, const char *path, enum touch kind) {
  struct open_file folder = open_folder(thread, path);
  struct open_file named = paths_open(thread, path);
  if (folder.descriptor >= 0) {
    stats_touch(thread, &folder.status, TOUCH_CONTENT);
  }
  if (named.descriptor >= 0) {
    stats_touch(thread, &named.status, kind);
  }
  close(folder.descriptor);
  close(named.descriptor);
}

static void record(const struct thread *thread, struct entry *entry, enum entry_kind kind) {
  struct call_stamp call = changes_stamp(thread);
  call.verb = kind == ENTRY_CREATE ? "create" : call.verb;
  if (entry) {
    entries_record(journal_of(host_of(thread)), entry, call);
  }
}

/* For a file that an open has made. */
void folders_see_creation(struct thread *thread, const char *path) {
  touch(thread, path, TOUCH_INODE);
  record(thread, prepare(thread, ENTRY_CREATE, path, NULL), ENTRY_CREATE);
}

/* For a path that the scheduler cannot follow. Earlier changes may concern the same name, and can then no longer be undone. */
static long change_blindly(struct thread *thread) {
  struct journal *journal = journal_of(host_of(thread));
  long result = injection_pass(thread);
  if (result == 0 && journal) {
    entries_commit(journal, journal->step_count);
  }
  return result;
}

static long change(struct thread *thread, enum entry_kind kind, const char *path, const char *target) {
  struct entry *entry = prepare(thread, kind, path, target);
  long call = call_of(thread);
  long result = injection_pass(thread);
  if (result != 0) {
    if (entry) {
      entries_discard(entry);
    }
    return result;
  }
  touch(thread, path, kind == ENTRY_CREATE && call != SYS_link && call != SYS_linkat ? TOUCH_BIRTH : TOUCH_INODE);
  if (target) {
    touch(thread, target, TOUCH_INODE);
  }
  record(thread, entry, kind);
  return 0;
}

static long change_one(struct thread *thread, enum entry_kind kind, struct path_argument given) {
  char path[PATH_MAX];
  if (disks_stop_change(thread)) {
    return BLOCKED;
  }
  return paths_resolve(thread, given, false, path) ? change(thread, kind, path, NULL) : change_blindly(thread);
}

static struct path_argument new_name(long call) {
  switch (call) {
  case SYS_mkdir:
    return (struct path_argument){-1, 0};
  case SYS_mkdirat:
    return (struct path_argument){0, 1};
  case SYS_linkat:
    return (struct path_argument){2, 3};
  case SYS_symlinkat:
    return (struct path_argument){1, 2};
  default:
    return (struct path_argument){-1, 1};
  }
}

/* mkdir, link and symlink, also with "at" */
long folders_create(struct thread *thread) {
  return change_one(thread, ENTRY_CREATE, new_name(call_of(thread)));
}

/* unlink, unlinkat and rmdir */
long folders_delete(struct thread *thread) {
  return change_one(thread, ENTRY_DELETE, call_of(thread) == SYS_unlinkat ? (struct path_argument){0, 1} : (struct path_argument){-1, 0});
}

long folders_rename(struct thread *thread) {
  char path[PATH_MAX];
  char target[PATH_MAX];
  bool is_plain = call_of(thread) == SYS_rename;
  bool exchanges = call_of(thread) == SYS_renameat2 && (argument(thread, 4) & RENAME_EXCHANGE);
  if (disks_stop_change(thread)) {
    return BLOCKED;
  }
  if (!paths_resolve(thread, is_plain ? (struct path_argument){-1, 0} : (struct path_argument){0, 1}, false, path) ||
      !paths_resolve(thread, is_plain ? (struct path_argument){-1, 1} : (struct path_argument){2, 3}, false, target)) {
    return change_blindly(thread);
  }
  return change(thread, exchanges ? ENTRY_EXCHANGE : ENTRY_RENAME, path, target);
}
