/* All chance comes from the seed. A saved run repeats only if the order of the draws stays the same. */
#include "base.h"

static uint64_t own_state;

/* SplitMix64 */
uint64_t random_next(uint64_t *state) {
  uint64_t bits = *state += 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

void random_begin(uint64_t seed) {
  own_state = seed;
}

int64_t random_between(int64_t least, int64_t most) {
  return least + random_next(&own_state) % ((uint64_t)(most - least) + 1);
}
