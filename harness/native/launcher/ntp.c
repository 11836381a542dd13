/* Gives the wrong time to adjtimex and clock_adjtime. They are behind ntp_gettime, and the vDSO has neither. */
#include "launcher.h"

#include <sys/timex.h>

static void skew_answer(struct thread *thread) {
  struct timex state;
  int memory = thread->process->memory;
  if (machine_result(&thread->registers) < 0 || !memory_read(memory, thread->address_of_timex, &state, sizeof state)) {
    return;
  }
  long unit = state.status & STA_NANO ? 1 : 1000;
  int64_t time = clocks_to_wrong(CLOCK_REALTIME, state.time.tv_sec * SECOND + state.time.tv_usec * unit);
  state.time = (struct timeval){time / SECOND, time % SECOND / unit};
  memory_write(memory, thread->address_of_timex, &state, sizeof state);
}

void ntp_read(struct thread *thread) {
  if (deadlines_apply_to(thread)) {
    thread->address_of_timex = machine_argument(&thread->registers, machine_call(&thread->registers) == SYS_adjtimex ? 0 : 1);
    thread->on_return = skew_answer;
  }
}
