/* The processor's part of the scheduler on x86-64. arm64.c has the same functions. */
#include "threads.h"

#if defined(__x86_64__)

#include <sys/prctl.h>

static const unsigned char call_instruction[] = {0x0f, 0x05};
static const unsigned char rdtsc[] = {0x0f, 0x31};
static const unsigned char rdtscp[] = {0x0f, 0x01, 0xf9};

IN_STUB long stub_call_kernel(long call, long first, void *second) {
  __asm__ volatile("syscall" : "+a"(call) : "D"(first), "S"(second), "d"(0L) : "rcx", "r11", "memory");
  return call;
}

IN_STUB struct shared_page *stub_find_page(void) {
  uintptr_t here = 0;
  __asm__("lea 0(%%rip), %0" : "=r"(here));
  return (void *)((here & PAGE_MASK) + LARGEST_PAGE);
}

/* Makes the function at this address jump to the target. */
void machine_replace_function(struct thread *thread, uint64_t address, uint64_t target) {
  struct __attribute__((packed)) {
    unsigned char move_to_rax[2];
    uint64_t target;
    unsigned char jump_to_rax[2];
  } code = {{0x48, 0xb8}, target, {0xff, 0xe0}};
  STORE(thread, address, code);
}

void machine_replace_call(struct thread *thread, long call) {
  thread->registers.orig_rax = call;
}

uint64_t machine_stack(const struct thread *thread) {
  return thread->registers.rsp;
}

/* Puts the thread behind a call instruction of this code, which the process has at that address. */
bool machine_move_behind_call(struct thread *thread, const void *code, size_t size, uint64_t address) {
  const char *found = memmem(code, size, call_instruction, sizeof call_instruction);
  if (found) {
    thread->registers.rip = address + (found - (const char *)code) + sizeof call_instruction;
  }
  return found;
}

/*
 * Programs take seeds from the counter of cycles. From now on, a reading of it raises SIGSEGV in this process and its children.
 * The scheduler shares this setting, because a switch between two settings is slow. So it must not read a clock of the C library.
 */
void machine_trap_counter(void) {
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
}

/* May make calls in the new program. Here, the trap survives an exec. */
void machine_see_exec(struct thread *thread) {
  (void)thread;
}

/* Returns false if the thread's SIGSEGV has another cause. */
bool machine_emulate_counter(struct thread *thread) {
  struct user_regs_struct *registers = &thread->registers;
  unsigned char code[sizeof rdtscp] = {0};
  LOAD(thread, registers->rip, code);
  if (memcmp(code, rdtscp, sizeof rdtscp) == 0) {
    registers->rip += sizeof rdtscp;
    registers->rcx = 0;
  } else if (memcmp(code, rdtsc, sizeof rdtsc) == 0) {
    registers->rip += sizeof rdtsc;
  } else {
    return false;
  }
  calibrations_see_reading(thread);
  uint64_t cycles = read_page(thread->process->page, false);
  registers->rax = (uint32_t)cycles;
  registers->rdx = cycles >> 32;
  return machine_store(thread->id, &thread->registers);
}

#endif
