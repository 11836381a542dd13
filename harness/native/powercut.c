/*
 * powercut FOLDER IMAGE
 *
 * Cuts the power of one filesystem. All that has not reached its device is lost, and every later write fails until it is mounted
 * again. Needs CAP_SYS_ADMIN.
 *
 * On the wrong folder, this call would stop the machine's own disk. So FOLDER must be on a loop device whose file has the name IMAGE,
 * and that name must be one that the lab gives to its images.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <fnmatch.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#define SHUTDOWN _IOR('X', 125, uint32_t)
#define WITHOUT_FLUSH 2
#define LOOP_MAJOR 7
#define IMAGE_NAMES "raftlab-?*.power"

static int is_on_image(dev_t device, const char *image) {
  char path[96], file[4096] = "";
  snprintf(path, sizeof path, "/sys/dev/block/%u:%u/loop/backing_file", major(device), minor(device));
  FILE *told = fopen(path, "r");
  if (!told || !fgets(file, sizeof file, told)) return 0;
  file[strcspn(file, "\n")] = 0;
  char *name = strrchr(file, '/');
  return major(device) == LOOP_MAJOR && name && !strcmp(name + 1, image) && !fnmatch(IMAGE_NAMES, image, 0);
}

int main(int count, char **words) {
  if (count != 3) return fputs("usage: powercut FOLDER IMAGE\n", stderr), 2;
  /* The check and the call use the same open folder, so nothing can be mounted in between. */
  struct stat found;
  int folder = open(words[1], O_RDONLY | O_DIRECTORY);
  if (folder < 0 || fstat(folder, &found)) return perror(words[1]), 1;
  if (!is_on_image(found.st_dev, words[2])) return fprintf(stderr, "%s is not on the lab's image %s\n", words[1], words[2]), 1;
  if (ioctl(folder, SHUTDOWN, &(uint32_t){WITHOUT_FLUSH})) return perror("shutdown"), 1;
  return 0;
}
