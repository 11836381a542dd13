/* The tools for tracing that the launcher and the scheduler share. They know only IDs, registers and descriptors. */
#ifndef TRACING_H
#define TRACING_H

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/queue.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <unistd.h>

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))
#define NEVER INT64_MAX

/* The signal that waitpid reports for a stop at the start or end of a system call (PTRACE_O_TRACESYSGOOD). */
#define CALL_STOP (SIGTRAP | 0x80)

#define TRACE_BIRTHS (PTRACE_O_TRACEEXEC | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACECLONE)
#define TRACE_OPTIONS ((long)(TRACE_BIRTHS | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL))

/* filter.c */
#define CONDITIONS_MAX 2

enum test {
  ALWAYS,
  /* These three look at the low 32 bits of the argument. */
  MASKED_EQUALS,
  HAS_BITS,
  ABOVE,
  /* This one looks at all 64 bits. */
  NOT_NULL
};

struct condition {
  enum test test;
  int argument;
  uint32_t value;
  uint32_t mask;
};

/* clang-format off */
#define IS_SET(index) {.test = NOT_NULL, .argument = (index)}
#define HAS(index, bits) {.test = HAS_BITS, .argument = (index), .value = (bits)}
#define EXCEEDS(index, limit) {.test = ABOVE, .argument = (index), .value = (limit)}
#define EQUALS(index, bits, wanted) {.test = MASKED_EQUALS, .argument = (index), .mask = (bits), .value = (wanted)}
/* clang-format on */

void filter_add(long call, const struct condition conditions[CONDITIONS_MAX]);
bool filter_install(void);
struct sock_filter;
unsigned short filter_copy(struct sock_filter *copy, uint32_t answer);

/* machine.c */
extern const uint32_t machine_architecture;
bool machine_load(pid_t thread, struct user_regs_struct *registers);
bool machine_store(pid_t thread, struct user_regs_struct *registers);
long machine_call(const struct user_regs_struct *registers);
void machine_set_call(struct user_regs_struct *registers, long call);
uint64_t machine_argument(const struct user_regs_struct *registers, int index);
void machine_set_argument(struct user_regs_struct *registers, int index, uint64_t value);
long machine_result(const struct user_regs_struct *registers);
void machine_set_result(struct user_regs_struct *registers, long result);
uint64_t machine_free_stack(const struct user_regs_struct *registers);
void machine_skip_call(pid_t thread, struct user_regs_struct *registers);
void machine_rewind(struct user_regs_struct *registers, long call);
bool machine_recover_call(pid_t thread, struct user_regs_struct *registers);

/* memory.c */
struct layout {
  uint64_t vdso;
  uint64_t vdso_size;
  uint64_t stack_end;
};

bool memory_open(pid_t process, int *memory, struct layout *layout);
bool memory_read(int memory, uint64_t address, void *bytes, size_t size);
bool memory_write(int memory, uint64_t address, const void *bytes, size_t size);
void raise_descriptor_limit(void);

/* proc.c */
#define STATUS_SIZE 8192
char *read_text(const char *path, char *text, size_t size);
char *proc_read(pid_t thread, const char *name, char *text, size_t size);
long proc_field(const char *text, const char *label, int base, long fallback);
char *proc_descriptor_info(pid_t thread, int descriptor, char *text, size_t size);

/* signals.c */
bool signals_is_ignored(pid_t process, pid_t thread, int signal);
bool signals_may_lose_sigchld(pid_t thread);
bool signals_would_spin(pid_t process, pid_t thread, int signal);

/* symbols.c */
struct redirection {
  /* Without a prefix such as "__vdso_". */
  const char *name;
  /* The address of the new function, or 0 to hide the symbol. */
  uint64_t replacement;
  /* Receives the address of the kernel's function. */
  uint64_t original;
};

const void *symbols_read_vdso(int memory, const struct layout *layout);
bool symbols_redirect(int memory, const struct layout *layout, struct redirection *wanted, size_t count);

#endif
