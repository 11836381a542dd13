/*
 * Changes the clocks of traced processes. Programs read the time through the vDSO, a library that the kernel maps into every process.
 * Right after exec, this file copies a stub into the vDSO's unused end, and points the symbols of the clock functions at it.
 */
#include "launcher.h"
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/time.h>

#define MAGIC 0x31776b73
#define PROCESSES_MAX 900

/* The stub's data. A new skew goes into the slot that is not current, so that no thread reads half of it. */
struct block { uint32_t magic, current; uint32_t *reads; int (*original)(int, struct timespec *); struct skew slots[2]; };

#if defined(__x86_64__)
#define PREFIX "__vdso_"
#define FIND_BLOCK(p) __asm__("lea stub_block(%%rip), %0" : "=r"(p))
#else
#define PREFIX "__kernel_"
#define FIND_BLOCK(p) __asm__("adr %0, stub_block" : "=r"(p))
#endif

/* The section 'stub' must refer to nothing outside itself. */
#define STUB __attribute__((section("stub"), noinline, used)) static
__asm__(".pushsection stub,\"ax\"\n.balign 16\nstub_block: .zero 88\n.popsection");
_Static_assert(sizeof(struct block) == 88, "the size of stub_block");
extern char __start_stub[], __stop_stub[], stub_block[];

STUB long stub_clock_gettime(int id, struct timespec *t) {
  volatile struct block *b;
  FIND_BLOCK(b);
  long error = b->original(id, t);
  if (error || !IS(WALL | STEADY, id)) return error;
  struct timespec steady = *t;
  if (id != CLOCK_MONOTONIC) b->original(CLOCK_MONOTONIC, &steady);
  int64_t offset = offset_of(&b->slots[b->current & 1], id, steady.tv_sec * SECOND + steady.tv_nsec);
  if (!offset) return 0;
  uint64_t wrong = t->tv_sec * SECOND + t->tv_nsec + offset;
  t->tv_sec = wrong / SECOND;
  t->tv_nsec = wrong % SECOND;
  b->reads[!IS(WALL, id)]++;
  return 0;
}

STUB long stub_gettimeofday(struct timeval *v, struct timezone *zone) {
  struct timespec t;
  stub_clock_gettime(CLOCK_REALTIME, &t);
  if (v) v->tv_sec = t.tv_sec, v->tv_usec = t.tv_nsec / 1000;
  if (zone) zone->tz_minuteswest = zone->tz_dsttime = 0;
  return 0;
}

STUB long stub_time(long *seconds) {
  struct timespec t;
  stub_clock_gettime(CLOCK_REALTIME, &t);
  if (seconds) *seconds = t.tv_sec;
  return t.tv_sec;
}

/* 'memory' stops working when the process ends or calls exec. 'counted' is what its counters showed last. */
struct process { int memory; uint64_t vdso, size, stub, stack_end; uint32_t counted[2]; };

struct skew skew;
static struct process processes[PROCESSES_MAX];
static int process_count;
static uint64_t reads[2];

static int find(pid_t id, struct process *p) {
  char path[64], line[512];
  struct stat owner = {0};
  snprintf(path, sizeof path, "/proc/%d", id);
  stat(path, &owner);
  /* After a change of user, root without CAP_SYS_PTRACE gets in only under the new user's IDs. */
  int group = setfsgid(owner.st_gid), user = setfsuid(owner.st_uid);
  snprintf(path, sizeof path, "/proc/%d/maps", id);
  FILE *maps = fopen(path, "re");
  snprintf(path, sizeof path, "/proc/%d/mem", id);
  *p = (struct process){.memory = open(path, O_RDWR | O_CLOEXEC)};
  setfsuid(user), setfsgid(group);
  for (uint64_t from, to; maps && fgets(line, sizeof line, maps);) {
    if (sscanf(line, "%lx-%lx", &from, &to) != 2) continue;
    if (strstr(line, "[vdso]")) p->vdso = from, p->size = to - from;
    if (strstr(line, "[stack]")) p->stack_end = to;
  }
  if (maps) fclose(maps);
  p->stub = (p->vdso + p->size - (__stop_stub - __start_stub)) & ~15UL;
  return p->memory >= 0 && p->vdso && p->stack_end;
}

static uint64_t block_address(struct process *p) { return p->stub + (stub_block - __start_stub); }
static int put(struct process *p, uint64_t at, const void *bytes, ssize_t size) { return pwrite(p->memory, bytes, size, at) == size; }
static int get(struct process *p, uint64_t at, void *bytes, ssize_t size) { return pread(p->memory, bytes, size, at) == size; }
static int block_of(struct process *p, struct block *b) { return get(p, block_address(p), b, sizeof *b) && b->magic == MAGIC; }

