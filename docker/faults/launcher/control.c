/*
 * The launcher's side of its control folder. Each file is one line, and is replaced as a whole.
 *
 *   wanted   by the lab: NUMBER JUMP_MS RATE_PERCENT SYNC_DELAY_MS ALL_SYNCS_FAIL FAILURE
 *            Each new FAILURE other than 0 makes one sync fail.
 *   seen     the answer to a new NUMBER: NUMBER PROCESSES PROCESSES_WITH_THIS_CLOCK WALL_READS MONOTONIC_READS SLOWED FAILED
 *            Only readings of a wrong clock count. A failed sync renews the answer, because the program may end at once.
 *   problem  why the launcher cannot work
 */
#include "launcher.h"

const char *control_folder;
static long last_number;

static void write_line(const char *name, const char *line) {
  char fresh[4096], path[4096];
  snprintf(fresh, sizeof fresh, "%s/%s.new", control_folder, name);
  snprintf(path, sizeof path, "%s/%s", control_folder, name);
  int fd = open(fresh, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (fd >= 0 && dprintf(fd, "%s\n", line) > 0) rename(fresh, path);
  if (fd >= 0) close(fd);
}

void control_complain(const char *problem) { write_line("problem", problem); }

void control_answer(void) {
  char line[256];
  struct clock_report clocks = clocks_report();
  snprintf(line, sizeof line, "%ld %d %d %lu %lu %ld %ld", last_number, clocks.processes, clocks.current, clocks.reads[0], clocks.reads[1],
           syncs_slowed, syncs_failed);
  write_line("seen", line);
}

void control_read(void) {
  static long last_failure = -1;
  char path[4096], text[256];
  long number = 0, jump_ms = 0, delay_ms = 0, failure = 0;
  int rate_percent = 100, all_fail = 0;
  snprintf(path, sizeof path, "%s/wanted", control_folder);
  sscanf(read_text(path, text, sizeof text), "%ld %ld %d %ld %d %ld", &number, &jump_ms, &rate_percent, &delay_ms, &all_fail, &failure);
  /* A failure that was asked for before this start was meant for an earlier process. */
  if (last_failure < 0) last_failure = failure;
  if (!number || number == last_number) return;
  clocks_set(jump_ms, rate_percent);
  syncs_set(delay_ms, all_fail, failure == last_failure ? -1 : failure != 0);
  last_number = number, last_failure = failure;
  control_answer();
}
