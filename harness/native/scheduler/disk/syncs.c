/* The calls that sync. Each saves only what was written before it began, and only when it ends. */
#include "disk.h"

#include <inttypes.h>

static struct sync sync_of(const struct thread *thread) {
  return (struct sync){thread->wait.synced_data, thread->wait.synced_journal};
}

static void begin(struct thread *thread, struct sync sync) {
  thread->wait.synced_data = sync.data;
  thread->wait.synced_journal = sync.journal;
}

long syncs_await(struct thread *thread, const struct stat *status, bool is_only_data) {
  struct journal *journal = journal_of(host_of(thread));
  struct file *file = journal ? files_find(journal, status) : NULL;
  if (journal && !thread->wait.is_repeat) {
    begin(thread, writeback_begin_sync(journal, file, is_only_data));
  }
  long result = disks_await(thread);
  if (journal && result == 0) {
    writeback_end_sync(journal, file, sync_of(thread));
  }
  return result;
}

/* fsync and fdatasync */
long syncs_file(struct thread *thread) {
  const struct stat *status = &thread->wait.status;
  if (!waits_take_descriptor(thread, 0) || !(S_ISREG(status->st_mode) || S_ISDIR(status->st_mode)) ||
      (fcntl(thread->wait.descriptor, F_GETFL) & O_PATH)) {
    return PASS;
  }
  if (programs_is_log(thread)) {
    return 0;
  }
  return disks_stop_change(thread) ? BLOCKED : syncs_await(thread, status, call_of(thread) == SYS_fdatasync);
}

/* sync and syncfs */
long syncs_all(struct thread *thread) {
  struct journal *journal = journal_of(host_of(thread));
  if (disks_stop_change(thread)) {
    return BLOCKED;
  }
  if (journal && !thread->wait.is_repeat) {
    begin(thread, writeback_begin_sync_all(journal));
  }
  long result = disks_await(thread);
  /* The call sync cannot report an error. */
  result = result == -EIO && call_of(thread) == SYS_sync ? 0 : result;
  if (journal && result == 0) {
    writeback_end_sync_all(journal, sync_of(thread));
  }
  return result;
}

/* Finds the file of the one mapping that holds the whole range. */
static bool find_mapped_file(const struct thread *thread, struct stat *status) {
  char line[NAME_SIZE + PATH_MAX];
  snprintf(line, sizeof line, "/proc/%d/maps", thread->id);
  FILE *maps = fopen(line, "re");
  bool is_found = false;
  while (maps && !is_found && fgets(line, sizeof line, maps)) {
    uint64_t start = 0;
    uint64_t end = 0;
    char *path = strchr(line, '/');
    sscanf(line, "%" SCNx64 "-%" SCNx64, &start, &end);
    if (path && start <= argument(thread, 0) && argument(thread, 0) + argument(thread, 1) <= end) {
      path[strcspn(path, "\n")] = '\0';
      struct open_file opened = paths_open(thread, path);
      is_found = opened.descriptor >= 0;
      *status = opened.status;
      close(opened.descriptor);
    }
  }
  if (maps) {
    fclose(maps);
  }
  return is_found;
}

/* msync. It saves the whole file, or all files if the range has no single one. */
long syncs_mapping(struct thread *thread) {
  struct wait *wait = &thread->wait;
  if (!wait->is_repeat) {
    /* The kernel checks the arguments. The nodes' files are in memory, so it returns at once. */
    long error = injection_pass(thread);
    if (error) {
      return error;
    }
    wait->result = find_mapped_file(thread, &wait->status);
  }
  if (!wait->result) {
    return syncs_all(thread);
  }
  return disks_stop_change(thread) ? BLOCKED : syncs_await(thread, &wait->status, true);
}
