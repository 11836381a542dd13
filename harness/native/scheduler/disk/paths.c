/* Finds the file that a path in a call means. */
#include "disk.h"

#include <libgen.h>

/* Most paths are shorter. */
#define READ_SIZE 256

static bool load(const struct thread *thread, struct path_argument given, char path[PATH_MAX]) {
  for (size_t size = 0; size < PATH_MAX;) {
    ssize_t count = pread(thread->process->memory, path + size, MIN(READ_SIZE, PATH_MAX - size), argument(thread, given.name) + size);
    if (count <= 0 || memchr(path + size, '\0', count)) {
      return count > 0;
    }
    size += count;
  }
  return false;
}

/* Writes the link in /proc that leads to the folder in which the path begins. */
static void name_start(const struct thread *thread, struct path_argument given, const char *path, char link[NAME_SIZE]) {
  int base = given.base < 0 ? AT_FDCWD : (int)argument(thread, given.base);
  if (*path == '/' || base == AT_FDCWD) {
    snprintf(link, NAME_SIZE, "/proc/%d/%s", thread->id, *path == '/' ? "root" : "cwd");
  } else {
    snprintf(link, NAME_SIZE, "/proc/%d/fd/%d", thread->id, base);
  }
}

static int open_in_root(const struct thread *thread, const char *path, int flags) {
  char link[NAME_SIZE];
  snprintf(link, sizeof link, "/proc/%d/root", thread->id);
  int root = open(link, O_PATH | O_CLOEXEC);
  int descriptor = files_open_in(root, path, O_PATH | flags);
  close(root);
  return descriptor;
}

/* Takes a path from paths_resolve. The descriptor is -1 if there is no such file. */
struct open_file paths_open(const struct thread *thread, const char *path) {
  struct open_file opened = {.descriptor = open_in_root(thread, path, O_NOFOLLOW)};
  fstat(opened.descriptor, &opened.status);
  return opened;
}

/* Writes the path of this file or folder, with a name behind it. Closes the descriptor. */
static bool name_file(int descriptor, const char *name, char path[PATH_MAX]) {
  if (descriptor < 0) {
    return false;
  }
  files_name(descriptor, path, PATH_MAX);
  close(descriptor);
  size_t length = strlen(path);
  return *path == '/' && (!name || (size_t)snprintf(path + length, PATH_MAX - length, "/%s", name) < PATH_MAX - length);
}

/* Writes the path from the root, without links. The file need not exist, but its folder must. */
bool paths_resolve(const struct thread *thread, struct path_argument given, bool follows_link, char path[PATH_MAX]) {
  char link[NAME_SIZE];
  char whole[2 * PATH_MAX] = "";
  if (!load(thread, given, path)) {
    return false;
  }
  name_start(thread, given, path, link);
  ssize_t length = *path == '/' ? 0 : readlink(link, whole, PATH_MAX - 1);
  if (length < 0) {
    return false;
  }
  snprintf(whole + length, sizeof whole - length, "/%s", path);
  if (follows_link && name_file(open_in_root(thread, whole, 0), NULL, path)) {
    return true;
  }
  const char *name = strdupa(basename(whole));
  return name_file(open_in_root(thread, dirname(whole), O_DIRECTORY), name, path);
}

/* Returns the file's mode, or 0. It is quick, but may miss a file behind a link with an absolute path. */
mode_t paths_peek(const struct thread *thread, struct path_argument given) {
  char path[PATH_MAX];
  char link[NAME_SIZE];
  char whole[NAME_SIZE + PATH_MAX + 1];
  struct stat status;
  if (!load(thread, given, path)) {
    return 0;
  }
  name_start(thread, given, path, link);
  snprintf(whole, sizeof whole, "%s/%s", link, path);
  return stat(whole, &status) == 0 ? status.st_mode : 0;
}
