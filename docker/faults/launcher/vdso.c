/*
 * Puts the stub (stub.c) into a process. Programs read the time through the vDSO, a library that the kernel maps into every process.
 * Right after exec, this file copies the stub into the vDSO's unused end, and points the symbols of the clock functions at it.
 */
#include "launcher.h"

#include <elf.h>

#define STUB_MAGIC 0x6b73
#define STUB_ALIGNMENT 16
#define VDSO_SIZE_MAX 65536

/* The linker defines the bounds of the section. */
extern char __start_stub[];
extern char __stop_stub[];
extern char stub_data[];

/* A copy of the vDSO that is being patched. */
static _Alignas(Elf64_Ehdr) char image[VDSO_SIZE_MAX];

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

static const char *without_prefix(const char *name, const char *prefix) {
  return strncmp(name, prefix, strlen(prefix)) == 0 ? name + strlen(prefix) : name;
}

/* Returns the stub's function for a symbol of the vDSO, or 0. */
static uintptr_t replacement_for(const char *symbol_name) {
  const char *name = without_prefix(without_prefix(symbol_name, "__vdso_"), "__kernel_");
  if (strcmp(name, "clock_gettime") == 0) {
    return (uintptr_t)stub_clock_gettime;
  }
  if (strcmp(name, "gettimeofday") == 0) {
    return (uintptr_t)stub_gettimeofday;
  }
  return strcmp(name, "time") == 0 ? (uintptr_t)stub_time : 0;
}

/* Redirects the symbols in the image. Returns the offset of the kernel's clock_gettime, or 0. */
static uint64_t redirect_symbols(const struct layout *layout, const Elf64_Shdr *table, const char *names) {
  uint64_t true_function = 0;
  Elf64_Sym *symbols = (void *)(image + table->sh_offset);
  for (size_t index = 0; index < table->sh_size / sizeof *symbols; index++) {
    uintptr_t replacement = replacement_for(names + symbols[index].st_name);
    if (replacement == (uintptr_t)stub_clock_gettime) {
      true_function = symbols[index].st_value;
    }
    if (replacement) {
      symbols[index].st_value = offset_in_vdso(layout, replacement);
    }
  }
  return true_function;
}

static bool write_stub_data(const struct process *process, const struct layout *layout, uint64_t true_function) {
  struct stub_data data = {.magic = STUB_MAGIC};
  data.true_clock_gettime = (void *)(layout->vdso + true_function);
  /* The stub cannot write to the vDSO. It counts in the last 8 bytes of the main stack, which the kernel leaves empty. */
  data.reads = (void *)(layout->stack_end - sizeof *data.reads);
  for (int clock = 0; clock < CLOCK_ID_COUNT; clock++) {
    data.scale_of_clock[clock] = clocks_scale(clock);
  }
  return memory_write(process, address_in_process(layout, stub_data), &data, sizeof data);
}

static bool connect_stub(const struct process *process, const struct layout *layout) {
  const Elf64_Ehdr *header = (void *)image;
  const Elf64_Shdr *sections = (void *)(image + header->e_shoff);
  for (const Elf64_Shdr *table = sections; table < sections + header->e_shnum; table++) {
    if (table->sh_type == SHT_DYNSYM) {
      uint64_t true_function = redirect_symbols(layout, table, image + sections[table->sh_link].sh_offset);
      if (!true_function || !write_stub_data(process, layout, true_function)) {
        return false;
      }
      return memory_write(process, layout->vdso + table->sh_offset, image + table->sh_offset, table->sh_size);
    }
  }
  return false;
}

/* Returns what went wrong, or null. */
const char *vdso_install_stub(const struct process *process, const struct layout *layout) {
  const Elf64_Ehdr *header = (void *)image;
  bool is_read = layout->vdso_size <= sizeof image && memory_read(process, layout->vdso, image, layout->vdso_size);
  if (!is_read || header->e_ident[EI_CLASS] != ELFCLASS64) {
    return "the program is not a 64-bit program of this processor";
  }
  const Elf64_Phdr *loaded_part = (void *)(image + header->e_phoff);
  if (loaded_part->p_filesz > offset_in_vdso(layout, (uintptr_t)__start_stub)) {
    return "this kernel's vDSO has no room for the lab's clock";
  }
  if (!memory_write(process, address_in_process(layout, __start_stub), __start_stub, stub_size())) {
    return "this kernel does not let a tracer write to /proc/ID/mem";
  }
  return connect_stub(process, layout) ? NULL : "this kernel's vDSO has no clock";
}

/* Returns the address of the stub's data, or 0 if the process has no stub. */
uint64_t vdso_find_stub(const struct process *process, const struct layout *layout) {
  struct stub_data data;
  uint64_t address = address_in_process(layout, stub_data);
  return memory_read(process, address, &data, sizeof data) && data.magic == STUB_MAGIC ? address : 0;
}
