/*
 * The launcher's side of its control folder. Each file is one line, and is replaced as a whole.
 *
 *   wanted      by the lab: NUMBER JUMP_MS RATE_PERCENT SYNC_DELAY_MS ALL_SYNCS_FAIL FAILURE FIRST_HANGING HOLD_MS
 *               Each new FAILURE other than 0 makes one sync fail. A new FIRST_HANGING other than 0 lets that many-th sync hang,
 *               and all later ones. HOLD_MS is only for the scheduler.
 *   speed       by the lab: SPEED SINCE LEAD. At the true monotonic time SINCE, the clocks were LEAD ahead; both are nanoseconds.
 *   seen        the answer to a new NUMBER: NUMBER PROCESSES PROCESSES_WITH_THIS_CLOCK WALL_READS MONOTONIC_READS SLOWED FAILED HUNG
 *               Only readings of a wrong clock count. A failed sync renews the answer, because the program may end at once.
 *   synced      the files that the program has synced last, and when: INODE:SECOND...
 *   problem     why the launcher cannot work
 *   true-clock  why the program keeps the true time, whatever is wanted. This also holds for later starts with this folder.
 */
#include "launcher.h"

#include <inttypes.h>

#define LINE_SIZE 256

struct request {
  long number;
  long jump_ms;
  int rate_percent;
  long delay_ms;
  int all_fail;
  long failure;
  long first_hanging;
};

const char *control_folder;
static long last_number;
static long last_failure;

static char *read_line(const char *name, char line[LINE_SIZE]) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%s", control_folder, name);
  read_text(path, line, LINE_SIZE);
  line[strcspn(line, "\n")] = '\0';
  return line;
}

static void write_line(const char *name, const char *line) {
  char draft[PATH_MAX];
  char path[PATH_MAX];
  snprintf(draft, sizeof draft, "%s/%s.new", control_folder, name);
  snprintf(path, sizeof path, "%s/%s", control_folder, name);
  int file = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (file < 0) {
    return;
  }
  if (dprintf(file, "%s\n", line) > 0) {
    rename(draft, path);
  }
  close(file);
}

void control_complain(const char *problem) {
  write_line("problem", problem);
}

void control_refuse_clocks(const char *reason) {
  write_line("true-clock", reason);
}

void control_tell_synced(const char *files) {
  write_line("synced", files);
}

void control_answer(void) {
  char line[LINE_SIZE];
  struct clock_report clocks = clocks_report();
  snprintf(line, sizeof line, "%ld %d %d %" PRIu64 " %" PRIu64 " %ld %ld %ld", last_number, clocks.process_count, clocks.current_count,
           clocks.wall_reads, clocks.monotonic_reads, syncs_slowed, syncs_failed, syncs_hung);
  write_line("seen", line);
}

static struct request read_request(void) {
  char line[LINE_SIZE];
  struct request request = {.rate_percent = 100};
  sscanf(read_line("wanted", line), "%ld %ld %d %ld %d %ld %ld", &request.number, &request.jump_ms, &request.rate_percent,
         &request.delay_ms, &request.all_fail, &request.failure, &request.first_hanging);
  return request;
}

/* A crash point cannot wait for the next control_read. */
long control_first_hanging(void) {
  return read_request().first_hanging;
}

/* Reads what an earlier start of the node has left. */
void control_begin(void) {
  /* A failure that was asked for before this start was meant for an earlier process. */
  last_failure = read_request().failure;
  char reason[LINE_SIZE];
  if (*read_line("true-clock", reason)) {
    clocks_give_up(reason);
  }
}

void control_read(void) {
  struct request request = read_request();
  if (!request.number || request.number == last_number) {
    return;
  }
  clocks_set(request.jump_ms, request.rate_percent);
  syncs_set(request.delay_ms, request.all_fail, request.first_hanging);
  if (request.failure != last_failure) {
    syncs_fail_next(request.failure != 0);
  }
  last_number = request.number;
  last_failure = request.failure;
  control_answer();
}

void control_read_speed(void) {
  char line[LINE_SIZE];
  int speed;
  struct bend since;
  if (sscanf(read_line("speed", line), "%d %" SCNd64 " %" SCNd64, &speed, &since.time, &since.offset) == 3 && speed > 0) {
    clocks_set_speed(speed, since);
  }
}
