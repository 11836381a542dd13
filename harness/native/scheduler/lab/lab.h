/* The protocol with the lab. It turns requests into calls of the layers below, and observes those layers to tell the lab their events. */
#ifndef LAB_H
#define LAB_H

#include "../disk/disk.h"
#include "../network/network.h"

/* frames.c */
const void *frames_encode(const struct packet *packet, size_t *size);
void frames_carry(const char *bytes, size_t size);

/* lab.c */
enum event {
  EVENT_IDLE,
  EVENT_PACKET,
  EVENT_OUTPUT,
  EVENT_LOGGED,
  EVENT_ENDED,
  EVENT_PORT,
  EVENT_COUNTS,
  EVENT_POWER,
  EVENT_CHANGE,
  EVENT_NOTICE,
  EVENT_STOP,
  EVENT_HANDED_OVER,
  EVENT_TERMINAL,
  EVENT_PROMPT
};

struct lab_reply {
  int64_t number;
  size_t size;
};

extern const struct program_observer lab_program_observer;
extern const struct network_observer lab_network_observer;
extern const struct disk_observer lab_disk_observer;
extern int64_t lab_awaited_since;
void lab_connect(void);
bool lab_serve(int64_t *until);
void lab_tell_idle(void);
void lab_tell(enum event event, int subject, int64_t number, const void *bytes, size_t size);
struct lab_reply lab_await_reply(char *bytes, size_t room);
void lab_disconnect(void);
void lab_set_breakpoint(const struct host *host, int64_t from, const char *text);
notice_observer lab_tell_notice;

/* terminal.c */
void terminal_open(void);
handler terminal_call;

#endif
