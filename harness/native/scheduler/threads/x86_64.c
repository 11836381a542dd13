/*
 * The processor's part of the scheduler.
 *
 * The stub replaces the functions of the vDSO. exec.c copies its section into each process, so its code must refer to nothing outside:
 * no library, no global variable, no table of constants. The page behind it has the time.
 */
#include "threads.h"

#include <sys/prctl.h>

/* The checks of a sanitizer would call its library. */
#define IN_STUB __attribute__((section("stub"), noinline, used, no_sanitize_undefined))
#define INTO_STUB __attribute__((always_inline, no_sanitize_undefined))
/* A thread that reads the clock this often probably waits for the time to pass. */
#define READS_PER_TURN 1000

static const unsigned char call_instruction[] = {0x0f, 0x05};
static const unsigned char rdtsc[] = {0x0f, 0x31};
static const unsigned char rdtscp[] = {0x0f, 0x01, 0xf9};

static inline INTO_STUB long call_kernel(long call, long first, void *second) {
  __asm__ volatile("syscall" : "+a"(call) : "D"(first), "S"(second), "d"(0L) : "rcx", "r11", "memory");
  return call;
}

static inline INTO_STUB uint64_t read_clock(bool is_wall) {
  uintptr_t here = 0;
  __asm__("lea 0(%%rip), %0" : "=r"(here));
  volatile struct shared_page *page = (void *)((here & PAGE_MASK) + PAGE_SIZE);
  if (page->read_count >= READS_PER_TURN) {
    call_kernel(SYS_sched_yield, 0, NULL);
  }
  return read_page(page, is_wall);
}

IN_STUB long stub_clock_gettime(int clock, struct timespec *time) {
  if (is_processor_clock(clock) || clock > CLOCK_TAI) {
    return call_kernel(SYS_clock_gettime, clock, time);
  }
  uint64_t shown = read_clock(is_wall_clock(clock));
  time->tv_sec = shown / SECOND;
  time->tv_nsec = shown % SECOND;
  return 0;
}

IN_STUB long stub_gettimeofday(struct timeval *time, struct timezone *zone) {
  uint64_t shown = read_clock(true);
  if (time) {
    time->tv_sec = shown / SECOND;
    time->tv_usec = shown % SECOND / MICROSECOND;
  }
  if (zone) {
    *zone = (struct timezone){0};
  }
  return 0;
}

IN_STUB long stub_time(long *seconds) {
  long shown = read_clock(true) / SECOND;
  if (seconds) {
    *seconds = shown;
  }
  return shown;
}

IN_STUB long stub_getcpu(unsigned *processor, unsigned *node) {
  if (processor) {
    *processor = 0;
  }
  if (node) {
    *node = 0;
  }
  return 0;
}

IN_STUB unsigned stub_random_word(void) {
  unsigned word = 0;
  call_kernel(SYS_getrandom, (long)&word, (void *)sizeof word);
  return word;
}

/* Makes the function at this address jump to a function of the stub. */
void machine_replace_function(struct thread *thread, uint64_t address, uintptr_t of_stub) {
  struct __attribute__((packed)) {
    unsigned char move_to_rax[2];
    uint64_t target;
    unsigned char jump_to_rax[2];
  } code = {{0x48, 0xb8}, thread->process->page->address - PAGE_SIZE + of_stub - (uintptr_t)__start_stub, {0xff, 0xe0}};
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
  uint64_t cycles = read_page(thread->process->page, false);
  registers->rax = (uint32_t)cycles;
  registers->rdx = cycles >> 32;
  return machine_store(thread->id, &thread->registers);
}
