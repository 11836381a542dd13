/*
 * The memory of traced processes. The tracer opens it right after fork or exec, because the kernel checks the permission only then.
 * PTRACE_PEEKDATA checks at every use, so it fails once a process has changed its user.
 */
#include "tracing.h"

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

/* Stores the descriptor that memory_read and memory_write take. */
bool memory_open(pid_t process, int *memory, struct layout *layout) {
  if (!read_layout(process, layout)) {
    return false;
  }
  *memory = open_as_owner(process, "mem", O_RDWR);
  return *memory >= 0;
}

bool memory_read(int memory, uint64_t address, void *bytes, size_t size) {
  return pread(memory, bytes, size, address) == (ssize_t)size;
}

/* This also works on a read-only page: the process gets a private copy of it. */
bool memory_write(int memory, uint64_t address, const void *bytes, size_t size) {
  return pwrite(memory, bytes, size, address) == (ssize_t)size;
}

/* The tracer keeps one file open for each process. */
void raise_descriptor_limit(void) {
  struct rlimit limit;
  if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
    limit.rlim_cur = limit.rlim_max;
    setrlimit(RLIMIT_NOFILE, &limit);
  }
}
