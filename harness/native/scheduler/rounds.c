/* The main loop. In each round, every thread that is ready gets one turn, in a random order. So none can starve. */
#include "scheduler.h"

static struct thread **ready;
static size_t ready_count;
static size_t ready_room;

static bool may_run(const struct thread *thread) {
  return thread->process && !thread->is_held && !thread->process->program->is_paused;
}

static int64_t next_turn(const struct thread *thread) {
  return MAX(thread->due, thread->held_until);
}

static void add_at_random_place(struct thread *thread) {
  if (ready_count == ready_room) {
    ready_room = 2 * ready_room + 1;
    ready = reallocate(ready, ready_room * sizeof *ready);
  }
  size_t place = ready_count ? random_between(0, ready_count) : 0;
  ready[ready_count++] = ready[place];
  ready[place] = thread;
}

/* Returns when the first of the other threads is due. */
static int64_t find_ready(void) {
  int64_t next = NEVER;
  ready_count = 0;
  FOREACH (thread, thread, &all_threads) {
    if (next_turn(thread) < next && may_run(thread)) {
      if (next_turn(thread) <= now) {
        add_at_random_place(thread);
      } else {
        next = next_turn(thread);
      }
    }
  }
  return next;
}

/* The first thread that runs takes a signal for its process. Linux prefers the main thread, and Python relies on that. */
static void deliver_signals(struct program *program) {
  if (!program->has_news || program->is_paused) {
    return;
  }
  program->has_news = false;
  threads_reap_killed(program);
  programs_after_turn(program);
  FOREACH (thread, thread, &all_threads) {
    if (!is_in(thread, program) || thread->is_held) {
      continue;
    }
    if (interrupts_is_pending(thread)) {
      thread->wait.is_signalled = true;
      turns_run(thread);
    } else if (thread->wait.wants_news) {
      thread->due = now;
    }
  }
}

static void run_ready(void) {
  for (size_t index = 0; index < ready_count; index++) {
    struct thread *thread = ready[index];
    /* An earlier turn may have ended it, or have run it for a signal. */
    if (may_run(thread) && next_turn(thread) <= now) {
      struct program *program = thread->process->program;
      turns_run(thread);
      deliver_signals(program);
    }
  }
}

/* Does all that needs no choice. Returns when it must be called again. */
static int64_t settle(void) {
  int64_t before;
  int64_t next_timer;
  /* A signal handler takes time, and may set a timer. */
  do {
    before = now;
    next_timer = timers_fire();
    FOREACH (program, program, &all_programs) {
      deliver_signals(program);
    }
  } while (now > before);
  if (waits_is_any_host_stirred()) {
    tokens_reap_closed();
  }
  threads_sweep();
  programs_sweep();
  writeback_run();
  int64_t next_packet = links_deliver();
  waits_wake_watchers();
  return MIN(next_timer, next_packet);
}

/* Returns at that time, or soon after an event that the lab must answer. */
void rounds_run(int64_t until) {
  for (;;) {
    int64_t next_event = settle();
    if (now >= until || now - TICK >= lab_awaited_since) {
      return;
    }
    int64_t next_thread = find_ready();
    int64_t next = MIN(until, MIN(next_event, next_thread));
    if (ready_count > 0) {
      run_ready();
    } else if (lab_awaited_since != NEVER || next == NEVER) {
      return;
    } else {
      now = next;
    }
  }
}
