/* Answers the reads of fixed files in /proc and /sys. The descriptor stays the kernel's, and keeps the position. */
#include "procfs.h"

#include <fnmatch.h>

#define TRUE_TEXT_SIZE 16384
#define TEXTS_MAX 8

/* The texts of the last files, so that a file that is read in parts stays the same. */
static struct text {
  dev_t device;
  ino_t inode;
  char *bytes;
  size_t size;
} texts[TEXTS_MAX];

static const struct fixed_file *find_in(const struct fixed_file *files, const char *path) {
  while (files->pattern && fnmatch(files->pattern, path, 0) != 0) {
    files++;
  }
  return files->pattern ? files : NULL;
}

/* One read returns at most a page of lines. Which lines fit into it depends on the widths of their true numbers. */
static void read_true_text(int descriptor, char text[static TRUE_TEXT_SIZE]) {
  size_t size = 0;
  for (ssize_t count; (count = pread(descriptor, text + size, TRUE_TEXT_SIZE - 1 - size, size)) > 0;) {
    size += count;
  }
  text[size] = '\0';
}

static void fill(struct text *text, struct thread *thread, const struct fixed_file *file, const char *path) {
  static char true_text[TRUE_TEXT_SIZE];
  free(text->bytes);
  *text = (struct text){.device = thread->wait.status.st_dev, .inode = thread->wait.status.st_ino};
  FILE *stream = open_memstream(&text->bytes, &text->size);
  if (!stream) {
    fail("the scheduler is out of memory");
  }
  if (file->print) {
    read_true_text(thread->wait.descriptor, true_text);
    file->print(&(struct reading){.thread = thread, .path = path, .true_text = true_text, .text = stream});
  } else {
    fputs(file->text, stream);
  }
  fclose(stream);
}

static const struct text *text_of(struct thread *thread, const struct fixed_file *file, const char *path, off_t position) {
  static size_t oldest;
  struct text *text = texts;
  while (text < texts + TEXTS_MAX && (text->device != thread->wait.status.st_dev || text->inode != thread->wait.status.st_ino)) {
    text++;
  }
  bool is_known = text < texts + TEXTS_MAX;
  text = is_known ? text : &texts[oldest++ % TEXTS_MAX];
  if (!is_known || position == 0) {
    fill(text, thread, file, path);
  }
  return text;
}

/* Of several buffers, only the first that has room is filled. */
static struct iovec buffer_of(const struct thread *thread) {
  struct iovec buffer = {(void *)argument(thread, 1), argument(thread, 2)};
  if (call_of(thread) == SYS_readv) {
    buffer.iov_len = 0;
    for (size_t index = 0; index < MIN(argument(thread, 2), IOV_MAX) && buffer.iov_len == 0; index++) {
      LOAD(thread, argument(thread, 1) + index * sizeof buffer, buffer);
    }
  }
  return buffer;
}

/* Returns PASS for any other file. Files of /proc and /sys have no blocks. */
long reads_file(struct thread *thread) {
  const struct wait *wait = &thread->wait;
  if (!waits_take_descriptor(thread, 0) || !S_ISREG(wait->status.st_mode) || wait->status.st_blocks > 0) {
    return PASS;
  }
  char link[NAME_SIZE];
  char path[2 * NAME_SIZE] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", wait->descriptor);
  const struct fixed_file *file = readlink(link, path, sizeof path - 1) > 0 ? find_in(machine_files, path) : NULL;
  file = file ? file : find_in(process_files, path);
  if (!file) {
    return PASS;
  }
  off_t position = lseek(wait->descriptor, 0, SEEK_CUR);
  const struct text *text = text_of(thread, file, path, position);
  struct iovec buffer = buffer_of(thread);
  size_t size = position < 0 || (size_t)position >= text->size ? 0 : MIN(buffer.iov_len, text->size - position);
  if (size > 0 && !memory_write(thread->process->memory, (uintptr_t)buffer.iov_base, text->bytes + position, size)) {
    return -EFAULT;
  }
  lseek(wait->descriptor, size, SEEK_CUR);
  return size;
}

/* Prints lines like "MemFree: 12 kB" with other numbers. A label may end with a star. If 'others' is -1, other lines stay. */
void reads_print_fields(const struct reading *reading, const struct field *fields, long others) {
  for (const char *line = reading->true_text, *end; (end = strchr(line, '\n')); line = end + 1) {
    char label[NAME_SIZE] = "";
    const struct field *field = fields;
    sscanf(line, "%63[^: \t]", label);
    while (field->label && fnmatch(field->label, label, 0) != 0) {
      field++;
    }
    if (!field->label && others < 0) {
      fwrite(line, 1, end + 1 - line, reading->text);
    } else {
      /* libnuma crashes if the tab after "Cpus_allowed:" is missing. */
      const char *rest = line + strlen(label);
      const char *gap = rest[0] != ':' ? " " : rest[1] == '\t' ? ":\t" : ": ";
      fprintf(reading->text, "%s%s%ld%s\n", label, gap, field->label ? field->value : others, end > line && end[-1] == 'B' ? " kB" : "");
    }
  }
}
