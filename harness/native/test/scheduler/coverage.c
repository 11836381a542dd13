/* Takes the place of calls.c. At the end, the scheduler fails if the program has never reached one of the handlers in the table. */
#define calls_handle handle_unseen
#include "../../scheduler/calls.c"
#undef calls_handle

static bool is_reached[COUNT_OF(calls)];

long calls_handle(struct thread *thread) {
  for (const struct call *call = calls; call < calls + COUNT_OF(calls); call++) {
    for (size_t index = 0; call->number == call_of(thread) && index < COUNT_OF(calls); index++) {
      is_reached[index] |= calls[index].handle == call->handle;
    }
  }
  return handle_unseen(thread);
}

__attribute__((destructor)) static void check_handlers(void) {
  bool is_complete = true;
  for (size_t index = 0; index < COUNT_OF(calls); index++) {
    if (calls[index].handle && calls[index].number >= 0 && !is_reached[index]) {
      fprintf(stderr, "no test reaches the handler of system call %ld\n", calls[index].number);
      is_complete = false;
    }
  }
  if (!is_complete) {
    fail("each handler must be compared with Linux in test/scheduler");
  }
}
