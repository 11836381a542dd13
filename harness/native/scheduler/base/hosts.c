/* The machines of the simulation. The lab names a host by its index. */
#include "base.h"

struct host hosts[HOSTS_MAX];
int host_count;

struct host *add_host(const char *name) {
  if (host_count == HOSTS_MAX) {
    fail("the scheduler can run at most %d hosts", HOSTS_MAX);
  }
  struct host *host = &hosts[host_count++];
  snprintf(host->name, sizeof host->name, "%s", name);
  return host;
}
