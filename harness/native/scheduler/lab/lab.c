/*
 * The protocol with the lab. Requests come on standard input, and events go to standard output. Each is a header, and then its bytes.
 * Programs run only during RUN, whose last event is IDLE. So the lab and the programs take turns.
 *
 *   request   subject  number            bytes
 *   RUN                until when
 *   PACKET                               a frame that may go on (frames.c)
 *   HOST               its namespaces    text: ADDRESS IS_NODE FORWARDS HIDES_CALLERS PORT NAME
 *   START     program  host              texts, each with a null byte: folder, variables, "", words
 *   INPUT     program                    for its standard input
 *   SIGNAL    program  signal            text: the least depth of the processes that get it
 *   PAUSE     program  1 or 0
 *   STRIKE    host     which change
 *   ADJUST    host                       text, like the launcher's file "wanted"
 *   FLUSH     host
 *   POWER     host     seed              text: the severity of the loss (disk/rules/rules.h)
 *   BREAK     host     earliest time     text: CALLS PEER NUMBER DEPTH (struct breakpoint); peer -1 is any node, and -2 any host
 *   CUT       host     which sync, or 0  it is off until its next START; with a sync, from just before its end, and POWER follows
 *   DEBUG                                from now on, breakpoints are for a debugger, and programs have a terminal
 *   REPLY              see the event     only after STOP, HANDED_OVER and PROMPT
 *
 *   event
 *   IDLE      processor
 *   PACKET                               a frame from one node to another
 *   OUTPUT    program                    of its standard output
 *   LOGGED    program                    for its log
 *   ENDED     program  exit status
 *   PORT      host     port              negative if it was closed
 *   COUNTS    host                       text, like the launcher's file "seen"
 *   POWER     host     how many files and names have lost something
 *   CHANGE    host     its number        text: FATE SEVERITY VERB TIME PATH (disk/disks.c)
 *   NOTICE    host                       text for the user
 *   STOP      host     process ID        text: THREAD IS_DATAGRAM (struct catch); debugging.c has the replies
 *   HANDED_OVER host   port, or 0        the last event (handover.c)
 *   TERMINAL  host                       for the terminal; none if the user has left the debugger (terminal.c)
 *   PROMPT    host     room              the reply has what the user has typed
 */
#include "lab.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <sched.h>

enum request {
  REQUEST_RUN,
  REQUEST_PACKET,
  REQUEST_HOST,
  REQUEST_START,
  REQUEST_INPUT,
  REQUEST_SIGNAL,
  REQUEST_PAUSE,
  REQUEST_STRIKE,
  REQUEST_ADJUST,
  REQUEST_FLUSH,
  REQUEST_POWER,
  REQUEST_BREAK,
  REQUEST_CUT,
  REQUEST_DEBUG,
  REQUEST_REPLY
};

struct header {
  int32_t kind;
  int32_t subject;
  int64_t number;
  int64_t time;
  int64_t size;
};

/* The time of the first event that the lab must answer. */
int64_t lab_awaited_since = NEVER;
static bool is_serving;
static bool is_debugged;
/* The number of the lab's last request for each host's clocks and syncs. */
static long adjustments[HOSTS_MAX];

void lab_tell(enum event event, int subject, int64_t number, const void *bytes, size_t size) {
  if (!is_serving) {
    return;
  }
  struct header header = {event, subject, number, now, size};
  fwrite(&header, sizeof header, 1, stdout);
  if (size > 0) {
    fwrite(bytes, 1, size, stdout);
  }
  if (event == EVENT_PACKET || event == EVENT_OUTPUT || event == EVENT_ENDED || event == EVENT_POWER) {
    lab_awaited_since = MIN(lab_awaited_since, now);
  }
}

static void tell_output(const struct program *program, const char *bytes, size_t size) {
  lab_tell(EVENT_OUTPUT, program->number, 0, bytes, size);
}

static void tell_log(const struct program *program, const char *bytes, size_t size) {
  lab_tell(EVENT_LOGGED, program->number, 0, bytes, size);
}

static void tell_end(const struct program *program) {
  lab_tell(EVENT_ENDED, program->number, program->exit_status, NULL, 0);
}

static void tell_packet(const struct packet *packet) {
  size_t size = 0;
  const void *frame = frames_encode(packet, &size);
  lab_tell(EVENT_PACKET, 0, 0, frame, size);
}

