/* Tells the user what the simulation does otherwise than Linux. */
#include "base.h"

#include <search.h>
#include <stdarg.h>

static notice_observer *observer;

void notices_begin(notice_observer *own_observer) {
  observer = own_observer;
}

static int compare(const void *one, const void *other) {
  return strcmp(one, other);
}

/* The text follows the name of the host. Only the first host with the same text is named. */
void notice(const struct host *host, const char *format, ...) {
  static void *told;
  char text[512];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(text, sizeof text, format, arguments);
  va_end(arguments);
  if (!tfind(text, &told, compare)) {
    tsearch(strdup(text), &told, compare);
    observer(host, text);
  }
}
