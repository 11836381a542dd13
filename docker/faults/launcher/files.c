/*
 * Watches how a program in virtual time changes the files below a folder "disk". It uses these files of the control folder:
 *
 *   strike          by the lab: how many more changes and syncs may happen. The program is killed just before the next one
 *   synced/INODE    what a file held at its last sync. The link INODE.pin keeps the number from being used again
 *   synced/some     the program has synced a file
 *   synced/unknown  it may also save data in a way that this file cannot follow, such as O_DSYNC or mmap
 */
#include "launcher.h"
#include <signal.h>
#include <sys/sendfile.h>
#include <sys/stat.h>

#define KNOWN_MAX 64

/* The first byte of a file that has changed since its last sync. */
static struct change { ino_t inode; off_t from; } known[KNOWN_MAX];

static struct change *change_of(ino_t inode) {
  struct change *c = &known[inode % KNOWN_MAX];
  if (c->inode != inode) *c = (struct change){inode, 0};
  return c;
}

static int open_own(const char *name, int flags) {
  char path[4096];
  snprintf(path, sizeof path, "%s/%s", control_folder, name);
  return open(path, flags | O_CLOEXEC, 0644);
}

static void mark(const char *name) { close(open_own(name, O_WRONLY | O_CREAT)); }

static int is_struck(void) {
  char text[32] = "";
  int fd = open_own("strike", O_RDWR);
  if (fd < 0) return 0;
  int left = read(fd, text, sizeof text - 1) > 0 ? atoi(text) : 0;
  if (left > 0 && !lseek(fd, 0, SEEK_SET)) dprintf(fd, "%-9d", left - 1);
  close(fd);
  return left <= 0;
}

static void keep_synced(const char *file, struct stat *now) {
  char name[64], pin[4096];
  struct change *c = change_of(now->st_ino);
  snprintf(name, sizeof name, "synced/%lu", (unsigned long)now->st_ino);
  snprintf(pin, sizeof pin, "%s/%s.pin", control_folder, name);
  linkat(AT_FDCWD, file, AT_FDCWD, pin, AT_SYMLINK_FOLLOW);
  int from = open(file, O_RDONLY | O_CLOEXEC), to = open_own(name, O_WRONLY | O_CREAT);
  off_t at = lseek(to, 0, SEEK_END);
  if (at > c->from) at = c->from;
  if (at > now->st_size) at = now->st_size;
  if (!ftruncate(to, at) && lseek(to, at, SEEK_SET) == at)
    while (sendfile(to, from, &at, 1 << 30) > 0) {}
  mark(at == now->st_size ? "synced/some" : "synced/unknown");
  c->from = now->st_size;
  close(from), close(to);
}

static void note_write(pid_t thread, struct user_regs_struct *r, struct stat *now) {
  char path[64], text[256];
  long position = 0;
  unsigned flags = 0;
  snprintf(path, sizeof path, "/proc/%d/fdinfo/%d", thread, (int)ARGUMENT(*r, 0));
  sscanf(read_text(path, text, sizeof text), "pos: %ld flags: %o", &position, &flags);
  if (flags & O_DSYNC || CALL(*r) == SYS_pwritev2) mark("synced/unknown");
  off_t from = CALL(*r) == SYS_ftruncate ? (off_t)ARGUMENT(*r, 1)
               : flags & O_APPEND ? now->st_size
               : CALL(*r) == SYS_write || CALL(*r) == SYS_writev ? position : (off_t)ARGUMENT(*r, 3);
  struct change *c = change_of(now->st_ino);
  if (from < c->from) c->from = from;
}

/* Takes a thread that is stopped at the start of a call that main.c has selected. */
void files_see(pid_t program, pid_t thread, struct user_regs_struct *r) {
  long call = CALL(*r);
  char file[64], target[4096] = "";
  struct stat now;
  int writes = call == SYS_write || call == SYS_writev || call == SYS_pwrite64 || call == SYS_pwritev || call == SYS_pwritev2 || call == SYS_ftruncate;
  int syncs = call == SYS_fsync || call == SYS_fdatasync;
  if (call == SYS_sync || call == SYS_syncfs || call == SYS_io_uring_setup) return mark("synced/unknown");
  if (writes || syncs || call == SYS_mmap) {
    snprintf(file, sizeof file, "/proc/%d/fd/%d", thread, (int)ARGUMENT(*r, call == SYS_mmap ? 4 : 0));
    if (readlink(file, target, sizeof target - 1) < 0 || !strstr(target, "/disk/") || stat(file, &now)) return;
    if (call == SYS_mmap) return mark("synced/unknown");
  }
  if (is_struck()) kill(-program, SIGKILL), kill(thread, SIGKILL);
  else if (writes) note_write(thread, r, &now);
  else if (syncs && S_ISREG(now.st_mode)) keep_synced(file, &now);
}
