/* Reads small text files, most of them in /proc. */
#include "tracing.h"

/* Reads the start of a file as a string, which is empty after an error. */
char *read_text(const char *path, char *text, size_t size) {
  text[0] = '\0';
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) {
    return text;
  }
  ssize_t count = read(file, text, size - 1);
  close(file);
  if (count > 0) {
    text[count] = '\0';
  }
  return text;
}

char *proc_read(pid_t thread, const char *name, char *text, size_t size) {
  char path[96];
  snprintf(path, sizeof path, "/proc/%d/task/%d/%s", thread, thread, name);
  return read_text(path, text, size);
}

char *proc_descriptor_info(pid_t thread, int descriptor, char *text, size_t size) {
  char name[32];
  snprintf(name, sizeof name, "fdinfo/%d", descriptor);
  return proc_read(thread, name, text, size);
}

/* Returns the number after the label, or the fallback if the label is missing. */
long proc_field(const char *text, const char *label, int base, long fallback) {
  const char *found = strstr(text, label);
  return found ? (long)strtoul(found + strlen(label), NULL, base) : fallback;
}
