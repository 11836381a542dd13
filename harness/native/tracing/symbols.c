/* Programs read the time through the vDSO, a library that the kernel maps into every process. This file points its symbols elsewhere. */
#include "tracing.h"

#include <elf.h>

#define VDSO_SIZE_MAX 65536

static _Alignas(Elf64_Ehdr) char image[VDSO_SIZE_MAX];

/* Returns a copy, which lasts until the next call; or null if this is no 64-bit program. */
const void *symbols_read_vdso(int memory, const struct layout *layout) {
  bool is_read = layout->vdso_size <= sizeof image && memory_read(memory, layout->vdso, image, layout->vdso_size);
  return is_read && image[EI_CLASS] == ELFCLASS64 ? image : NULL;
}

static const char *without_prefix(const char *name, const char *prefix) {
  return strncmp(name, prefix, strlen(prefix)) == 0 ? name + strlen(prefix) : name;
}

static void redirect(const struct layout *layout, const Elf64_Shdr *table, const char *names, struct redirection *wanted) {
  Elf64_Sym *symbols = (void *)(image + table->sh_offset);
  for (Elf64_Sym *symbol = symbols; symbol < symbols + table->sh_size / sizeof *symbols; symbol++) {
    if (strcmp(without_prefix(without_prefix(names + symbol->st_name, "__vdso_"), "__kernel_"), wanted->name) != 0) {
      continue;
    }
    wanted->original = layout->vdso + symbol->st_value;
    if (wanted->replacement) {
      symbol->st_value = wanted->replacement - layout->vdso;
    } else {
      *symbol = (Elf64_Sym){0};
    }
  }
}

/* Call symbols_read_vdso first. Changes nothing unless the first of the wanted symbols exists. */
bool symbols_redirect(int memory, const struct layout *layout, struct redirection *wanted, size_t count) {
  const Elf64_Ehdr *header = (void *)image;
  const Elf64_Shdr *sections = (void *)(image + header->e_shoff);
  for (const Elf64_Shdr *table = sections; table < sections + header->e_shnum; table++) {
    if (table->sh_type == SHT_DYNSYM) {
      for (size_t index = 0; index < count; index++) {
        redirect(layout, table, image + sections[table->sh_link].sh_offset, &wanted[index]);
      }
      return wanted->original && memory_write(memory, layout->vdso + table->sh_offset, image + table->sh_offset, table->sh_size);
    }
  }
  return false;
}
