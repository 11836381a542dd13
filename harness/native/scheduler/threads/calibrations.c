/*
 * Ends loops that repeat some work more and more often, until the clock shows that it took time. .NET runs one before its first timer.
 *
 * Computing takes no time, so such a loop would never end. But many other loops read the clock as often, and a clock that leaps would
 * end their timeouts. The difference is the count of repetitions: a number in a register or on the stack, which each round multiplies by
 * the same factor. While a thread has such a number, a reading takes a nanosecond for each repetition.
 *
 * A round has two readings, so this file compares each reading with the last but one. A search changes nothing else that a program sees.
 */
#include "threads.h"

#define STACK_BYTES 2048
#define WORD_COUNT ((sizeof(struct user_regs_struct) + STACK_BYTES) / sizeof(int32_t))
#define FACTOR_MAX 100
#define GROWTHS_MIN 3
#define REPETITIONS_MIN 65536
#define READING_TIME_MAX (250 * MILLISECOND)
/* After this many readings without growth, the search pauses until the loop has run twice as long. */
#define PATIENCE 4

#define FINALIZER_NAME ".NET Finalizer\n"
/* The longest span that the finalizer wants to measure. */
#define FINALIZER_SPAN (4 * MICROSECOND)
/* A thread gets its name in one of its first turns. */
#define NAME_LOOKS_MAX 4

struct word {
  int32_t value;
  int factor;
  /* How many rounds in a row have multiplied it by this factor. */
  int growths;
};

/* For the even and the odd readings. */
static struct word words[2][WORD_COUNT];
static int readings_without_growth;

/*
 * Returns what each reading of this thread takes in addition. The finalizer of .NET measures the processor's pause instruction, and
 * extrapolates from each round. Its fourth round would compute for a minute, so a search would come too late.
 */
int64_t calibrations_slowness(struct thread *thread) {
  if (thread->name_looks < NAME_LOOKS_MAX) {
    char name[NAME_SIZE];
    thread->name_looks++;
    thread->is_dotnet_finalizer = strcmp(proc_read(thread->id, "comm", name, sizeof name), FINALIZER_NAME) == 0;
  }
  return thread->is_dotnet_finalizer ? FINALIZER_SPAN : 0;
}

/* The stack may end within STACK_BYTES. */
static void load_values(const struct thread *thread, int32_t values[WORD_COUNT]) {
  char *stack = mempcpy(values, &thread->registers, sizeof thread->registers);
  uint64_t address = machine_stack(thread);
  size_t in_first_page = MIN(STACK_BYTES, SMALLEST_PAGE - address % SMALLEST_PAGE);
  memory_read(thread->process->memory, address, stack, in_first_page);
  memory_read(thread->process->memory, address + in_first_page, stack + in_first_page, STACK_BYTES - in_first_page);
}

static void update(struct word *word, int32_t value) {
  int factor = word->value > 0 && value % word->value == 0 ? value / word->value : 0;
  if (factor < 2 || factor > FACTOR_MAX) {
    word->growths = 0;
  } else {
    word->growths = factor == word->factor ? word->growths + 1 : 1;
  }
  word->factor = factor;
  word->value = value;
}

/* Returns the count of repetitions, or 0 if the thread has none. */
static int32_t find_repetitions(const struct thread *thread, struct word known[WORD_COUNT]) {
  int32_t values[WORD_COUNT] = {0};
  int32_t repetitions = 0;
  load_values(thread, values);
  for (size_t index = 0; index < WORD_COUNT; index++) {
    update(&known[index], values[index]);
    if (known[index].growths > 0) {
      readings_without_growth = 0;
    }
    if (known[index].growths >= GROWTHS_MIN && values[index] >= REPETITIONS_MIN) {
      repetitions = MAX(repetitions, values[index]);
    }
  }
  return repetitions;
}

static void note_failure(struct shared_page *page) {
  uint64_t stack = page->loop.stack_pointers[0];
  struct loop_site *site = &page->sites[stack % LOOP_SITE_COUNT];
  *site = (struct loop_site){stack, site->stack_pointer == stack ? site->failures + 1 : 1};
}

/* Takes a thread for which count_reading has just returned true. */
void calibrations_search(struct thread *thread) {
  struct shared_page *page = thread->process->page;
  struct reading_loop *loop = &page->loop;
  if (!loop->is_searched) {
    memset(words, 0, sizeof words);
    readings_without_growth = 0;
  }
  readings_without_growth++;
  int32_t repetitions = find_repetitions(thread, words[loop->length % 2]);
  int64_t work_time = MIN(repetitions, READING_TIME_MAX);
  page->monotonic += work_time;
  thread->process->processor_time += work_time;
  loop->is_searched = readings_without_growth < PATIENCE;
  loop->next_search = loop->is_searched ? loop->length + 1 : 2 * loop->length;
  if (!loop->is_searched) {
    note_failure(page);
  }
}

/* Takes a reading that stops the thread anyway. */
void calibrations_see_reading(struct thread *thread) {
  if (count_reading(thread->process->page, machine_stack(thread))) {
    calibrations_search(thread);
  }
}

/* Returns whether the stub has stopped the thread for a search. That is no call of the program. */
bool calibrations_is_request(const struct thread *thread) {
  return call_of(thread) == SYS_clock_gettime && argument(thread, 0) == SEARCH_CLOCK && thread->process->page;
}
