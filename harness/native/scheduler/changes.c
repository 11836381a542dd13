/* Tells the lab which changes of files a power loss has undone, and between which two a node was killed. */
#include "scheduler.h"

#include <inttypes.h>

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
struct change changes_describe(const struct thread *thread) {
  struct change change = {.number = host_of(thread)->disk.change_number, .time = now};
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

void changes_tell(const struct host *host, const char *fate, const struct change *change) {
  char text[sizeof change->path + NAME_SIZE];
  if (change->verb) {
    int size = snprintf(text, sizeof text, "%s %s %" PRId64 " %s", fate, change->verb, change->time, change->path);
    lab_tell(EVENT_CHANGE, host - hosts, change->number, text, size);
  }
}

/* Call it when the node is killed. */
void changes_tell_gap(struct host *host) {
  struct disk *disk = &host->disk;
  if (disk->stopped.verb && disk->begun.number + 1 == disk->stopped.number) {
    changes_tell(host, "BEGUN", &disk->begun);
  }
  changes_tell(host, "PREVENTED", &disk->stopped);
  disk->stopped.verb = NULL;
}
