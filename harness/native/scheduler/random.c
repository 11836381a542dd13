/* All chance. Each program has its own stream of bytes, so what it draws changes nothing for the others. */
#include "scheduler.h"

uint64_t seed;
static uint64_t own_state;

/* SplitMix64 */
uint64_t random_next(uint64_t *state) {
  uint64_t bits = *state += 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

void random_begin(void) {
  own_state = seed;
}

int64_t random_between(int64_t least, int64_t most) {
  return least + random_next(&own_state) % ((uint64_t)(most - least) + 1);
}

long random_fill(struct thread *thread, uint64_t address, size_t size) {
  uint64_t words[512];
  for (size_t done = 0; done < size; done += sizeof words) {
    size_t count = MIN(size - done, sizeof words);
    for (size_t index = 0; index * sizeof *words < count; index++) {
      words[index] = random_next(&thread->process->program->random);
    }
    if (!memory_write(thread->process->memory, address + done, words, count)) {
      return -EFAULT;
    }
  }
  return size;
}

long random_call(struct thread *thread) {
  return random_fill(thread, argument(thread, 0), argument(thread, 1));
}
