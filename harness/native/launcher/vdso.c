/*
 * Puts the stub (stub.c) into a process. Programs read the time through the vDSO, a library that the kernel maps into every process.
 * Right after exec, this file copies the stub into the vDSO's unused end, and points the symbols of the clock functions at it.
 */
#include "launcher.h"

#include <elf.h>

#define STUB_MAGIC 0x6b73
#define STUB_ALIGNMENT 16

/* The linker defines the bounds of the section. */
extern char __start_stub[];
extern char __stop_stub[];
extern char stub_data[];

static size_t offset_in_stub(uintptr_t own_address) {
  return own_address - (uintptr_t)__start_stub;
}

static size_t stub_size(void) {
  return offset_in_stub((uintptr_t)__stop_stub);
}

/* Returns where a part of the launcher's own stub belongs in the vDSO. */
static uint64_t offset_in_vdso(const struct layout *layout, uintptr_t own_address) {
  uint64_t start = (layout->vdso_size - stub_size()) / STUB_ALIGNMENT * STUB_ALIGNMENT;
  return start + offset_in_stub(own_address);
}

static uint64_t address_in_process(const struct layout *layout, const char *own_address) {
  return layout->vdso + offset_in_vdso(layout, (uintptr_t)own_address);
}

static bool write_stub_data(const struct process *process, const struct layout *layout, uint64_t true_function) {
  struct stub_data data = {.magic = STUB_MAGIC};
  data.true_clock_gettime = (void *)true_function;
  /* The stub cannot write to the vDSO. It counts in the last 8 bytes of the main stack, which the kernel leaves empty. */
  data.reads = (void *)(layout->stack_end - sizeof *data.reads);
  for (int clock = 0; clock < CLOCK_ID_COUNT; clock++) {
    data.scale_of_clock[clock] = clocks_scale(clock);
  }
  return memory_write(process->memory, address_in_process(layout, stub_data), &data, sizeof data);
}

static bool connect_stub(const struct process *process, const struct layout *layout) {
  struct redirection clocks[] = {
      {.name = "clock_gettime", .replacement = address_in_process(layout, (char *)stub_clock_gettime)},
      {.name = "gettimeofday", .replacement = address_in_process(layout, (char *)stub_gettimeofday)},
      {.name = "time", .replacement = address_in_process(layout, (char *)stub_time)},
  };
  return symbols_redirect(process->memory, layout, clocks, COUNT_OF(clocks)) && write_stub_data(process, layout, clocks[0].original);
}

/* Returns what went wrong, or null. */
const char *vdso_install_stub(const struct process *process, const struct layout *layout) {
  const Elf64_Ehdr *header = symbols_read_vdso(process->memory, layout);
  if (!header) {
    return "the program is not a 64-bit program for this architecture";
  }
  const Elf64_Phdr *loaded_part = (const void *)((const char *)header + header->e_phoff);
  if (loaded_part->p_filesz > offset_in_vdso(layout, (uintptr_t)__start_stub)) {
    return "this kernel's vDSO has no room for the lab's clock";
  }
  if (!memory_write(process->memory, address_in_process(layout, __start_stub), __start_stub, stub_size())) {
    return "this kernel does not let a tracer write to /proc/ID/mem";
  }
  return connect_stub(process, layout) ? NULL : "this kernel's vDSO has no clock";
}

/* Returns the address of the stub's data, or 0 if the process has no stub. */
uint64_t vdso_find_stub(const struct process *process, const struct layout *layout) {
  struct stub_data data;
  uint64_t address = address_in_process(layout, stub_data);
  return memory_read(process->memory, address, &data, sizeof data) && data.magic == STUB_MAGIC ? address : 0;
}
