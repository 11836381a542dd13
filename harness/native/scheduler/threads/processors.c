/* Programs see one processor, which has the number 0. They really share one with the scheduler, because that makes a stop much cheaper. */
#include "threads.h"

#include <sched.h>
#include <sys/socket.h>
#include <sys/un.h>

/* The name of an abstract socket is a lock that ends with its owner. */
static bool lock(int holder, int processor) {
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  snprintf(name.sun_path + 1, sizeof name.sun_path - 1, "raftlab-processor-%d", processor);
  return bind(holder, (struct sockaddr *)&name, sizeof name) == 0;
}

/* Schedulers in containers cannot see each other's locks, so the lab numbers them. */
static int preferred(const cpu_set_t *allowed) {
  const char *slot = getenv("SCHEDULER_SLOT");
  if (!slot) {
    return sched_getcpu();
  }
  int processor = 0;
  for (int skipped = abs(atoi(slot)) % CPU_COUNT(allowed); !CPU_ISSET(processor, allowed) || skipped-- > 0;) {
    processor++;
  }
  return processor;
}

/* Prefers a processor that no other scheduler has. */
void processors_claim(void) {
  static int holder;
  cpu_set_t allowed;
  int chosen = sched_getaffinity(0, sizeof allowed, &allowed) ? -1 : preferred(&allowed);
  if (chosen < 0) {
    return;
  }
  holder = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  for (int tries = 0; tries < CPU_SETSIZE && !(CPU_ISSET(chosen, &allowed) && lock(holder, chosen)); tries++) {
    chosen = (chosen + 1) % CPU_SETSIZE;
  }
  CPU_ZERO(&allowed);
  CPU_SET(chosen, &allowed);
  sched_setaffinity(0, sizeof allowed, &allowed);
}

long processors_get_affinity(struct thread *thread) {
  uint64_t mask = 1;
  return argument(thread, 1) >= sizeof mask && STORE(thread, argument(thread, 2), mask) ? (long)sizeof mask : -EINVAL;
}

long processors_get_current(struct thread *thread) {
  unsigned first = 0;
  STORE(thread, argument(thread, 0), first);
  STORE(thread, argument(thread, 1), first);
  return 0;
}
