/*
 * Watches how a program in virtual time changes the files below a folder "disk". It uses these files of the control folder:
 *
 *   strike          by the lab: how many more changes and syncs may happen. The program is killed just before the next one
 *   synced/INODE    what a file held at its last sync. The link INODE.pin keeps the number from being used again
 *   synced/some     the program has synced a file
 *   synced/unknown  it may also save data in a way that this file cannot follow, such as O_DSYNC or mmap
 */
#include "launcher.h"

#include <sys/sendfile.h>
#include <sys/stat.h>

#define CHANGE_SLOTS 64
#define COPY_SIZE (1 << 30)
/* Stands for the offset of a write that does not name one. */
#define AT_FILE_POSITION (-1)

/* A file below "disk" that the program has open. */
struct disk_file {
  char link[64];
  struct stat status;
};

/* The first byte of a file that has changed since its last sync. */
struct change {
  ino_t inode;
  off_t start;
};

/* A file that has lost its slot counts as changed from its first byte. */
static struct change *change_of(const struct disk_file *file) {
  static struct change slots[CHANGE_SLOTS];
  struct change *change = &slots[file->status.st_ino % CHANGE_SLOTS];
  if (change->inode != file->status.st_ino) {
    *change = (struct change){file->status.st_ino, 0};
  }
  return change;
}

static off_t smaller(off_t one, off_t other) {
  return one < other ? one : other;
}

static int open_control_file(const char *name, int flags) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%s", control_folder, name);
  return open(path, flags | O_CLOEXEC, 0644);
}

static void mark(const char *name) {
  close(open_control_file(name, O_WRONLY | O_CREAT));
}

/* Returns whether the descriptor in the given argument is a file below "disk". */
static bool find_disk_file(struct thread *thread, int argument, struct disk_file *file) {
  char target[PATH_MAX] = "";
  snprintf(file->link, sizeof file->link, "/proc/%d/fd/%d", thread->id, (int)machine_argument(&thread->registers, argument));
  return readlink(file->link, target, sizeof target - 1) >= 0 && strstr(target, "/disk/") && stat(file->link, &file->status) == 0;
}

/* Counts one change, and returns whether the lab still allows it. */
static bool count_down_to_strike(void) {
  int file = open_control_file("strike", O_RDWR);
  if (file < 0) {
    return true;
  }
  char text[32] = "";
  int left = read(file, text, sizeof text - 1) > 0 ? atoi(text) : 0;
  if (left > 0 && lseek(file, 0, SEEK_SET) == 0) {
    /* The padding overwrites a longer number. */
    dprintf(file, "%-9d", left - 1);
  }
  close(file);
  return left > 0;
}

/* Kills the program if the strike is due. Returns whether the program lives on. */
static bool survives(const struct thread *thread) {
  if (count_down_to_strike()) {
    return true;
  }
  kill(-program_id, SIGKILL);
  kill(thread->id, SIGKILL);
  return false;
}

/* Copies the rest of a file. Returns the offset that the copy has reached. */
static off_t copy_from(off_t offset, int source, int copy) {
  if (ftruncate(copy, offset) || lseek(copy, offset, SEEK_SET) != offset) {
    return offset;
  }
  ssize_t count;
  do {
    count = sendfile(copy, source, &offset, COPY_SIZE);
  } while (count > 0);
  return offset;
}

static void keep_synced(const struct disk_file *file) {
  char name[64];
  char pin[PATH_MAX];
  snprintf(name, sizeof name, "synced/%lu", (unsigned long)file->status.st_ino);
  snprintf(pin, sizeof pin, "%s/%s.pin", control_folder, name);
  if (linkat(AT_FDCWD, file->link, AT_FDCWD, pin, AT_SYMLINK_FOLLOW)) {
    /* An earlier sync has made the link. The copy does not depend on it. */
  }
  int source = open(file->link, O_RDONLY | O_CLOEXEC);
  int copy = open_control_file(name, O_WRONLY | O_CREAT);
  struct change *change = change_of(file);
  off_t size = file->status.st_size;
  off_t unchanged = smaller(lseek(copy, 0, SEEK_END), smaller(change->start, size));
  mark(copy_from(unchanged, source, copy) == size ? "synced/some" : "synced/unknown");
  change->start = size;
  close(source);
  close(copy);
}

/* Notes a change that begins at the offset. O_APPEND moves a write to the end, but not a truncation. Returns whether it was noted. */
static bool see_change(struct thread *thread, off_t offset, bool is_write) {
  struct disk_file file = {0};
  if (!find_disk_file(thread, 0, &file) || !survives(thread)) {
    return false;
  }
  char info[256];
  proc_descriptor_info(thread->id, machine_argument(&thread->registers, 0), info, sizeof info);
  long flags = proc_field(info, "flags:", 8, 0);
  if (flags & O_DSYNC) {
    mark("synced/unknown");
  }
  if (is_write && (flags & O_APPEND)) {
    offset = file.status.st_size;
  } else if (offset == AT_FILE_POSITION) {
    offset = proc_field(info, "pos:", 10, 0);
  }
  struct change *change = change_of(&file);
  change->start = smaller(change->start, offset);
  return true;
}

void files_write_at_position(struct thread *thread) {
  see_change(thread, AT_FILE_POSITION, true);
}

void files_write_at_offset(struct thread *thread) {
  see_change(thread, machine_argument(&thread->registers, 3), true);
}

/* The flags of pwritev2 can ask for a sync. */
void files_write_with_flags(struct thread *thread) {
  if (see_change(thread, machine_argument(&thread->registers, 3), true)) {
    mark("synced/unknown");
  }
}

void files_truncate(struct thread *thread) {
  see_change(thread, machine_argument(&thread->registers, 1), false);
}

void files_sync(struct thread *thread) {
  struct disk_file file = {0};
  if (find_disk_file(thread, 0, &file) && survives(thread) && S_ISREG(file.status.st_mode)) {
    keep_synced(&file);
  }
}

void files_map(struct thread *thread) {
  struct disk_file file = {0};
  if (find_disk_file(thread, 4, &file)) {
    mark("synced/unknown");
  }
}

void files_change_name(struct thread *thread) {
  survives(thread);
}

void files_lose_track(struct thread *thread) {
  (void)thread;
  mark("synced/unknown");
}
