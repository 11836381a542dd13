/* The protocol with the lab. It turns requests into calls of the layers below, and observes those layers to tell the lab their events. */
#ifndef LAB_H
#define LAB_H

#include "../disk/disk.h"
#include "../network/network.h"

/* frames.c */
const void *frames_encode(const struct packet *packet, size_t *size);
void frames_carry(const char *bytes, size_t size);

/* lab.c */
extern const struct program_observer lab_program_observer;
extern const struct network_observer lab_network_observer;
extern const struct disk_observer lab_disk_observer;
extern int64_t lab_awaited_since;
void lab_connect(void);
bool lab_serve(int64_t *until);
void lab_tell_idle(void);
notice_observer lab_tell_notice;

#endif
