/* The registers of a stopped thread, on x86-64 and arm64. Changes take effect with machine_store. */
#include "tracing.h"

#include <elf.h>
#include <linux/audit.h>
#include <sys/uio.h>

/* Returns false if the thread has been killed, or runs a 32-bit program. */
bool machine_load(pid_t thread, struct user_regs_struct *registers) {
  struct iovec buffer = {registers, sizeof *registers};
  return ptrace(PTRACE_GETREGSET, thread, NT_PRSTATUS, &buffer) == 0 && buffer.iov_len == sizeof *registers;
}

bool machine_store(pid_t thread, struct user_regs_struct *registers) {
  struct iovec buffer = {registers, sizeof *registers};
  return ptrace(PTRACE_SETREGSET, thread, NT_PRSTATUS, &buffer) == 0;
}

#if defined(__x86_64__)

#define CALL_INSTRUCTION_SIZE 2
/* A function may keep data this far below the stack pointer. */
#define RED_ZONE 128

const uint32_t machine_architecture = AUDIT_ARCH_X86_64;

static unsigned long long *argument_register(struct user_regs_struct *registers, int index) {
  unsigned long long *in_order[] = {&registers->rdi, &registers->rsi, &registers->rdx, &registers->r10, &registers->r8, &registers->r9};
  return in_order[index];
}

long machine_call(const struct user_regs_struct *registers) {
  return registers->orig_rax;
}

void machine_set_call(struct user_regs_struct *registers, long call) {
  registers->orig_rax = call;
}

long machine_result(const struct user_regs_struct *registers) {
  return registers->rax;
}

void machine_set_result(struct user_regs_struct *registers, long result) {
  registers->rax = result;
}

/* Returns the address below which the stack is unused. */
uint64_t machine_free_stack(const struct user_regs_struct *registers) {
  return registers->rsp - RED_ZONE;
}

/* Makes the kernel skip the call at whose start the thread is stopped. */
void machine_skip_call(pid_t thread, struct user_regs_struct *registers) {
  (void)thread;
  registers->orig_rax = -1;
}

/* Takes a thread that has just returned from a call, and makes it run that instruction again, for the given call. */
void machine_rewind(struct user_regs_struct *registers, long call) {
  registers->rip -= CALL_INSTRUCTION_SIZE;
  registers->rax = call;
}

/* Returns whether a thread that a signal has stopped comes from a call. If so, its number and arguments can be read. */
bool machine_recover_call(pid_t thread, struct user_regs_struct *registers) {
  (void)thread;
  return machine_call(registers) >= 0;
}

#elif defined(__aarch64__)

#define CALL_INSTRUCTION_SIZE 4
#define CALL_INSTRUCTION 0xd4000001
#define CALL_REGISTER 8

const uint32_t machine_architecture = AUDIT_ARCH_AARCH64;

static unsigned long long *argument_register(struct user_regs_struct *registers, int index) {
  return &registers->regs[index];
}

static void tell_kernel_call(pid_t thread, int call) {
  struct iovec buffer = {&call, sizeof call};
  ptrace(PTRACE_SETREGSET, thread, NT_ARM_SYSTEM_CALL, &buffer);
}

long machine_call(const struct user_regs_struct *registers) {
  return registers->regs[CALL_REGISTER];
}

void machine_set_call(struct user_regs_struct *registers, long call) {
  registers->regs[CALL_REGISTER] = call;
}

long machine_result(const struct user_regs_struct *registers) {
  return registers->regs[0];
}

void machine_set_result(struct user_regs_struct *registers, long result) {
  registers->regs[0] = result;
}

uint64_t machine_free_stack(const struct user_regs_struct *registers) {
  return registers->sp;
}

void machine_skip_call(pid_t thread, struct user_regs_struct *registers) {
  (void)registers;
  tell_kernel_call(thread, -1);
}

void machine_rewind(struct user_regs_struct *registers, long call) {
  registers->pc -= CALL_INSTRUCTION_SIZE;
  registers->regs[CALL_REGISTER] = call;
}

static bool follows_call_instruction(pid_t thread, const struct user_regs_struct *registers) {
  errno = 0;
  uint32_t instruction = ptrace(PTRACE_PEEKTEXT, thread, registers->pc - CALL_INSTRUCTION_SIZE, 0);
  return errno == 0 && instruction == CALL_INSTRUCTION;
}

/* The result has overwritten the first argument. /proc still shows that, but only while the kernel believes that a call is running. */
bool machine_recover_call(pid_t thread, struct user_regs_struct *registers) {
  if (!follows_call_instruction(thread, registers)) {
    return false;
  }
  char text[256];
  tell_kernel_call(thread, machine_call(registers));
  proc_read(thread, "syscall", text, sizeof text);
  tell_kernel_call(thread, -1);
  long call;
  unsigned long long first_argument;
  if (sscanf(text, "%ld %llx", &call, &first_argument) != 2 || call != machine_call(registers)) {
    return false;
  }
  machine_set_argument(registers, 0, first_argument);
  return true;
}

#else
#error "the ptrace shim supports only x86-64 and arm64"
#endif

uint64_t machine_argument(const struct user_regs_struct *registers, int index) {
  return *argument_register((struct user_regs_struct *)registers, index);
}

void machine_set_argument(struct user_regs_struct *registers, int index, uint64_t value) {
  *argument_register(registers, index) = value;
}
