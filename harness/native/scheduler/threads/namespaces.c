/* The scheduler is process 1 of a namespace. So process IDs repeat, and the kernel ends all programs with it. */
#include "threads.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/wait.h>

/* The folder /proc as the lab sees it. */
static int outer_processes;

static bool mount_own_processes(void) {
  if (unshare(CLONE_NEWNS) || mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL)) {
    return false;
  }
  return mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) == 0;
}

/* Returns in a new process. The old one only passes on the exit status. */
void namespaces_create(void) {
  outer_processes = open("/proc", O_PATH | O_CLOEXEC);
  pid_t child = unshare(CLONE_NEWPID) ? -1 : fork();
  if (child > 0) {
    int status = 0;
    waitpid(child, &status, 0);
    if (WIFSIGNALED(status)) {
      fail("the scheduler was ended by signal %d", WTERMSIG(status));
    }
    _exit(WEXITSTATUS(status));
  }
  if (child < 0 || prctl(PR_SET_PDEATHSIG, SIGKILL) || !mount_own_processes()) {
    fail("the scheduler may not create its namespaces (%s)", strerror(errno));
  }
}

bool namespaces_enter(const struct host *host) {
  if (!host->namespaces) {
    return true;
  }
  const char *kinds[] = {"net", "ipc", "uts", "mnt"};
  for (size_t index = 0; index < COUNT_OF(kinds); index++) {
    char path[NAME_SIZE];
    snprintf(path, sizeof path, "%d/ns/%s", host->namespaces, kinds[index]);
    if (setns(openat(outer_processes, path, O_RDONLY | O_CLOEXEC), 0)) {
      return false;
    }
  }
  return mount_own_processes();
}

int namespaces_open_root(const struct host *host) {
  char path[NAME_SIZE];
  snprintf(path, sizeof path, "%d/root", host->namespaces);
  return openat(outer_processes, host->namespaces ? path : "/", O_PATH | O_CLOEXEC);
}

static long read_outer_field(const char *path, const char *label) {
  char text[STATUS_SIZE] = "";
  int file = openat(outer_processes, path, O_RDONLY | O_CLOEXEC);
  bool is_read = read(file, text, sizeof text - 1) > 0;
  close(file);
  return is_read ? proc_field(text, label, 10, 0) : 0;
}

/* Returns the ID that the lab sees. */
pid_t namespaces_outer_id(const struct process *process) {
  char path[NAME_SIZE];
  snprintf(path, sizeof path, "self/fdinfo/%d", process->handle);
  return read_outer_field(path, "\nPid:");
}

/* A tracer outside the namespace shows only there. */
bool namespaces_is_traced(const struct process *process) {
  char path[NAME_SIZE];
  snprintf(path, sizeof path, "%d/status", namespaces_outer_id(process));
  return read_outer_field(path, "\nTracerPid:");
}
