/* Finds out which file a call is about to change, and how. */
#include "disk.h"

static const struct call_verb {
  long call;
  const char *verb;
  /* The argument with the file's name, or -1 if the call has a descriptor. */
  int name;
} verbs[] = {
    {SYS_write, "write", -1},
    {SYS_writev, "write", -1},
    {SYS_pwrite64, "write", -1},
    {SYS_pwritev, "write", -1},
    {SYS_pwritev2, "write", -1},
    {SYS_sendfile, "write", -1},
    {SYS_copy_file_range, "write", -1},
    {SYS_fallocate, "extend", -1},
    {SYS_fsync, "sync", -1},
    {SYS_fdatasync, "sync", -1},
    {SYS_ftruncate, "truncate", -1},
    {SYS_truncate, "truncate", 0},
    {SYS_open, "open", 0},
    {SYS_openat, "open", 1},
    {SYS_creat, "open", 0},
    {SYS_rename, "rename", 0},
    {SYS_renameat, "rename", 1},
    {SYS_renameat2, "rename", 1},
    {SYS_unlink, "delete", 0},
    {SYS_unlinkat, "delete", 1},
    {SYS_rmdir, "delete", 0},
    {SYS_mkdir, "create", 0},
    {SYS_mkdirat, "create", 1},
    {SYS_link, "create", 1},
    {SYS_linkat, "create", 3},
    {SYS_symlink, "create", 1},
    {SYS_symlinkat, "create", 2},
};

static const struct call_verb *find_verb(const struct thread *thread) {
  for (const struct call_verb *one = verbs; one < verbs + COUNT_OF(verbs); one++) {
    if (one->call == call_of(thread)) {
      return one;
    }
  }
  return NULL;
}

/* An open with O_CREAT counts even if the file is there. */
bool changes_is_of_name(const struct thread *thread) {
  const struct call_verb *found = find_verb(thread);
  return found && found->name >= 0;
}

/* The verb stays null for a call that names no single file. */
struct call_stamp changes_stamp(const struct thread *thread) {
  const struct call_verb *found = find_verb(thread);
  return (struct call_stamp){.number = disk_of(host_of(thread))->change_number, .time = now, .verb = found ? found->verb : NULL};
}

struct change changes_describe(const struct thread *thread) {
  const struct call_verb *found = find_verb(thread);
  struct change change = {.call = changes_stamp(thread)};
  if (found && found->name < 0) {
    files_name(thread->wait.descriptor, change.path, sizeof change.path);
  } else if (found && pread(thread->process->memory, change.path, sizeof change.path - 1, argument(thread, found->name)) <= 0) {
    change.call.verb = NULL;
  }
  return change;
}