/* A write through /proc/ID/mem gives the process a private copy of the page. Returns what went wrong, or null. */
static const char *patch(struct process *p) {
  static char image[1 << 16];
  Elf64_Ehdr *header = (void *)image;
  if (p->size > sizeof image || !get(p, p->vdso, image, p->size) || header->e_ident[EI_CLASS] != ELFCLASS64)
    return "the program is not a 64-bit program of this processor";
  if (p->vdso + ((Elf64_Phdr *)(image + header->e_phoff))->p_filesz > p->stub) return "this kernel's vDSO has no room for the lab's clock";
  if (!put(p, p->stub, __start_stub, __stop_stub - __start_stub)) return "this kernel does not let a tracer write to /proc/ID/mem";
  /* The counters are in the last 8 bytes of the main stack, which the kernel leaves empty. */
  struct block b = {MAGIC, 0, (uint32_t *)(p->stack_end - 8), 0, {skew, skew}};
  struct { char *name, *code; } stubs[] = {
      {"clock_gettime", (char *)stub_clock_gettime}, {"gettimeofday", (char *)stub_gettimeofday}, {"time", (char *)stub_time}};
  Elf64_Shdr *sections = (void *)(image + header->e_shoff);
  for (Elf64_Shdr *s = sections; s < sections + header->e_shnum; s++)
    for (Elf64_Sym *y = (void *)(image + s->sh_offset); s->sh_type == SHT_DYNSYM && (char *)y < image + s->sh_offset + s->sh_size; y++)
      for (int i = 0; i < 3; i++) {
        char *name = image + sections[s->sh_link].sh_offset + y->st_name;
        if (strcmp(name + (strncmp(name, PREFIX, strlen(PREFIX)) ? 0 : strlen(PREFIX)), stubs[i].name)) continue;
        uint64_t value = p->stub - p->vdso + (stubs[i].code - __start_stub);
        if (i == 0) b.original = (void *)(p->vdso + y->st_value);
        put(p, p->vdso + ((char *)&y->st_value - image), &value, sizeof value);
      }
  return b.original && put(p, block_address(p), &b, sizeof b) ? 0 : "this kernel's vDSO has no clock";
}

static int publish(struct process *p) {
  struct block b;
  if (!block_of(p, &b)) return 0;
  uint8_t slot = b.current ^ 1;
  return put(p, block_address(p) + offsetof(struct block, slots) + slot * sizeof skew, &skew, sizeof skew) &&
         put(p, block_address(p) + offsetof(struct block, current), &slot, 1);
}

/* Reads the skew and the counters out of every process, and forgets those that are gone. */
struct clock_report clocks_report(void) {
  int current = 0;
  for (int i = 0; i < process_count; i++) {
    struct process *p = &processes[i];
    struct block b;
    uint32_t counters[2];
    if (!block_of(p, &b) || !get(p, p->stack_end - 8, counters, sizeof counters)) {
      close(p->memory), processes[i--] = processes[--process_count];
      continue;
    }
    current += !memcmp(&b.slots[b.current & 1], &skew, sizeof skew);
    for (int k = 0; k < 2; k++)
      if ((int32_t)(counters[k] - p->counted[k]) > 0) reads[k] += counters[k] - p->counted[k], p->counted[k] = counters[k];
  }
  return (struct clock_report){process_count, current, {reads[0], reads[1]}};
}

/* Takes a process after its fork or exec. Returns what went wrong, or null. */
const char *clocks_adopt(pid_t id) {
  struct process p;
  if (clocks_report().processes == PROCESSES_MAX) return "the program has too many processes";
  const char *problem = !find(id, &p) ? "the memory of the program cannot be opened" : publish(&p) ? 0 : patch(&p);
  if (!problem) get(&p, p.stack_end - 8, p.counted, sizeof p.counted), processes[process_count++] = p;
  else if (p.memory >= 0) close(p.memory);
  return problem;
}

/* When a drift ends, the wall clock becomes right again. The monotonic clock keeps its offset, because it must not go back. */
void clocks_set(long jump_ms, int rate_percent) {
  static int64_t forgiven;
  static long last_jump_ms;
  int32_t rate = (rate_percent - 100) * 1024 / 100;
  if (jump_ms == last_jump_ms && rate == skew.after) return;
  int64_t at = true_time(CLOCK_MONOTONIC) + 20 * MILLI, drift = offset_of(&skew, CLOCK_MONOTONIC, at);
  if (!rate) forgiven = drift;
  skew = (struct skew){at, drift, jump_ms * MILLI - forgiven, skew.after, rate}, last_jump_ms = jump_ms;
  for (int i = 0; i < process_count; i++) publish(&processes[i]);
}
