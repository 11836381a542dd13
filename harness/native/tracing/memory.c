/*
 * The memory of traced processes. The tracer opens it right after fork or exec, because the kernel checks the permission only then.
 * PTRACE_PEEKDATA checks at every use, so it fails once a process has changed its user.
 */
#include "tracer.h"

#include <inttypes.h>
#include <sys/fsuid.h>
#include <sys/resource.h>
#include <sys/stat.h>

/* After a change of user, root without CAP_SYS_PTRACE gets in only under the new user's IDs. */
static int open_as_owner(pid_t id, const char *name, int flags) {
  char path[64];
  struct stat owner;
  snprintf(path, sizeof path, "/proc/%d/%s", id, name);
  int file = open(path, flags | O_CLOEXEC);
  if (file >= 0 || stat(path, &owner)) {
    return file;
  }
  int own_group = setfsgid(owner.st_gid);
  int own_user = setfsuid(owner.st_uid);
  file = open(path, flags | O_CLOEXEC);
  setfsuid(own_user);
  setfsgid(own_group);
  return file;
}

static bool read_layout(pid_t id, struct layout *layout) {
  *layout = (struct layout){0};
  FILE *maps = fdopen(open_as_owner(id, "maps", O_RDONLY), "r");
  if (!maps) {
    return false;
  }
  char line[512];
  while (fgets(line, sizeof line, maps)) {
    uint64_t start;
    uint64_t end;
    if (sscanf(line, "%" SCNx64 "-%" SCNx64, &start, &end) != 2) {
      continue;
    }
    if (strstr(line, " [vdso]")) {
      layout->vdso = start;
      layout->vdso_size = end - start;
    } else if (strstr(line, " [stack]")) {
      layout->stack_end = end;
    }
  }
  fclose(maps);
  return layout->vdso && layout->stack_end;
}

bool memory_open(struct process *process, struct layout *layout) {
  if (!read_layout(process->id, layout)) {
    return false;
  }
  process->memory = open_as_owner(process->id, "mem", O_RDWR);
  return process->memory >= 0;
}

bool memory_read(const struct process *process, uint64_t address, void *bytes, size_t size) {
  return pread(process->memory, bytes, size, address) == (ssize_t)size;
}

/* This also works on a read-only page: the process gets a private copy of it. */
bool memory_write(const struct process *process, uint64_t address, const void *bytes, size_t size) {
  return pwrite(process->memory, bytes, size, address) == (ssize_t)size;
}

/* The tracer keeps one file open for each process. */
void raise_descriptor_limit(void) {
  struct rlimit limit;
  if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
    limit.rlim_cur = limit.rlim_max;
    setrlimit(RLIMIT_NOFILE, &limit);
  }
}
