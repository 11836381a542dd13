/* The processor's part of the scheduler on arm64. x86_64.c has the same functions, and says what they do. */
#include "threads.h"

#if defined(__aarch64__)

#include <elf.h>
#include <sys/prctl.h>

/* Instructions. The low five bits of an 'mrs' name the register that it sets. */
#define SVC_0 0xd4000001
#define BTI_C 0xd503245f
#define LDR_X16_FROM_8_BYTES_ON 0x58000050
#define BR_X16 0xd61f0200
#define MRS_CNTFRQ 0xd53be000
#define MRS_CNTVCT 0xd53be040
#define MRS_CNTVCTSS 0xd53be0c0
#define REGISTER_BITS 0x1fU

IN_STUB long stub_call_kernel(long call, long first, void *second) {
  register long x8 __asm__("x8") = call;
  register long x0 __asm__("x0") = first;
  register void *x1 __asm__("x1") = second;
  register long x2 __asm__("x2") = 0;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2) : "memory");
  return x0;
}

/* The kernel's pages may have 4, 16 or 64 kB, so the stub cannot find its start by rounding. */
IN_STUB struct shared_page *stub_find_page(void) {
  uintptr_t start = 0;
  __asm__("adr %0, __start_stub" : "=r"(start));
  return (void *)(start + LARGEST_PAGE);
}

/* In a library with branch protection, a function must begin with 'bti c'. Older processors ignore that instruction. */
void machine_replace_function(struct thread *thread, uint64_t address, uint64_t target) {
  uint32_t code[] = {BTI_C, LDR_X16_FROM_8_BYTES_ON, BR_X16, (uint32_t)target, target >> 32};
  STORE(thread, address, code);
}

void machine_replace_call(struct thread *thread, long call) {
  int number = call;
  ptrace(PTRACE_SETREGSET, thread->id, NT_ARM_SYSTEM_CALL, &(struct iovec){&number, sizeof number});
}

uint64_t machine_stack(const struct thread *thread) {
  return thread->registers.sp;
}

bool machine_move_behind_call(struct thread *thread, const void *code, size_t size, uint64_t address) {
  const uint32_t *instructions = code;
  for (size_t index = 0; index < size / sizeof *instructions; index++) {
    if (instructions[index] == SVC_0) {
      thread->registers.pc = address + (index + 1) * sizeof *instructions;
      return true;
    }
  }
  return false;
}

/* Each exec ends the trap, so machine_see_exec sets it. */
void machine_trap_counter(void) {
}

/* Linux can trap the counter from 6.12 on. With an older kernel, programs read the true one. */
void machine_see_exec(struct thread *thread) {
  INJECT(thread, SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
}

/* The counter counts nanoseconds. A reading of its frequency raises SIGSEGV too. */
bool machine_emulate_counter(struct thread *thread) {
  struct user_regs_struct *registers = &thread->registers;
  uint32_t instruction = 0;
  LOAD(thread, registers->pc, instruction);
  uint32_t operation = instruction & ~REGISTER_BITS;
  uint32_t target = instruction & REGISTER_BITS;
  if (operation != MRS_CNTFRQ && operation != MRS_CNTVCT && operation != MRS_CNTVCTSS) {
    return false;
  }
  calibrations_see_reading(thread);
  uint64_t value = operation == MRS_CNTFRQ ? SECOND : read_page(thread->process->page, false);
  /* The last number stands for the register that is always zero. */
  if (target < COUNT_OF(registers->regs)) {
    registers->regs[target] = value;
  }
  registers->pc += sizeof instruction;
  return machine_store(thread->id, registers);
}

#endif
