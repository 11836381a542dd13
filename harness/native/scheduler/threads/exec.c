/* Prepares a process after exec. It gets a page with the stub (stub.c), a page with the time, and its first random bytes. */
#include "threads.h"

#include <elf.h>
#include <sys/mman.h>
#include <sys/wait.h>

#define AT_RANDOM_SIZE 16

/* The stack begins with the number of arguments, the arguments, the environment, and the auxiliary vector. */
static void replace_random_bytes(struct thread *thread) {
  uint64_t word = 0;
  LOAD(thread, machine_stack(thread), word);
  uint64_t address = machine_stack(thread) + (word + 2) * sizeof word;
  while (LOAD(thread, address, word) && word) {
    address += sizeof word;
  }
  Elf64_auxv_t entry;
  for (address += sizeof word; LOAD(thread, address, entry) && entry.a_type != AT_NULL; address += sizeof entry) {
    if (entry.a_type == AT_RANDOM) {
      entropy_fill(thread, entry.a_un.a_val, AT_RANDOM_SIZE);
    }
  }
}

/* Returns the address of the stub in the process, or 0. */
static uint64_t share_pages(struct thread *thread, uint64_t empty_text) {
  long descriptor = INJECT(thread, SYS_memfd_create, empty_text);
  int copy = waits_borrow(thread, descriptor);
  if (copy < 0 || ftruncate(copy, 2 * LARGEST_PAGE) || write(copy, __start_stub, (uintptr_t)__stop_stub - (uintptr_t)__start_stub) < 0) {
    return 0;
  }
  struct shared_page *page = mmap(NULL, LARGEST_PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, copy, LARGEST_PAGE);
  close(copy);
  long stub = INJECT(thread, SYS_mmap, 0, 2 * LARGEST_PAGE, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_SHARED, descriptor);
  INJECT(thread, SYS_close, descriptor);
  if (page == MAP_FAILED || stub < 0) {
    return 0;
  }
  *page = (struct shared_page){.process_count = 1, .address = stub + LARGEST_PAGE};
  thread->process->page = page;
  return stub;
}

static bool install_stub(struct thread *thread) {
  struct layout layout;
  const void *vdso =
      memory_open(thread->process->id, &thread->process->memory, &layout) ? symbols_read_vdso(thread->process->memory, &layout) : NULL;
  if (!vdso || !machine_move_behind_call(thread, vdso, layout.vdso_size, layout.vdso)) {
    return false;
  }
  uint64_t stub = share_pages(thread, layout.vdso + EI_PAD);
  uint64_t shift = stub - (uintptr_t)__start_stub;
  struct redirection functions[] = {
      {.name = "clock_gettime", .replacement = shift + (uintptr_t)stub_clock_gettime},
      {.name = "gettimeofday", .replacement = shift + (uintptr_t)stub_gettimeofday},
      {.name = "time", .replacement = shift + (uintptr_t)stub_time},
      {.name = "getcpu", .replacement = shift + (uintptr_t)stub_getcpu},
      {.name = "getrandom"},
  };
  return stub && symbols_redirect(thread->process->memory, &layout, functions, COUNT_OF(functions));
}

void exec_prepare(struct thread *thread) {
  ptrace(PTRACE_SYSCALL, thread->id, 0, 0);
  waitpid(thread->id, NULL, __WALL);
  machine_load(thread->id, &thread->registers);
  thread->stop = AT_CALL_END;
  struct user_regs_struct start = thread->registers;
  if (!install_stub(thread)) {
    fail("this kernel does not let the scheduler replace the clock of %s", host_of(thread)->name);
  }
  machine_see_exec(thread);
  thread->registers = start;
  machine_store(thread->id, &thread->registers);
  replace_random_bytes(thread);
}

/* Lets go of the memory that the process had. */
void exec_release(struct process *process) {
  if (process->page && --process->page->process_count == 0) {
    munmap(process->page, LARGEST_PAGE);
  }
  process->page = NULL;
  close(process->memory);
}
