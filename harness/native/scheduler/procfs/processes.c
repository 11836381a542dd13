/* The files of a process. It has a fixed size, the processor time that the scheduler has counted, and no control group. */
#include "procfs.h"

#include "../network/network.h"

#define SIZE_KILOBYTES (256L << 10)
#define RESIDENT_KILOBYTES (32L << 10)
#define PAGE_KILOBYTES (getpagesize() >> 10)

/* The numbers of the fields of "stat" in proc(5). */
enum stat_field {
  STAT_STATE = 3,
  STAT_MINOR_FAULTS = 10,
  STAT_USER_TIME = 14,
  STAT_CHILDREN_SYSTEM_TIME = 17,
  STAT_START_TIME = 22,
  STAT_SIZE = 23,
  STAT_RESIDENT = 24,
  STAT_WAIT_CHANNEL = 35,
  STAT_PROCESSOR = 39,
  STAT_BLOCK_TIME = 42
};

/* Returns -1 for a field that stays as it is. The process is null if it has ended. */
static long stat_value(const struct process *process, int field) {
  switch (field) {
  case STAT_USER_TIME:
    return process ? process->processor_time / JIFFY : 0;
  case STAT_START_TIME:
    return process ? process->start_time / JIFFY : 0;
  case STAT_SIZE:
    return SIZE_KILOBYTES << 10;
  case STAT_RESIDENT:
    return RESIDENT_KILOBYTES / PAGE_KILOBYTES;
  case STAT_WAIT_CHANNEL:
  case STAT_PROCESSOR:
  case STAT_BLOCK_TIME:
    return 0;
  default:
    return field >= STAT_MINOR_FAULTS && field <= STAT_CHILDREN_SYSTEM_TIME ? 0 : -1;
  }
}

/* The kernel shows each thread as stopped by its tracer. */
static char state_of(const struct reading *reading, const struct thread *thread, char true_state) {
  return true_state != 't' ? true_state : thread == reading->thread ? 'R' : 'S';
}

static void print_stat(const struct reading *reading) {
  const char *rest = strrchr(reading->true_text, ')');
  if (!rest || strlen(rest) < 3) {
    return;
  }
  const struct thread *thread = threads_find_seen(reading->thread, atoi(reading->true_text));
  fprintf(reading->text, "%.*s) %c", (int)(rest - reading->true_text), reading->true_text, state_of(reading, thread, rest[2]));
  rest += 3;
  for (int field = STAT_STATE + 1; *rest == ' '; field++) {
    int length = 1 + strcspn(rest + 1, " \n");
    long value = stat_value(thread ? thread->process : NULL, field);
    if (value < 0) {
      fwrite(rest, 1, length, reading->text);
    } else {
      fprintf(reading->text, " %ld", value);
    }
    rest += length;
  }
  fputs("\n", reading->text);
}

static void print_sizes(const struct reading *reading) {
  long resident = RESIDENT_KILOBYTES / PAGE_KILOBYTES;
  fprintf(reading->text, "%ld %ld 0 1 0 %ld 0\n", SIZE_KILOBYTES / PAGE_KILOBYTES, resident, resident);
}

static void print_status(const struct reading *reading) {
  static const struct field fields[] = {{"VmPeak", SIZE_KILOBYTES},
                                        {"VmSize", SIZE_KILOBYTES},
                                        {"VmHWM", RESIDENT_KILOBYTES},
                                        {"VmRSS", RESIDENT_KILOBYTES},
                                        {"VmData", RESIDENT_KILOBYTES},
                                        {"RssAnon", RESIDENT_KILOBYTES},
                                        {"Vm*", 0},
                                        {"Rss*", 0},
                                        {"*_ctxt_switches", 0},
                                        {"Cpus_allowed", 1},
                                        {"Cpus_allowed_list", 0},
                                        {0}};
  reads_print_fields(reading, fields, -1);
}

static void print_zeros(const struct reading *reading) {
  reads_print_fields(reading, &(struct field){0}, 0);
}

/* The true mounts have random numbers and names, and include those of all other programs on the machine. */
#define MOUNT_INFO \
  "1 0 254:0 / / rw,noatime - ext4 /dev/root rw\n2 1 0:2 / /proc rw,relatime - proc proc rw\n" \
  "3 1 0:3 / /sys ro,relatime - sysfs sysfs rw\n4 1 0:4 / /dev/shm rw,relatime - tmpfs tmpfs rw\n"
#define MOUNTS \
  "/dev/root / ext4 rw,noatime 0 0\nproc /proc proc rw,relatime 0 0\nsysfs /sys sysfs ro,relatime 0 0\n" \
  "tmpfs /dev/shm tmpfs rw,relatime 0 0\n"

static void print_sockets(const struct reading *reading) {
  fprintf(reading->text, "%.*s\n", (int)strcspn(reading->true_text, "\n"), reading->true_text);
  tables_print(reading->text, host_of(reading->thread), reading->path);
}

/* The star also stands for "PID/task/ID". */
const struct fixed_file process_files[] = {
    {"/proc/[1-9]*/stat", .print = print_stat},
    {"/proc/[1-9]*/statm", .print = print_sizes},
    {"/proc/[1-9]*/status", .print = print_status},
    {"/proc/[1-9]*/io", .print = print_zeros},
    {"/proc/[1-9]*/schedstat", .text = "0 0 0\n"},
    {"/proc/[1-9]*/cgroup", .text = "0::/\n"},
    {"/proc/[1-9]*/mountinfo", .text = MOUNT_INFO},
    {"/proc/[1-9]*/mounts", .text = MOUNTS},
    {"/proc/[1-9]*/net/tcp", .print = print_sockets},
    {"/proc/[1-9]*/net/tcp6", .print = print_sockets},
    {"/proc/[1-9]*/net/udp", .print = print_sockets},
    {"/proc/[1-9]*/net/udp6", .print = print_sockets},
    {0},
};
