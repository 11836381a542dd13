/*
 * The random bytes of programs. Each program has its own stream, so what it draws changes nothing for the others.
 * Two sources bypass getrandom: the kernel's UUIDs, and std::random_device of C++, which asks the processor.
 */
#include "threads.h"

#include <elf.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/mman.h>

#define UUID_FILE "/proc/sys/kernel/random/uuid"
#define LIBRARY "/libstdc++.so"
#define FUNCTION "_ZNSt13random_device9_M_getvalEv"

long entropy_fill(struct thread *thread, uint64_t address, size_t size) {
  uint64_t words[512];
  for (size_t done = 0; done < size; done += sizeof words) {
    size_t count = MIN(size - done, sizeof words);
    for (size_t index = 0; index * sizeof *words < count; index++) {
      words[index] = random_next(&thread->process->program->random);
    }
    if (!memory_write(thread->process->memory, address + done, words, count)) {
      return -EFAULT;
    }
  }
  return size;
}

long entropy_getrandom(struct thread *thread) {
  return entropy_fill(thread, argument(thread, 0), argument(thread, 1));
}

static const char *path_of(const struct thread *thread) {
  static char path[PATH_MAX];
  char link[NAME_SIZE];
  snprintf(link, sizeof link, "/proc/self/fd/%d", thread->wait.descriptor);
  ssize_t size = readlink(link, path, sizeof path - 1);
  path[MAX(size, 0)] = '\0';
  return path;
}

long entropy_read_file(struct thread *thread, const struct transfer *transfer) {
  if (thread->wait.status.st_size > 0 || strcmp(path_of(thread), UUID_FILE) != 0) {
    return PASS;
  }
  uint64_t high = random_next(&thread->process->program->random);
  uint64_t low = random_next(&thread->process->program->random);
  char text[NAME_SIZE];
  off_t length = snprintf(text, sizeof text, "%08" PRIx64 "-%04" PRIx64 "-4%03" PRIx64 "-8%03" PRIx64 "-%012" PRIx64 "\n", high >> 32,
                          high >> 16 & 0xffff, high & 0xfff, low & 0xfff, low >> 16);
  off_t position = lseek(thread->wait.descriptor, 0, SEEK_CUR);
  if (position < 0 || position >= length) {
    return 0;
  }
  size_t size = MIN(transfer->size, (size_t)(length - position));
  lseek(thread->wait.descriptor, size, SEEK_CUR);
  return transfers_store(thread, transfer, 0, text + position, size) ? (long)size : -EFAULT;
}

/* Returns where the function is in the file of a library, or 0. */
static uint64_t find_function(const char *file) {
  const Elf64_Ehdr *header = (const void *)file;
  const Elf64_Shdr *sections = (const void *)(file + header->e_shoff);
  for (const Elf64_Shdr *table = sections; table < sections + header->e_shnum; table++) {
    const Elf64_Sym *symbols = (const void *)(file + table->sh_offset);
    size_t count = table->sh_type == SHT_DYNSYM ? table->sh_size / sizeof *symbols : 0;
    for (const Elf64_Sym *symbol = symbols; symbol < symbols + count; symbol++) {
      if (strcmp(file + sections[table->sh_link].sh_offset + symbol->st_name, FUNCTION) == 0) {
        return symbol->st_value - sections[symbol->st_shndx].sh_addr + sections[symbol->st_shndx].sh_offset;
      }
    }
  }
  return 0;
}

/* For a private mapping of code. Only the process's copy is changed. */
long entropy_map_code(struct thread *thread) {
  if (!waits_take_descriptor(thread, 4) || !strstr(path_of(thread), LIBRARY)) {
    return PASS;
  }
  char *file = mmap(NULL, thread->wait.status.st_size, PROT_READ, MAP_PRIVATE, thread->wait.descriptor, 0);
  if (file == MAP_FAILED) {
    return PASS;
  }
  uint64_t place = find_function(file);
  munmap(file, thread->wait.status.st_size);
  uint64_t first = argument(thread, 5);
  long address = injection_pass(thread);
  if (address > 0 && place > first && place - first < argument(thread, 1)) {
    machine_replace_function(thread, address + place - first, stub_address(thread->process, (uintptr_t)stub_random_word));
  }
  return address;
}