static void tell_port(const struct host *host, uint16_t port, bool is_open) {
  lab_tell(EVENT_PORT, host - hosts, is_open ? port : -port, NULL, 0);
}

static void tell_counts(const struct host *host) {
  const struct clock *clock = clock_of(host);
  const struct disk *disk = disk_of(host);
  char seen[256];
  int size = snprintf(seen, sizeof seen, "%ld 1 1 %" PRId64 " %" PRId64 " %" PRId64 " %" PRId64 " %" PRId64, adjustments[host - hosts],
                      clock->wall_reads, clock->monotonic_reads, disk->slowed_count, disk->failed_count, disk->hung_count);
  lab_tell(EVENT_COUNTS, host - hosts, 0, seen, size);
}

static void tell_change(const struct host *host, const char *fate, const struct change *change) {
  char text[sizeof change->path + NAME_SIZE];
  int size =
      snprintf(text, sizeof text, "%s %d %s %" PRId64 " %s", fate, change->severity, change->call.verb, change->call.time, change->path);
  lab_tell(EVENT_CHANGE, host - hosts, change->call.number, text, size);
}

static void tell_cut(const struct host *host) {
  lab_tell(EVENT_POWER, host - hosts, 0, NULL, 0);
}

void lab_tell_notice(const struct host *host, const char *text) {
  char sentence[1024];
  snprintf(sentence, sizeof sentence, "%s %s", host->name, text);
  if (!is_serving) {
    fprintf(stderr, "%s\n", sentence);
  }
  lab_tell(EVENT_NOTICE, host - hosts, 0, sentence, strlen(sentence));
}

const struct program_observer lab_program_observer = {.printed = tell_output, .logged = tell_log, .ended = tell_end};
const struct network_observer lab_network_observer = {.sent = tell_packet, .port_changed = tell_port};
const struct disk_observer lab_disk_observer = {.sync_failed = tell_counts, .change_hit = tell_change, .power_cut = tell_cut};

/* Ends a RUN. */
void lab_tell_idle(void) {
  lab_tell(EVENT_IDLE, sched_getcpu(), 0, NULL, 0);
  fflush(stdout);
  lab_awaited_since = NEVER;
}

static void describe_host(pid_t namespaces, const char *text) {
  char name[NAME_SIZE] = "";
  char address[INET_ADDRSTRLEN] = "";
  int is_node = 0;
  int forwards = 0;
  int hides_callers = 0;
  uint16_t port = 0;
  sscanf(text, "%15s %d %d %d %hu %63[^\n]", address, &is_node, &forwards, &hides_callers, &port, name);
  struct host *host = add_host(name);
  host->namespaces = namespaces;
  host->address = ntohl(inet_addr(address));
  host->port = port;
  host->is_node = is_node;
  host->forwards = forwards;
  host->hides_callers = hides_callers;
  disks_add(host);
}

static void start(const struct header *request, char *bytes) {
  char **texts = allocate((request->size + 1) * sizeof *texts);
  char **words = NULL;
  size_t count = 0;
  for (char *text = bytes; text < bytes + request->size; text += strlen(text) + 1) {
    bool ends_variables = !*text && !words;
    texts[count++] = ends_variables ? NULL : text;
    words = ends_variables ? texts + count : words;
  }
  struct command command = {.is_of_lab = true, .folder = texts[0], .environment = texts + 1, .words = words};
  hosts[request->number].is_off = false;
  programs_start(request->subject, &hosts[request->number], &command);
  disks_see_start(&hosts[request->number]);
  free(texts);
}

static void adjust(struct host *host, const char *text) {
  struct disk *disk = disk_of(host);
  long jump_ms = 0;
  int rate_percent = 100;
  long delay_ms = 0;
  int all_fail = 0;
  long failure = 0;
  long first_hanging = 0;
  long hold_ms = 0;
  int writes_fail = 0;
  int awaits_name = 0;
  sscanf(text, "%ld %ld %d %ld %d %ld %ld %ld %d %d", &adjustments[host - hosts], &jump_ms, &rate_percent, &delay_ms, &all_fail, &failure,
         &first_hanging, &hold_ms, &writes_fail, &awaits_name);
  holds_set(host, hold_ms * MILLISECOND);
  clocks_set(host, jump_ms * MILLISECOND, rate_percent);
  FOREACH (program, program, &all_programs) {
    program->has_news |= program->host == host && (disk->sync_delay != delay_ms * MILLISECOND || disk->first_hanging != first_hanging);
  }
  disk->sync_delay = delay_ms * MILLISECOND;
  if (disk->first_hanging != first_hanging) {
    disk->change_count = 0;
    disk->awaits_name = awaits_name;
    disk->stopped.call.verb = NULL;
  }
  disk->first_hanging = first_hanging;
  disk->fails_all = all_fail;
  disk->fails_writes = writes_fail;
  disk->fails_next = failure == disk->failure ? disk->fails_next : failure != 0;
  disk->failure = failure;
  tell_counts(host);
}

