/* The times of the files that programs have changed. The kernel has only the true ones. */
#include "rules.h"

#include <search.h>

struct known_file {
  dev_t device;
  ino_t inode;
  struct file_times times;
};

static void *known_files;

static int compare(const void *first, const void *second) {
  const struct known_file *one = first;
  const struct known_file *other = second;
  if (one->device != other->device) {
    return one->device < other->device ? -1 : 1;
  }
  return (one->inode > other->inode) - (one->inode < other->inode);
}

/* Returns null for a file that no program has changed. */
struct file_times *times_find(dev_t device, ino_t inode) {
  struct known_file **found = tfind(&(struct known_file){.device = device, .inode = inode}, &known_files, compare);
  return found ? &(*found)->times : NULL;
}

/* A file that is known keeps its times. */
struct file_times *times_add(dev_t device, ino_t inode, struct file_times first) {
  struct file_times *times = times_find(device, inode);
  if (times) {
    return times;
  }
  struct known_file *file = allocate(sizeof *file);
  *file = (struct known_file){.device = device, .inode = inode, .times = first};
  if (!tsearch(file, &known_files, compare)) {
    fail("the scheduler is out of memory");
  }
  return &file->times;
}
