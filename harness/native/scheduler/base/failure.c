/* Ends the scheduler if it cannot continue, for example without memory. */
#include "base.h"

#include <stdarg.h>

#define STATUS_FAILED 125

void fail(const char *format, ...) {
  char sentence[1024];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(sentence, sizeof sentence, format, arguments);
  va_end(arguments);
  fprintf(stderr, "%s\n", sentence);
  /* The lab must get the last lines of the logs. A child has only a copy of them. */
  if (getpid() == 1) {
    fflush(stdout);
  }
  _exit(STATUS_FAILED);
}

void *reallocate(void *memory, size_t size) {
  void *moved = realloc(memory, MAX(size, 1));
  if (!moved) {
    fail("the scheduler is out of memory");
  }
  return moved;
}

void *allocate(size_t size) {
  return memset(reallocate(NULL, size), 0, size);
}
