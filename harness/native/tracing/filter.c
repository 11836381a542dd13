/* Builds the seccomp filter that stops a thread. Each call becomes a chain of tests; a test that fails jumps to the next chain. */
#include "tracing.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

/* Marks a jump until end_chain knows its distance. */
#define TO_END_OF_CHAIN UINT8_MAX

static struct sock_filter code[BPF_MAXINSNS];
static unsigned short length;

static void emit(uint16_t operation, uint32_t operand) {
  code[length++] = (struct sock_filter){.code = operation, .k = operand};
}

static void load(size_t offset) {
  emit(BPF_LD | BPF_W | BPF_ABS, offset);
}

static void require(uint16_t comparison, uint32_t value) {
  code[length++] = (struct sock_filter){.code = BPF_JMP | comparison | BPF_K, .k = value, .jf = TO_END_OF_CHAIN};
}

static void require_other_than(uint32_t value) {
  code[length++] = (struct sock_filter){.code = BPF_JMP | BPF_JEQ | BPF_K, .k = value, .jt = TO_END_OF_CHAIN};
}

/* Adds the answer for a call that passes all tests since 'start', and lets the failed tests jump past it. */
static void end_chain(unsigned start, uint32_t answer) {
  emit(BPF_RET | BPF_K, answer);
  for (unsigned index = start; index < length; index++) {
    uint8_t distance = length - (index + 1);
    if (code[index].jt == TO_END_OF_CHAIN) {
      code[index].jt = distance;
    }
    if (code[index].jf == TO_END_OF_CHAIN) {
      code[index].jf = distance;
    }
  }
}

static void add_condition(const struct condition *condition) {
  if (condition->test == ALWAYS) {
    return;
  }
  /* BPF loads 32 bits at a time, and both supported processors are little-endian. */
  size_t low_half = offsetof(struct seccomp_data, args) + condition->argument * sizeof(uint64_t);
  load(low_half);
  switch (condition->test) {
  case MASKED_EQUALS:
    emit(BPF_ALU | BPF_AND | BPF_K, condition->mask);
    require(BPF_JEQ, condition->value);
    break;
  case HAS_BITS:
    require(BPF_JSET, condition->value);
    break;
  case ABOVE:
    require(BPF_JGT, condition->value);
    break;
  case NOT_NULL:
    emit(BPF_MISC | BPF_TAX, 0);
    load(low_half + sizeof(uint32_t));
    emit(BPF_ALU | BPF_OR | BPF_X, 0);
    require_other_than(0);
    break;
  default:
    break;
  }
}

/* The calls of a 32-bit program have other numbers. */
static void allow_other_architectures(void) {
  unsigned start = length;
  load(offsetof(struct seccomp_data, arch));
  require_other_than(machine_architecture);
  end_chain(start, SECCOMP_RET_ALLOW);
}

void filter_add(long call, const struct condition conditions[CONDITIONS_MAX]) {
  if (length == 0) {
    allow_other_architectures();
  }
  unsigned start = length;
  load(offsetof(struct seccomp_data, nr));
  require(BPF_JEQ, call);
  for (size_t index = 0; index < CONDITIONS_MAX; index++) {
    add_condition(&conditions[index]);
  }
  end_chain(start, SECCOMP_RET_TRACE);
}

bool filter_install(void) {
  emit(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  struct sock_fprog filter = {.len = length, .filter = code};
  /* A process without privileges may install a filter only after this promise. */
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  /* Without SPEC_ALLOW, some kernels slow the program down with a defence against Spectre. */
  return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter) == 0;
}

/* Stores the same filter with another answer for the calls that it catches. Returns its length. */
unsigned short filter_copy(struct sock_filter *copy, uint32_t answer) {
  for (unsigned index = 0; index < length; index++) {
    copy[index] = code[index];
    if (code[index].code == (BPF_RET | BPF_K) && code[index].k == SECCOMP_RET_TRACE) {
      copy[index].k = answer;
    }
  }
  copy[length] = (struct sock_filter){.code = BPF_RET | BPF_K, .k = SECCOMP_RET_ALLOW};
  return length + 1;
}
