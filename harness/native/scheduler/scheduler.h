/* The top layer, which joins the others. main.c has the map. */
#ifndef SCHEDULER_H
#define SCHEDULER_H

#include "disk/disk.h"
#include "lab/lab.h"
#include "network/network.h"
#include "procfs/procfs.h"
#include "threads/threads.h"

/* calls.c */
void calls_build_filter(void);
handler calls_handle;

/* debugging.c */
bool debugging_stop(struct thread *thread, long result, const struct catch *caught);

/* handover.c */
_Noreturn void handover_run(struct thread *first, long result, uint16_t port);

/* rounds.c */
void rounds_run(int64_t until);

/* turns.c */
void turns_run(struct thread *thread);

#endif
