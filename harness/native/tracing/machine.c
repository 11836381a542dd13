/* The registers of a stopped thread, on x86-64 and arm64. Changes take effect with machine_store. */
#include "tracer.h"

#include <elf.h>
#include <linux/audit.h>
#include <sys/uio.h>

/* Returns false if the thread has been killed, or runs a 32-bit program. */
bool machine_load(struct thread *thread) {
  struct iovec buffer = {&thread->registers, sizeof thread->registers};
  return ptrace(PTRACE_GETREGSET, thread->id, NT_PRSTATUS, &buffer) == 0 && buffer.iov_len == sizeof thread->registers;
}

bool machine_store(struct thread *thread) {
  struct iovec buffer = {&thread->registers, sizeof thread->registers};
  return ptrace(PTRACE_SETREGSET, thread->id, NT_PRSTATUS, &buffer) == 0;
}

#if defined(__x86_64__)

#define CALL_INSTRUCTION_SIZE 2
/* A function may keep data this far below the stack pointer. */
#define RED_ZONE 128

const uint32_t machine_architecture = AUDIT_ARCH_X86_64;

static unsigned long long *argument_register(struct thread *thread, int index) {
  struct user_regs_struct *registers = &thread->registers;
  unsigned long long *in_order[] = {&registers->rdi, &registers->rsi, &registers->rdx, &registers->r10, &registers->r8, &registers->r9};
  return in_order[index];
}

long machine_call(const struct thread *thread) {
  return thread->registers.orig_rax;
}

long machine_result(const struct thread *thread) {
  return thread->registers.rax;
}

void machine_set_result(struct thread *thread, long result) {
  thread->registers.rax = result;
}

/* Returns the address below which the stack is unused. */
uint64_t machine_free_stack(const struct thread *thread) {
  return thread->registers.rsp - RED_ZONE;
}

/* Makes the kernel skip the call at whose start the thread is stopped. */
void machine_skip_call(struct thread *thread) {
  thread->registers.orig_rax = -1;
}

/* Takes a thread that has just returned from a call, and makes it run that instruction again, for the given call. */
void machine_rewind(struct thread *thread, long call) {
  thread->registers.rip -= CALL_INSTRUCTION_SIZE;
  thread->registers.rax = call;
}

/* Returns whether a thread that a signal has stopped comes from a call. If so, its number and arguments can be read. */
bool machine_recover_call(struct thread *thread) {
  return machine_call(thread) >= 0;
}

#elif defined(__aarch64__)

#define CALL_INSTRUCTION_SIZE 4
#define CALL_INSTRUCTION 0xd4000001
#define CALL_REGISTER 8

const uint32_t machine_architecture = AUDIT_ARCH_AARCH64;

static unsigned long long *argument_register(struct thread *thread, int index) {
  return &thread->registers.regs[index];
}

static void tell_kernel_call(const struct thread *thread, int call) {
  struct iovec buffer = {&call, sizeof call};
  ptrace(PTRACE_SETREGSET, thread->id, NT_ARM_SYSTEM_CALL, &buffer);
}

long machine_call(const struct thread *thread) {
  return thread->registers.regs[CALL_REGISTER];
}

long machine_result(const struct thread *thread) {
  return thread->registers.regs[0];
}

void machine_set_result(struct thread *thread, long result) {
  thread->registers.regs[0] = result;
}

uint64_t machine_free_stack(const struct thread *thread) {
  return thread->registers.sp;
}

void machine_skip_call(struct thread *thread) {
  tell_kernel_call(thread, -1);
}

void machine_rewind(struct thread *thread, long call) {
  thread->registers.pc -= CALL_INSTRUCTION_SIZE;
  thread->registers.regs[CALL_REGISTER] = call;
}

static bool follows_call_instruction(const struct thread *thread) {
  errno = 0;
  uint32_t instruction = ptrace(PTRACE_PEEKTEXT, thread->id, thread->registers.pc - CALL_INSTRUCTION_SIZE, 0);
  return errno == 0 && instruction == CALL_INSTRUCTION;
}

/* The result has overwritten the first argument. /proc still shows that, but only while the kernel believes that a call is running. */
bool machine_recover_call(struct thread *thread) {
  if (!follows_call_instruction(thread)) {
    return false;
  }
  char text[256];
  tell_kernel_call(thread, machine_call(thread));
  proc_read(thread->id, "syscall", text, sizeof text);
  tell_kernel_call(thread, -1);
  long call;
  unsigned long long first_argument;
  if (sscanf(text, "%ld %llx", &call, &first_argument) != 2 || call != machine_call(thread)) {
    return false;
  }
  machine_set_argument(thread, 0, first_argument);
  return true;
}

#else
#error "the launcher supports only x86-64 and arm64"
#endif

uint64_t machine_argument(struct thread *thread, int index) {
  return *argument_register(thread, index);
}

void machine_set_argument(struct thread *thread, int index, uint64_t value) {
  *argument_register(thread, index) = value;
}
