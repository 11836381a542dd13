/* Finds out which file a call is about to change, and how. */
#include "disk.h"

#include <libgen.h>
#include <linux/openat2.h>

static const struct {
  long call;
  const char *verb;
  /* The argument with the file's name, or -1 if the call has a descriptor. */
  int name;
} verbs[] = {
    {SYS_write, "write", -1},    {SYS_writev, "write", -1},    {SYS_pwrite64, "write", -1},     {SYS_pwritev, "write", -1},
    {SYS_fsync, "sync", -1},     {SYS_fdatasync, "sync", -1},  {SYS_ftruncate, "truncate", -1}, {SYS_truncate, "truncate", 0},
    {SYS_open, "open", 0},       {SYS_openat, "open", 1},      {SYS_creat, "open", 0},          {SYS_rename, "rename", 0},
    {SYS_renameat, "rename", 1}, {SYS_renameat2, "rename", 1}, {SYS_unlink, "delete", 0},       {SYS_unlinkat, "delete", 1},
    {SYS_rmdir, "delete", 0},    {SYS_mkdir, "create", 0},     {SYS_mkdirat, "create", 1},      {SYS_fallocate, "extend", -1},
};

static void name_file(struct change *change, int descriptor) {
  char link[NAME_SIZE];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t size = readlink(link, change->path, sizeof change->path - 1);
  change->path[MAX(size, 0)] = 0;
}

/* The verb stays null for a call that names no single file. */
struct change changes_describe(const struct thread *thread, int64_t number) {
  struct change change = {.number = number, .time = now};
  for (size_t index = 0; index < sizeof verbs / sizeof *verbs; index++) {
    if (verbs[index].call != call_of(thread)) {
      continue;
    }
    if (verbs[index].name < 0) {
      name_file(&change, thread->wait.descriptor);
    } else if (pread(thread->process->memory, change.path, sizeof change.path - 1, argument(thread, verbs[index].name)) <= 0) {
      break;
    }
    change.verb = verbs[index].verb;
  }
  return change;
}

/* Follows no link, which could lead out of the node's own folders. The folder is -1 if that fails. */
struct place changes_find_place(const struct thread *thread, int base, uint64_t address) {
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
