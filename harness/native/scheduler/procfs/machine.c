/* The machine has one processor and 8 GB of memory, and is idle. It has run since its monotonic clock showed 0. */
#include "procfs.h"

#include <sys/sysinfo.h>

static int64_t uptime(const struct thread *thread) {
  return clocks_read(host_of(thread), false);
}

static void print_uptime(const struct reading *reading) {
  long hundredths = uptime(reading->thread) / JIFFY;
  fprintf(reading->text, "%ld.%02ld %ld.%02ld\n", hundredths / 100, hundredths % 100, hundredths / 100, hundredths % 100);
}

static void print_statistics(const struct reading *reading) {
  long idle = uptime(reading->thread) / JIFFY;
  long boot = (clocks_read(host_of(reading->thread), true) - uptime(reading->thread)) / SECOND;
  fprintf(reading->text, "cpu  0 0 0 %ld 0 0 0 0 0 0\ncpu0 0 0 0 %ld 0 0 0 0 0 0\n", idle, idle);
  fprintf(reading->text, "intr 0\nctxt 0\nbtime %ld\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n", boot);
  fputs("softirq 0 0 0 0 0 0 0 0 0 0 0\n", reading->text);
}

static void print_memory(const struct reading *reading) {
  static const struct field fields[] = {{"MemTotal", MEMORY_KILOBYTES},    {"MemFree", FREE_KILOBYTES}, {"MemAvailable", FREE_KILOBYTES},
                                        {"CommitLimit", MEMORY_KILOBYTES}, {"Hugepagesize", 2048},      {0}};
  reads_print_fields(reading, fields, 0);
}

static void print_zeros(const struct reading *reading) {
  reads_print_fields(reading, &(struct field){0}, 0);
}

/* The model and its features are the true ones, because programs also ask the processor itself. */
static void print_processor(const struct reading *reading) {
  static const char *const fixed[] = {"cpu MHz\t\t: 1000.000\n", "bogomips\t: 2000.00\n", "siblings\t: 1\n", "cpu cores\t: 1\n"};
  for (const char *line = reading->true_text, *end; (end = strchr(line, '\n')) && end > line; line = end + 1) {
    size_t index = 0;
    while (index < COUNT_OF(fixed) && strncmp(line, fixed[index], strcspn(fixed[index], ":")) != 0) {
      index++;
    }
    if (index < COUNT_OF(fixed)) {
      fputs(fixed[index], reading->text);
    } else {
      fwrite(line, 1, end + 1 - line, reading->text);
    }
  }
  fputs("\n", reading->text);
}

static void print_boot_id(const struct reading *reading) {
  fprintf(reading->text, "00000000-0000-4000-8000-%012tx\n", host_of(reading->thread) - hosts + 1);
}

const struct fixed_file machine_files[] = {
    {"/proc/uptime", .print = print_uptime},
    {"/proc/stat", .print = print_statistics},
    {"/proc/meminfo", .print = print_memory},
    {"/proc/vmstat", .print = print_zeros},
    {"/proc/cpuinfo", .print = print_processor},
    {"/proc/sys/kernel/random/boot_id", .print = print_boot_id},
    {"/proc/sys/kernel/random/entropy_avail", .text = "256\n"},
    {"/proc/sys/fs/file-nr", .text = "1024\t0\t1048576\n"},
    {"/proc/loadavg", .text = "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/diskstats", .text = ""},
    {"/proc/cgroups", .text = "#subsys_name\thierarchy\tnum_cgroups\tenabled\n"},
    {"/proc/pressure/*", .text = "some avg10=0.00 avg60=0.00 avg300=0.00 total=0\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=0\n"},
    {"/sys/devices/system/cpu/online", .text = "0\n"},
    {"/sys/devices/system/cpu/possible", .text = "0\n"},
    {"/sys/devices/system/cpu/present", .text = "0\n"},
    {"/sys/devices/system/node/node0/cpulist", .text = "0\n"},
    {0},
};

long machine_sysinfo(struct thread *thread) {
  struct sysinfo facts = {.uptime = uptime(thread) / SECOND, .procs = 1, .mem_unit = 1};
  facts.totalram = MEMORY_KILOBYTES << 10;
  facts.freeram = FREE_KILOBYTES << 10;
  return STORE(thread, argument(thread, 0), facts) ? 0 : -EFAULT;
}