/* The program may have ended. */
static void serve_program(const struct header *request, const char *bytes) {
  FOREACH (program, program, &all_programs) {
    if (program->number != request->subject) {
      continue;
    }
    if (request->kind == REQUEST_INPUT) {
      programs_feed(program, bytes, request->size);
    } else if (request->kind == REQUEST_SIGNAL) {
      if (request->number == SIGKILL) {
        disks_see_kill(program->host);
      }
      programs_signal(program, request->number, atoi(bytes));
    } else {
      program->is_paused = request->number;
    }
  }
}

void lab_set_breakpoint(const struct host *host, int64_t from, const char *text) {
  struct breakpoint wanted = {.host = host, .from = from, .is_for_debugger = is_debugged};
  int peer = -1;
  sscanf(text, "%d %d %" SCNd64 " %d", &wanted.calls, &peer, &wanted.number, &wanted.depth);
  wanted.peer = peer < 0 ? NULL : &hosts[peer];
  wanted.takes_clients = peer < -1;
  breakpoints_set(wanted);
}

static void serve(const struct header *request, char *bytes) {
  switch (request->kind) {
  case REQUEST_PACKET:
    frames_carry(bytes, request->size);
    break;
  case REQUEST_HOST:
    describe_host(request->number, bytes);
    break;
  case REQUEST_START:
    start(request, bytes);
    break;
  case REQUEST_STRIKE:
    disk_of(&hosts[request->subject])->strike = request->number;
    break;
  case REQUEST_ADJUST:
    adjust(&hosts[request->subject], bytes);
    break;
  case REQUEST_FLUSH:
    writeback_flush(journal_of(&hosts[request->subject]));
    break;
  case REQUEST_POWER:
    lab_tell(EVENT_POWER, request->subject, disks_lose_power(&hosts[request->subject], atoi(bytes), request->number), NULL, 0);
    break;
  case REQUEST_CUT:
    hosts[request->subject].is_off |= request->number == 0;
    disk_of(&hosts[request->subject])->cut = request->number;
    break;
  case REQUEST_BREAK:
    lab_set_breakpoint(&hosts[request->subject], request->number, bytes);
    break;
  case REQUEST_DEBUG:
    is_debugged = true;
    terminal_open();
    break;
  default:
    serve_program(request, bytes);
  }
}

/* Without this call, all events are dropped. */
void lab_connect(void) {
  static char input[1 << 16];
  static char output[1 << 20];
  setvbuf(stdin, input, _IOFBF, sizeof input);
  setvbuf(stdout, output, _IOFBF, sizeof output);
  is_serving = true;
}

/* Sends the last events. Later ones are dropped. */
void lab_disconnect(void) {
  fflush(stdout);
  is_serving = false;
}

/* Waits in the middle of a turn, for any time. The reply must fit the room. */
struct lab_reply lab_await_reply(char *bytes, size_t room) {
  struct header reply;
  fflush(stdout);
  watchdog_watch(NULL);
  if (fread(&reply, sizeof reply, 1, stdin) != 1 || (size_t)reply.size > room || (reply.size && fread(bytes, reply.size, 1, stdin) != 1)) {
    _exit(0);
  }
  return (struct lab_reply){reply.number, reply.size};
}

/* Serves the requests before the next RUN, and stores until when that lasts. Returns false if the lab has ended. */
bool lab_serve(int64_t *until) {
  struct header request;
  while (fread(&request, sizeof request, 1, stdin) == 1) {
    if (request.kind == REQUEST_RUN) {
      *until = request.number;
      return true;
    }
    char *bytes = allocate(request.size + 1);
    if (fread(bytes, 1, request.size, stdin) == (size_t)request.size) {
      serve(&request, bytes);
    }
    free(bytes);
  }
  return false;
}
